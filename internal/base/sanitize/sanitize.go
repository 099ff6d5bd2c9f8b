// Package sanitize strips control characters from untrusted text and truncates it. Use
// it for anything that comes from a node, a log, a znode or a broker. Escaping for HTML,
// Markdown or a shell is left to the code that writes those.
package sanitize

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxLineBytes is the length at which Line truncates.
const MaxLineBytes = 300

// MaxCauseBytes is the length at which Cause truncates. migrator's own errors must fit, because
// they end with the remedy. The longest one reports a changed host key.
const MaxCauseBytes = 1000

// Line sanitizes text for use inside a message.
func Line(text string) string { return Truncate(text, MaxLineBytes) }

// Cause is like Line, with a higher limit for an error that may end with its remedy.
func Cause(text string) string { return Truncate(text, MaxCauseBytes) }

// Brief is Truncate for a summary of a text that is available in full elsewhere. It cuts
// after a sentence or clause if it can, so that it does not show half of a command.
func Brief(text string, limit int) string {
	if len(text) <= limit {
		return Truncate(text, limit)
	}
	head := text[:limit]
	for _, boundary := range []string{". ", "; ", ": ", " "} {
		if i := strings.LastIndex(head, boundary); i >= limit/4 {
			return Truncate(strings.TrimSuffix(head[:outsideCode(text, i)], " "), limit) + " ..."
		}
	}
	return Truncate(text, limit)
}

// Truncate returns text as a single line. Text longer than limit bytes is cut at a rune boundary
// and followed by "...". Each run of line breaks and other nonprintable characters becomes one
// space, or is dropped at the end. Invalid UTF-8 bytes become question marks.
func Truncate(text string, limit int) string {
	end := ""
	if len(text) > limit {
		text, end = text[:outsideCode(text, runeBoundary(text, limit))], "..."
	}
	if !strings.ContainsFunc(text, func(r rune) bool { return !isPrintable(r) }) {
		return text + end
	}
	var b strings.Builder
	gap := false
	for _, r := range text {
		if r != utf8.RuneError && !unicode.IsPrint(r) {
			gap = true
			continue
		}
		if gap {
			b.WriteByte(' ')
		}
		if gap = false; r == utf8.RuneError {
			r = '?'
		}
		b.WriteRune(r)
	}
	return b.String() + end
}

func isPrintable(r rune) bool { return r != utf8.RuneError && unicode.IsPrint(r) }

// outsideCode moves a cut that falls between two backticks to before the first. The start of a
// command can be another valid command, such as one that deletes the parent of a path.
func outsideCode(text string, cut int) int {
	if strings.Count(text[:cut], "`")%2 == 1 && strings.Contains(text[cut:], "`") {
		return strings.LastIndex(text[:cut], "`")
	}
	return cut
}

// runeBoundary returns the end of the last complete rune in text[:limit].
func runeBoundary(text string, limit int) int {
	for i := limit - 1; i >= max(0, limit-utf8.UTFMax); i-- {
		if utf8.RuneStart(text[i]) {
			if !utf8.FullRuneInString(text[i:limit]) {
				return i
			}
			break
		}
	}
	return limit
}

// Lines sanitizes multiline text, such as terminal output, without truncating it. It keeps newlines
// and tabs, and replaces other nonprintable characters and invalid UTF-8 bytes with \x escapes.
func Lines(text string) string {
	var b strings.Builder
	for i, r := range text {
		switch {
		case !strings.HasPrefix(text[i:], string(r)): // r replaces an invalid byte
			fmt.Fprintf(&b, `\x%02x`, text[i])
		case r == '\n' || r == '\t' || unicode.IsPrint(r):
			b.WriteRune(r)
		default:
			fmt.Fprintf(&b, `\x%02x`, r)
		}
	}
	return b.String()
}
