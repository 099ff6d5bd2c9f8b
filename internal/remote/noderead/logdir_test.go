package noderead

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"migrator/internal/remote"
)

func TestListLogDir_APasswordMayBeAWordOfThePath(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "kafka-logs")
	if err := os.MkdirAll(filepath.Join(dir, "orders-0"), 0o700); err != nil {
		t.Fatal(err)
	}
	host := &remote.Local{Redact: strings.NewReplacer("kafka-logs", "[redacted]").Replace}
	if got, err := ListLogDir(t.Context(), host, dir); err != nil || !slices.Equal(got.Names, []string{"orders-0"}) {
		t.Errorf("got %+v, %v", got, err)
	}
}
