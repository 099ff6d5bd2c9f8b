package config

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// nodePath is a key of one node: the migration, the role, and the key.
var nodePath = regexp.MustCompile(`^(migrations\[\d+\]\.)(broker|controller)s\[\d+\]\.(.+)$`)

// few nodes with one fault are named one by one.
const few = 3

// groupedProblems is every problem in the order of its place. What nodes share is said once,
// where one line would mend it, and so is each place that migrator init left open.
func (c *checker) groupedProblems() []Problem {
	groups := map[string][]Problem{}
	var order []string
	for i, p := range c.problems {
		key := fmt.Sprint(i)
		if m := nodePath.FindStringSubmatch(p.Path); m != nil {
			key = strings.Join(append(m[1:], p.Message), "\x00")
		}
		if groups[key] == nil {
			order = append(order, key)
		}
		groups[key] = append(groups[key], p)
	}
	var out []Problem
	for _, key := range order {
		for _, p := range c.common(groups[key]) {
			if c.open[p.Line] {
				p.Message = "not filled in yet"
			}
			if !slices.Contains(out, p) {
				out = append(out, p)
			}
		}
	}
	return inOrder(out)
}

// common is one problem in place of the same one at many nodes.
func (c *checker) common(group []Problem) []Problem {
	p, m := group[0], nodePath.FindStringSubmatch(group[0].Path)
	if m == nil {
		return group
	}
	defaults := m[1] + m[2] + "_defaults." + m[3]
	at, empty := locate(c.doc, defaults) // a value there would have been taken
	first, _, _ := strings.Cut(m[3], ".")
	_, shareable := find(keysIn(reflect.TypeFor[rawSettings]()), first)
	all := len(group) > 1 && len(group) == c.sizes[m[1]+m[2]+"s"]
	switch {
	case shareable && c.isSpoilt(defaults):
		return nil
	case shareable && slices.Contains(c.missing, p.Path) && (empty || all):
		p.Path, p.Line, p.Column = defaults, at.line, at.column
		if len(group) > 1 {
			p.Message += fmt.Sprintf(" (%d %ss)", len(group), m[2])
		}
	case len(group) > few:
		p.Message += fmt.Sprintf(" (and %d more %ss)", len(group)-1, m[2])
	default:
		return group
	}
	return []Problem{p}
}

func inOrder(list []Problem) []Problem {
	slices.SortStableFunc(list, func(a, b Problem) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	return list
}

// placeholderPattern is a key without a value that migrator init marked.
var placeholderPattern = regexp.MustCompile(`^\s*(?:-\s+)?[\w.-]+:\s*# FILL IN:`)

// placeholderLines are the lines of those that are still as they were.
func placeholderLines(data []byte) map[int]bool {
	open := map[int]bool{}
	for i, line := range bytes.Split(data, []byte("\n")) {
		if placeholderPattern.Match(line) {
			open[i+1] = true
		}
	}
	return open
}
