package remote

import (
	"context"
	"strings"
	"testing"
)

func TestError_NamesAScriptInOneLine(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := NewLocal().Run(ctx, []string{"sh", "-c", "cd /\npwd\n"})
	if err == nil || !strings.HasSuffix(err.Error(), "sh -c cd / ...: context canceled") {
		t.Errorf("got %q", err)
	}
}
