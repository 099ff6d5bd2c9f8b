package sshlink

import (
	"errors"
	"strings"
)

// matches compares a name with a list of patterns; one behind an exclamation
// mark that fits says no whatever the others say.
func matches(name string, patterns []string) bool {
	found := false
	for _, p := range patterns {
		p, negated := strings.CutPrefix(p, "!")
		if fits(name, p) {
			if negated {
				return false
			}
			found = true
		}
	}
	return found
}

// fits knows * for any text and ? for one character.
func fits(name, pattern string) bool {
	if pattern == "" {
		return name == ""
	}
	if pattern[0] == '*' {
		return fits(name, pattern[1:]) || name != "" && fits(name[1:], pattern)
	}
	return name != "" && (pattern[0] == '?' || pattern[0] == name[0]) && fits(name[1:], pattern[1:])
}

// configWords splits a line into words, which quotes hold together; an equals
// sign may stand behind the first one, and a comment at the end.
func configWords(line string) ([]string, error) {
	line = strings.TrimSpace(line)
	if end := strings.IndexAny(line, " \t="); end > 0 && line[0] != '#' {
		rest := strings.TrimLeft(line[end:], " \t")
		line = line[:end] + " " + strings.TrimPrefix(rest, "=")
	}
	var words []string
	for {
		line = strings.TrimLeft(line, " \t")
		if line == "" || line[0] == '#' {
			return words, nil
		}
		word, rest, err := configWord(line)
		if err != nil {
			return nil, err
		}
		words, line = append(words, word), rest
	}
}

func configWord(line string) (word, rest string, err error) {
	var b strings.Builder
	var quote byte
	for i := 0; i < len(line); i++ {
		c := line[i]
		switch {
		case c == '\\' && i+1 < len(line) && (strings.IndexByte(`"'\`, line[i+1]) >= 0 || quote == 0 && line[i+1] == ' '):
			i++
			b.WriteByte(line[i])
		case quote == 0 && (c == ' ' || c == '\t'):
			return b.String(), line[i:], nil
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case quote != 0 && c == quote:
			quote = 0
		default:
			b.WriteByte(c)
		}
	}
	if quote != 0 {
		return "", "", errors.New("unterminated quote")
	}
	return b.String(), "", nil
}
