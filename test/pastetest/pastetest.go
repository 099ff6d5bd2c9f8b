// Package pastetest checks that suggested commands keep their meaning with awkward values. It
// parses the commands and never runs them.
package pastetest

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"

	"migrator/internal/base/sanitize"
)

// Values returns awkward names, the same in each run. None has a slash, or a space or dash at an end.
func Values() []string {
	pieces := []string{";", "'", `"`, "`", "$(id)", "$HOME", `\`, " ", "  ", "\n", "\t", "*", "?", "[a]", "{a,b}", "~", "#", "!", "&", "|", ">", "%v", " --all", ". ", "é", "\u202e", "\u00a0", "\x1b[2J"}
	values := []string{"old;id", "o'neil", strings.Repeat("long ", 80) + "name"}
	random := rand.New(rand.NewPCG(1, 2))
	for _, piece := range pieces {
		mixed := piece
		for range 1 + random.IntN(4) {
			mixed += pieces[random.IntN(len(pieces))]
		}
		values = append(values, "a"+piece+"z", "a"+mixed+"z")
	}
	return values
}

// Check requires that the command in the advice for each of Values has the same words as for an
// ordinary value, apart from that value. The command begins with start, and ends at a backtick or
// with the advice.
func Check(t *testing.T, start string, advice func(value string) string) {
	t.Helper()
	wordsFor := func(value string) []string {
		t.Helper()
		text := advice(value)
		_, rest, found := strings.Cut(text, start)
		if !found {
			t.Fatalf("the advice for %q lacks %q: %s", value, start, text)
		}
		rest, _, _ = strings.Cut(rest, "`")
		return Words(t, start+rest)
	}
	const ordinary = "ordinary"
	model := wordsFor(ordinary)
	if !strings.Contains(strings.Join(model, " "), ordinary) {
		t.Fatalf("the command %q does not contain the value", model)
	}
	for _, value := range Values() {
		var want []string
		for _, word := range model {
			want = append(want, strings.ReplaceAll(word, ordinary, value))
		}
		if got := wordsFor(value); !slices.Equal(got, want) {
			t.Fatalf("the shell reads %q, want %q", got, want)
		}
	}
}

// Words returns the words that bash reads in a line. It fails if bash would expand one, or if
// the line would change on its way to a terminal or a page.
func Words(t *testing.T, line string) (words []string) {
	t.Helper()
	if sanitize.Truncate(line, len(line)) != line || strings.Contains(line, "  ") {
		t.Fatalf("%q is not displayed as it is", line)
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(line), "")
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	syntax.Walk(file, func(n syntax.Node) bool {
		word, ok := n.(*syntax.Word)
		if !ok {
			return true
		}
		if slices.ContainsFunc(word.Parts, expands) {
			t.Fatalf("the shell would expand a word of %s", line)
		}
		fields, err := expand.Fields(&expand.Config{}, word)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		words = append(words, fields...)
		return false
	})
	return words
}

func expands(part syntax.WordPart) bool {
	if unquoted, ok := part.(*syntax.Lit); ok {
		return strings.ContainsAny(unquoted.Value, "*?[{~!")
	}
	_, quoted := part.(*syntax.SglQuoted)
	return !quoted
}
