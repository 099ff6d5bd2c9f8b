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

// MaxLineBytes is how much of a text Line shows, in bytes.
const MaxLineBytes = 300

// MaxCauseBytes bounds an error that is shown whole: ours end with what to do, and the longest
// is that of a changed host key.
const MaxCauseBytes = 1000

// Line is a text for a sentence of ours.
func Line(text string) string { return Truncate(text, MaxLineBytes) }

// Cause is Line for an error, which may end with its remedy.
func Cause(text string) string { return Truncate(text, MaxCauseBytes) }

// Brief is Truncate for a summary of a text that is available in full elsewhere. It cuts
// after a sentence or clause if it can, so that it does not show half of a command.
func Brief(text string, most int) string {
	if len(text) <= most {
		return Truncate(text, most)
	}
	head := text[:most]
	for _, boundary := range []string{". ", "; ", ": ", " "} {
		if i := strings.LastIndex(head, boundary); i >= most/4 {
			return Truncate(head[:i], most) + " ..."
		}
	}
	return Truncate(text, most)
}

// Truncate is a text on one line, cut at a character behind at most so many bytes;
// three dots then say that more follows. Line ends, and whatever else a terminal
// might obey or no reader sees, are one blank for a run of them, and none at the
// end; what is no character is a question mark.
func Truncate(text string, most int) string {
	end := ""
	if len(text) > most {
		text, end = text[:runeBoundary(text, most)], "..."
	}
	if !strings.ContainsFunc(text, func(r rune) bool { return !shown(r) }) {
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

func shown(r rune) bool { return r != utf8.RuneError && unicode.IsPrint(r) }

// runeBoundary is where the last whole character ends.
func runeBoundary(text string, most int) int {
	for i := most - 1; i >= max(0, most-utf8.UTFMax); i-- {
		if utf8.RuneStart(text[i]) {
			if !utf8.FullRuneInString(text[i:most]) {
				return i
			}
			break
		}
	}
	return most
}

// Lines keeps the lines and tabs of a text that is shown whole, such as a page for
// a terminal, and shows what else a terminal might obey as \x escapes.
func Lines(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r == '\n' || r == '\t' || unicode.IsPrint(r) {
			b.WriteRune(r)
			continue
		}
		fmt.Fprintf(&b, `\x%02x`, r)
	}
	return b.String()
}
