package sanitize

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"
)

func TestTruncate_ReturnsOnePrintableLine(t *testing.T) {
	for name, tt := range map[string]struct {
		text  string
		limit int
		want  string
	}{
		"printable text is unchanged":            {"3 of 5 brokers: größer, 東京", 80, "3 of 5 brokers: größer, 東京"},
		"surrounding spaces are preserved":       {" 1  ", 80, " 1  "},
		"lines are joined":                       {"one\r\ntwo\n\tthree\n", 80, "one two three"},
		"leading tab becomes a space":            {"\tat x.Y", 80, " at x.Y"},
		"escape and bell characters are removed": {"\x1b[31mred\a\x7f", 80, " [31mred"},
		"C1 control characters are replaced":     {"a\u0085b\u009bc", 80, "a b c"},
		"right-to-left override is replaced":     {"user\u202etxt.exe", 80, "user txt.exe"},
		"invisible characters are replaced":      {"ad\u200bmin\u2028x\u00ady", 80, "ad min x y"},
		"invalid UTF-8 is replaced":              {"a\xff\xfeb", 80, "a??b"},
		"truncated text ends with an ellipsis":   {"abcdef", 4, "abcd..."},
		"text at the limit is not truncated":     {"abcd", 4, "abcd"},
		"multibyte character is not split":       {"ab東京", 4, "ab..."},
		"text before invalid UTF-8 is preserved": {"ab\xbf\xbf\xbf", 3, "ab?..."},
	} {
		if got := Truncate(tt.text, tt.limit); got != tt.want {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
	if got := Line(strings.Repeat("x", 10_000)); got != strings.Repeat("x", MaxLineBytes)+"..." {
		t.Errorf("long line was truncated to %d bytes", len(got))
	}
}

func TestLines_EscapesControlCharacters(t *testing.T) {
	if got, want := Lines("a\tb\nc\x1b[2J\r\u202e"), "a\tb\nc\\x1b[2J\\x0d\\x202e"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestLines_EscapesInvalidUTF8(t *testing.T) {
	if got, want := Lines("für f\xfcr \ufffd"), "für f\\xfcr \ufffd"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func FuzzSanitize(f *testing.F) {
	f.Add("\x1b]0;title\a\xff東", 5)
	f.Fuzz(func(t *testing.T, text string, limit int) {
		limit = max(0, min(limit, 1000))
		got := Truncate(text, limit)
		if len(got) > limit+len("...") || !utf8.ValidString(got) || strings.ContainsFunc(got, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Errorf("Truncate(%q, %d) = %q", text, limit, got)
		}
		if again := Truncate(got, len(got)); again != got {
			t.Errorf("Truncate is not idempotent: %q became %q", got, again)
		}
		if shown := Lines(text); strings.ContainsFunc(shown, func(r rune) bool { return r != '\n' && r != '\t' && !unicode.IsPrint(r) }) {
			t.Errorf("Lines(%q) = %q", text, shown)
		}
	})
}

func TestBrief_DoesNotSplitACommand(t *testing.T) {
	const text = "the host key of b1 is unknown. To trust it, run: ssh-keyscan b1 >> known_hosts"
	for limit, want := range map[int]string{len(text): text, 52: "the host key of b1 is unknown ...", 20: "the host key of b1 ..."} {
		if got := Brief(text, limit); got != want {
			t.Errorf("Brief(%d) = %q, want %q", limit, got, want)
		}
	}
}
