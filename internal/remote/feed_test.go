package remote

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"migrator/internal/remote/sshtest"
)

func TestFeed_PassesStandardInput(t *testing.T) {
	redact := func(text string) string { return strings.ReplaceAll(text, "hunter2", "[redacted]") }
	overSSH := sshNode(t, sshtest.Start(t, "127.0.0.2"))
	overSSH.Redact = redact
	for name, node := range map[string]Node{
		"local":   &Local{Redact: redact},
		"ssh":     overSSH,
		"wrapper": NewWrapper([]string{"env", "--"}, redact),
	} {
		got, err := Feed(t.Context(), node, []string{"sh", "-c", "cat; echo end; exit 1"}, []byte("a hunter2\nb\n"))
		if err != nil || got != "a hunter2\nb\nend\n" {
			t.Errorf("%s: %q, %v", name, got, err)
		}
		res, err := Pipe(t.Context(), node, []string{"sh", "-c", "cat; printf hunter2 >&2"}, []byte("hunter2"), MaxOutput)
		if err != nil || res.Stdout != "[redacted]" || res.Stderr != "[redacted]" || res.ErrOutput() != "hunter2" {
			t.Errorf("%s: %+v, %v", name, res, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		if _, err := Feed(ctx, node, []string{"sleep", "60"}, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s: a command that hangs: %v", name, err)
		}
		cancel()
	}
	if _, err := Feed(t.Context(), NewManual(t.TempDir()), []string{"cat"}, nil); !errors.Is(err, ErrByHand) {
		t.Errorf("manual node: %v", err)
	}
}
