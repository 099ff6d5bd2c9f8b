package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/creack/pty"
)

// terminal returns both ends of a pseudo-terminal.
func terminal(t *testing.T) (*bufio.Reader, *os.File) {
	t.Helper()
	master, tty, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = master.Close(), tty.Close() })
	return bufio.NewReader(master), tty
}

func TestColor_OnlyOnATerminalAndNeverFromANode(t *testing.T) {
	const uncolored = `down\x1b[2J` + "\r\n"
	for name, tt := range map[string]struct{ term, noColor, want string }{
		"a terminal":      {"xterm", "", "\x1b[1;31m" + `down\x1b[2J` + "\x1b[0m\r\n"},
		"NO_COLOR":        {"xterm", "1", uncolored},
		"a dumb terminal": {"dumb", "", uncolored},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("TERM", tt.term)
			t.Setenv("NO_COLOR", tt.noColor)
			shown, tty := terminal(t)
			out := newScreen(tty)
			out.styled(alarm, "%s\n", "down\x1b[2J")
			if err := out.flush(); err != nil {
				t.Fatal(err)
			}
			if got, err := shown.ReadString('\n'); err != nil || got != tt.want {
				t.Errorf("got %q (%v), want %q", got, err, tt.want)
			}
		})
	}
	if newScreen(&strings.Builder{}).color {
		t.Error("a pipe gets color")
	}
}

func TestActivity_IsDrawnOnATerminalAndThenErased(t *testing.T) {
	t.Setenv("TERM", "xterm")
	shown, tty := terminal(t)
	a := startActivity(tty, "Checking")
	a.counter("znodes")(500, 2000)
	for line := ""; !strings.Contains(line, "500 of 2000 znodes,"); {
		var err error
		if line, err = shown.ReadString(','); err != nil {
			t.Fatal(err)
		}
	}
	a.stop()
	if _, err := tty.WriteString("result\n"); err != nil {
		t.Fatal(err)
	}
	if rest, err := shown.ReadString('\n'); err != nil || !strings.HasSuffix(rest, "\r\x1b[Kresult\r\n") {
		t.Errorf("the progress line stays: %q (%v)", rest, err)
	}
}

func TestStatus_ShowsThatItWaitsForASlowService(t *testing.T) {
	t.Setenv("TERM", "xterm")
	shown, tty := terminal(t)
	noticed := make(chan struct{})
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		<-noticed
		fmt.Fprint(w, `{"name":"payments"}`)
	}))
	defer service.Close()
	root := newRootCommand()
	root.SetArgs([]string{"status", "payments", "--json", "--server", service.URL})
	root.SetOut(io.Discard)
	root.SetErr(tty)
	ended := make(chan error, 1)
	go func() { ended <- root.ExecuteContext(t.Context()) }()
	line, err := shown.ReadString(')')
	close(noticed)
	if err = errors.Join(err, <-ended); err != nil || !strings.Contains(line, "Waiting for the service (") || strings.Contains(line, "(0s)") {
		t.Errorf("%q, %v", line, err)
	}
}

func TestAnotherConfig_IsReportedOnlyIfItDiffers(t *testing.T) {
	service := filepath.Join(t.TempDir(), "migrations.yaml")
	t.Chdir(t.TempDir())
	if err := os.WriteFile("migrations.yaml", []byte("a"), 0o600); err != nil {
		t.Fatal(err)
	}
	for content, want := range map[string]bool{"a": false, "b": true, string(configTemplate): false} {
		if err := os.WriteFile(service, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		warnOfOtherConfig(&out, "migrations.yaml", service)
		if strings.Contains(out.String(), "./migrations.yaml differs from "+service) != want {
			t.Errorf("the service's file has %q: %q", content, out.String())
		}
	}
}
