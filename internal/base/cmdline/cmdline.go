// Package cmdline builds the commands that migrator suggests to an operator. A command is a constant
// pattern and its values, like a prepared SQL statement, so a value is never read as shell syntax.
package cmdline

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/shellquote"
)

// Command is a command line that can be pasted into bash.
type Command struct{ words []string }

// pattern is shell syntax with %v in place of each value. It is unexported, so that callers
// can pass only constants.
//
// A value is quoted if it needs to be, and always if its word is '%v'. A value with a leading dash
// is joined to a preceding --flag with "=". The word "--" is printed only if such a value follows.
type pattern string

// New fills a pattern with values.
func New(p pattern, values ...any) Command { return Command{}.With(p, values...) }

// For is New for one of migrator's own commands. It puts the migration's name before the flags,
// because a service with several migrations needs it. The name is empty in the reference manual.
func For(migration string, p pattern, values ...any) Command {
	c := New(p, values...)
	if migration == "" {
		return c
	}
	at := slices.IndexFunc(c.words, hasDash)
	if at < 0 {
		at = len(c.words)
	}
	return Command{slices.Insert(c.words, at, quote(migration))}
}

// Of is the command with exactly these arguments.
func Of(argv []string) Command { return Command{}.Args(argv...) }

// Join is Of as a line.
func Join(argv []string) string { return Of(argv).String() }

// Args returns the command with more arguments.
func (c Command) Args(argv ...string) Command {
	words := slices.Clip(c.words)
	for _, a := range argv {
		words = append(words, quote(a))
	}
	return Command{words}
}

// With returns the command followed by another pattern.
func (c Command) With(p pattern, values ...any) Command {
	texts := make([]string, strings.Count(string(p), "%v"))
	for i := range min(len(texts), len(values)) {
		texts[i] = fmt.Sprint(values[i])
	}
	words, afterFlag := slices.Clip(c.words), false
	for word := range strings.FieldsSeq(string(p)) {
		n := strings.Count(word, "%v")
		switch {
		case word == "--" && !slices.ContainsFunc(texts, hasDash):
		case afterFlag && n > 0 && hasDash(texts[0]):
			words[len(words)-1] += "=" + fill(word, texts[:n])
		default:
			words = append(words, fill(word, texts[:n]))
		}
		texts, afterFlag = texts[n:], n == 0 && word != "--" && strings.HasPrefix(word, "--")
	}
	return Command{words}
}

// Words returns the quoted words. As arguments of ssh, they reach the remote shell with their quotes.
func (c Command) Words() []string { return slices.Clone(c.words) }

func (c Command) String() string { return strings.Join(c.words, " ") }

// Code is the command in backticks, for use in a sentence. The dashboard shows it as code, and
// package sanitize does not truncate within it.
func (c Command) Code() string { return "`" + c.String() + "`" }

func hasDash(text string) bool { return strings.HasPrefix(text, "-") }

func fill(word string, values []string) string {
	if word == "'%v'" {
		if quoted := quote(values[0]); quoted != values[0] {
			return quoted
		}
		return "'" + values[0] + "'"
	}
	filled := ""
	for _, value := range values {
		before, after, _ := strings.Cut(word, "%v")
		filled, word = filled+before+quote(value), after
	}
	return filled + word
}

// maxValueBytes is Linux's limit for a path.
const maxValueBytes = 4096

func quote(value string) string {
	switch {
	case len(value) > maxValueBytes || strings.Contains(value, "\x00"):
		return "VALUE" // bash ends an argument at NUL, and a shortened value would name something else
	case strings.Contains(value, "`") || strings.Contains(value, "  "):
		return shellquote.Escape(value) // a backtick would end the code, and HTML collapses spaces
	}
	return shellquote.Word(value)
}
