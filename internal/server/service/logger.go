package service

import (
	"io"
	"log/slog"
	"strings"
)

// NewLogger returns a text logger from which suggested commands can be pasted.
func NewLogger(w io.Writer, level slog.Leveler) *slog.Logger {
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level, ReplaceAttr: keepQuoting}))
}

// keepQuoting rewrites escaped apostrophes. slog doubles backslashes, so one would otherwise end
// the quotes, and expose the rest of its value to the shell.
func keepQuoting(_ []string, a slog.Attr) slog.Attr {
	const escaped, withinQuotes = `'\''`, `'$'\x27''`
	if text := a.Value.String(); strings.Contains(text, escaped) {
		return slog.String(a.Key, strings.ReplaceAll(text, escaped, withinQuotes))
	}
	return a
}
