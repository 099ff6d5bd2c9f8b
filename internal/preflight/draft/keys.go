package draft

import (
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
)

// asked is a key that a node must have. What nobody found a person fills in.
type asked struct {
	key  string
	what string // what is to be written there
	such string // an example, as YAML
}

// write puts the keys into a section, in their order, each with what was found.
func write(line func(string, ...any), indent string, keys []asked, found []entry) {
	inCommands := false
	for _, k := range keys {
		i := slices.IndexFunc(found, func(e entry) bool { return e.key == k.key })
		if i < 0 && k.what == "" {
			continue
		}
		name, command := strings.CutPrefix(k.key, commands)
		at := indent
		if command {
			at += "  "
			if !inCommands {
				line("%scommands:                  # argument lists; they do not run in a shell", indent)
			}
			inCommands = true
		}
		switch {
		case i >= 0:
			line("%s%s: %s%s", at, name, found[i].yaml(), found[i].comment())
		case k.key == "access":
			line("%saccess:", at)
			line("%s  kind: %s %s; such as %s", at, Mark, k.what, k.such)
		default:
			line("%s%s: %s %s; such as %s", at, name, Mark, k.what, k.such)
		}
	}
}

// yaml is the value in one line.
func (e entry) yaml() string {
	switch {
	case e.flow:
		return e.words[0]
	case e.list:
		return flow(e.words)
	}
	return word(e.words[0])
}

func (e entry) comment() string {
	if e.note == "" {
		return ""
	}
	return "  # " + sanitize.Line(e.note)
}

// plain is text that YAML takes for nothing else.
var plain = regexp.MustCompile(`^(--?)?[A-Za-z/][A-Za-z0-9_./=@-]*$`)

var otherThanText = []string{"true", "false", "yes", "no", "on", "off", "null", "none", "y", "n"}

func word(text string) string {
	if plain.MatchString(text) && len(text) < 500 && !slices.Contains(otherThanText, strings.ToLower(text)) {
		return text
	}
	return quote(text)
}

func flow(words []string) string {
	out := make([]string, 0, len(words))
	for _, w := range words {
		out = append(out, word(w))
	}
	return "[" + strings.Join(out, ", ") + "]"
}
