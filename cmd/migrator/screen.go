package main

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/term"

	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
)

// style is the parameter of an ANSI color sequence.
type style string

const (
	plain  style = ""
	bold   style = "1"
	faint  style = "2"
	red    style = "31"
	green  style = "32"
	yellow style = "33"
	blue   style = "34"
	violet style = "35"
	alarm  style = "1;31"
	notice style = "1;33"
)

// screen collects output that may quote nodes. It sanitizes each piece before it adds
// color, so the only escape sequences that reach a terminal are its own.
type screen struct {
	out   io.Writer
	color bool
	width int // of a terminal; 0 leaves lines unwrapped
	text  strings.Builder
}

func newScreen(out io.Writer) *screen {
	width, _ := terminalSize(out)
	return &screen{out: out, color: canRedraw(out) && os.Getenv("NO_COLOR") == "", width: width}
}

// terminalSize is zero for anything but a terminal that knows its size.
func terminalSize(out io.Writer) (width, height int) {
	if f, ok := out.(*os.File); ok {
		width, height, _ = term.GetSize(int(f.Fd()))
	}
	return width, height
}

// wrapFor breaks lines between words if out is a terminal.
func wrapFor(out io.Writer, text string) string {
	width, _ := terminalSize(out)
	return ansi.Wordwrap(text, width, "")
}

func canRedraw(out io.Writer) bool { return isTerminal(out) && os.Getenv("TERM") != "dumb" }

func (s *screen) printf(format string, args ...any) { s.styled(plain, format, args...) }

func (s *screen) styled(as style, format string, args ...any) {
	text := sanitize.Lines(fmt.Sprintf(format, args...))
	if s.color && as != plain && text != "" {
		body := strings.TrimRight(text, "\n")
		text = "\x1b[" + string(as) + "m" + body + "\x1b[0m" + text[len(body):]
	}
	s.text.WriteString(text)
}

func (s *screen) flush() error {
	_, err := io.WriteString(s.out, s.take())
	return err
}

// take returns what was collected, instead of writing it.
func (s *screen) take() string {
	defer s.text.Reset()
	return s.text.String()
}

func stateStyle(label string) style {
	switch label {
	case status.LabelCritical, status.StateBlocked:
		return alarm
	case status.StateNeedsApproval, status.StateActionRequired, status.StatePaused:
		return notice
	case status.StateRunning, status.StateFinished:
		return green
	default:
		return bold
	}
}
