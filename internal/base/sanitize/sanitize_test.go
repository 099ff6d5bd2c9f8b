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
		"our own words stay":                    {"3 of 5 brokers: größer, 東京", 80, "3 of 5 brokers: größer, 東京"},
		"blanks of a value are what it is":      {" 1  ", 80, " 1  "},
		"lines become one":                      {"one\r\ntwo\n\tthree\n", 80, "one two three"},
		"an indented line stays one":            {"\tat x.Y", 80, " at x.Y"},
		"no colours and no bell":                {"\x1b[31mred\a\x7f", 80, " [31mred"},
		"none of the second set of controls":    {"a\u0085b\u009bc", 80, "a b c"},
		"nothing turns the line round":          {"user\u202etxt.exe", 80, "user txt.exe"},
		"nothing is there that nobody sees":     {"ad\u200bmin\u2028x\u00ady", 80, "ad min x y"},
		"broken characters show":                {"a\xff\xfeb", 80, "a??b"},
		"three dots for what is missing":        {"abcdef", 4, "abcd..."},
		"what fits is whole":                    {"abcd", 4, "abcd"},
		"no character is cut in two":            {"ab東京", 4, "ab..."},
		"a broken end does not hide all before": {"ab\xbf\xbf\xbf", 3, "ab?..."},
	} {
		if got := Truncate(tt.text, tt.limit); got != tt.want {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
	if got := Line(strings.Repeat("x", 10_000)); got != strings.Repeat("x", MaxLineBytes)+"..." {
		t.Errorf("an endless line takes %d bytes", len(got))
	}
}

func TestLines_EscapesControlCharacters(t *testing.T) {
	if got, want := Lines("a\tb\nc\x1b[2J\r\u202e"), "a\tb\nc\\x1b[2J\\x0d\\x202e"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func FuzzSanitize(f *testing.F) {
	f.Add("\x1b]0;title\a\xff東", 5)
	f.Fuzz(func(t *testing.T, text string, limit int) {
		limit = max(0, min(limit, 1000))
		got := Truncate(text, limit)
		if len(got) > limit+len("...") || !utf8.ValidString(got) || strings.ContainsFunc(got, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Errorf("%q of at most %d bytes: %q", text, limit, got)
		}
		if again := Truncate(got, len(got)); again != got {
			t.Errorf("%q changes once more, to %q", got, again)
		}
		if shown := Lines(text); strings.ContainsFunc(shown, func(r rune) bool { return r != '\n' && r != '\t' && !unicode.IsPrint(r) }) {
			t.Errorf("%q as a page: %q", text, shown)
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
