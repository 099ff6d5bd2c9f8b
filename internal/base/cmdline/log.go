package cmdline

import (
	"log/slog"
	"strings"
)

// ReplaceAttr keeps the quoting of logged commands intact. slog doubles backslashes, so an escaped
// apostrophe would otherwise end the quotes, and expose the rest of its value to the shell.
func ReplaceAttr(_ []string, a slog.Attr) slog.Attr {
	const escaped, withinQuotes = `'\''`, `'$'\x27''`
	if text := a.Value.String(); strings.Contains(text, escaped) {
		return slog.String(a.Key, strings.ReplaceAll(text, escaped, withinQuotes))
	}
	return a
}
