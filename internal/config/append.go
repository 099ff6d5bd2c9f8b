package config

import (
	"errors"
	"regexp"
	"strings"
)

// listPattern captures the text up to the list of migrations, the list, and the indentation of its entries.
var listPattern = regexp.MustCompile(`(?m)\A((?:.*\n)*?migrations:[ \t]*(?:#.*)?\r?\n)((?:[ \t]*(?:#.*)?\r?\n)*( *)- (?s:.*))`)

var topLevelKeyPattern = regexp.MustCompile(`(?m)^\w`)

// AppendMigrations adds the migrations of one file to another, and keeps the comments of both. It changes nothing if they are there.
func AppendMigrations(to, from string) (string, error) {
	into, added := listPattern.FindStringSubmatch(to), listPattern.FindStringSubmatch(from)
	if into == nil || added == nil {
		return "", errors.New("both files need a list below `migrations:`")
	}
	var entries strings.Builder
	for line := range strings.Lines(strings.TrimRight(added[2], "\n") + "\n") {
		if strings.TrimSpace(line) != "" {
			line = into[3] + strings.TrimPrefix(line, added[3])
		}
		entries.WriteString(line)
	}
	switch {
	case to == from || strings.Contains(to, entries.String()):
		return to, nil
	case len(topLevelKeyPattern.FindAllString(from, -1)) > 1:
		return "", errors.New("the new file has other keys than `migrations`")
	}
	return into[1] + entries.String() + into[2], nil
}
