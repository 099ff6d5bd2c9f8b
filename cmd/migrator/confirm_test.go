package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/creack/pty"
	"github.com/spf13/cobra"

	"migrator/internal/kafka/cluster"
)

func TestConfirm_ADigestAlonePromptsOrIsRejected(t *testing.T) {
	for name, tt := range map[string]struct {
		args, typed string // nothing is typed in a script
		exit        int
		stderr      string
	}{
		"finalize":             {"advance", "payments", 0, "name to start it"},
		"a scheduled finalize": {"advance --at 2099-01-09T22:00Z", "payments", 0, "schedule it for 2099-01-09T22:00:00Z"},
		"a revert":             {"revert --to load", "payments", 0, "name to start it"},
		"a wrong name":         {"advance", "yes", 4, "name to start it"},
		"finalize in a script": {"advance", "", 3, ""},
		"a revert in a script": {"revert --to load", "", 3, ""},
		"an incomplete time":   {"advance --at INCOMPLETE", "payments", 2, ""},
		"an empty time":        {"advance --at= --confirm payments", "", 2, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var approved atomic.Bool
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				var got struct{ Digest, Confirm string }
				if json.NewDecoder(r.Body).Decode(&got) == nil && got.Confirm != "payments" {
					http.Error(w, `{"detail":"confirm it","code":"confirm","exit":3}`, http.StatusUnprocessableEntity)
					return
				}
				approved.CompareAndSwap(false, got.Digest == "d1")
				_ = json.NewEncoder(w).Encode(offered(cluster.Finalize))
			}))
			defer server.Close()
			var stderr strings.Builder
			root := newRootCommand()
			root.SetArgs(append(strings.Fields(tt.args), "payments", "--digest", "d1", "--server", server.URL))
			root.SetIn(strings.NewReader("payments\n"))
			root.SetOut(io.Discard)
			root.SetErr(&stderr)
			if tt.typed != "" {
				atTerminal(t, root, tt.typed)
			}
			exit := 0
			if err := root.ExecuteContext(t.Context()); err != nil {
				exit = exitCode(err)
			}
			if exit != tt.exit || approved.Load() != (tt.exit == 0) || !strings.Contains(stderr.String(), tt.stderr) {
				t.Errorf("exit %d, want %d; approved: %t; stderr: %s", exit, tt.exit, approved.Load(), &stderr)
			}
		})
	}
}

func openTerminal(t *testing.T) (keyboard, tty *os.File) {
	t.Helper()
	keyboard, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = keyboard.Close(), tty.Close() })
	return keyboard, tty
}

// typist answers each prompt that is written to it.
type typist struct {
	keyboard io.Writer
	answer   string
}

func (p typist) Write(text []byte) (n int, err error) {
	if bytes.HasSuffix(text, []byte(": ")) {
		_, err = io.WriteString(p.keyboard, p.answer)
	}
	return len(text), err
}

// atTerminal runs a command at a terminal, at which an operator types an answer to each prompt.
func atTerminal(t *testing.T, cmd *cobra.Command, answer string) {
	t.Helper()
	keyboard, tty := openTerminal(t)
	cmd.SetIn(tty)
	cmd.SetOut(tty)
	cmd.SetErr(io.MultiWriter(cmd.ErrOrStderr(), typist{keyboard, answer + "\n"}))
}
