// Package shellquote quotes arguments for a shell.
package shellquote

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Join quotes an argument list for a person who types it into bash.
func Join(argv []string) string {
	out := make([]string, 0, len(argv))
	for _, a := range argv {
		out = append(out, Word(a))
	}
	return strings.Join(out, " ")
}

// Word quotes one argument; one with control characters needs bash's $'...',
// so that it stays on its line.
func Word(a string) string {
	control := strings.ContainsFunc(a, func(r rune) bool { return !unicode.IsPrint(r) })
	switch {
	case control || !utf8.ValidString(a):
		return Escape(a)
	case a == "" || strings.ContainsFunc(a, special):
		return singleQuote(a)
	default:
		return a
	}
}

func special(r rune) bool {
	return !(unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("-_./:=,@%+", r))
}

// Escape quotes one argument with bash's $'...'. The result has no backtick and no run of spaces. It has
// no inner quote either, so it is still one word in a shell that lacks this syntax.
func Escape(a string) string {
	var b strings.Builder
	for i := range len(a) {
		switch c := a[i]; {
		case c == '\\':
			b.WriteString(`\\`)
		case c < ' ' || c > '~', c == '\'', c == '`', c == ' ' && i > 0 && a[i-1] == ' ':
			fmt.Fprintf(&b, `\x%02x`, c)
		default:
			b.WriteByte(c)
		}
	}
	return "$'" + b.String() + "'"
}

// Strict quotes every argument for any POSIX shell. Use it for a line that is executed.
func Strict(argv []string) string {
	out := make([]string, 0, len(argv))
	for _, a := range argv {
		out = append(out, singleQuote(a))
	}
	return strings.Join(out, " ")
}

func singleQuote(a string) string { return "'" + strings.ReplaceAll(a, "'", `'\''`) + "'" }
