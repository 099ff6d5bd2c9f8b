package config

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// nodePath matches the path of a node's key. It captures the migration, the role and the key.
var nodePath = regexp.MustCompile(`^(migrations\[\d+\]\.)(broker|controller)s\[\d+\]\.(.+)$`)

// maxUngrouped is the largest number of nodes for which the same problem is reported separately.
const maxUngrouped = 3

// groupedProblems returns all problems, sorted by position. A problem that nodes share is reported
// once, at the line that would fix it. Each unfilled placeholder from migrator init is also
// reported once.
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
		for _, p := range c.collapseGroup(groups[key]) {
			if c.open[p.Line] {
				p.Message = notFilledIn
			}
			if !slices.Contains(out, p) {
				out = append(out, p)
			}
		}
	}
	for line := range c.open { // an optional key has no other problem
		if !slices.ContainsFunc(out, func(p Problem) bool { return p.Line == line }) {
			out = append(out, Problem{Line: line, Column: 1, Message: notFilledIn})
		}
	}
	return sortByPosition(out)
}

// collapseGroup replaces identical problems on many nodes with a single problem.
func (c *checker) collapseGroup(group []Problem) []Problem {
	p, m := group[0], nodePath.FindStringSubmatch(group[0].Path)
	if m == nil {
		return group
	}
	defaults := m[1] + m[2] + "_defaults." + m[3]
	at, empty := locate(c.doc, defaults) // if the key had a value, the nodes would have inherited it
	first, _, _ := strings.Cut(m[3], ".")
	_, shareable := findField(yamlFields(reflect.TypeFor[rawSettings]()), first)
	all := len(group) > 1 && len(group) == c.sizes[m[1]+m[2]+"s"]
	switch {
	case shareable && c.isSpoilt(defaults):
		return nil
	case shareable && slices.Contains(c.missing, p.Path) && (empty || all):
		p.Path, p.Line, p.Column = defaults, at.line, at.column
		if len(group) > 1 {
			p.Message += fmt.Sprintf(" (%d %ss)", len(group), m[2])
		}
	case len(group) > maxUngrouped:
		p.Message += fmt.Sprintf(" (and %d more %ss)", len(group)-1, m[2])
	default:
		return group
	}
	return []Problem{p}
}

func sortByPosition(list []Problem) []Problem {
	slices.SortStableFunc(list, func(a, b Problem) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	return list
}

const notFilledIn = "not filled in yet"

// placeholderPattern matches a key that migrator init marked with FILL IN. It captures the key's indentation.
var placeholderPattern = regexp.MustCompile(`^(\s*(?:-\s+)?)[\w.-]+:\s*# FILL IN:`)

// placeholderLines returns the line numbers of the placeholders that are still unfilled.
func placeholderLines(data []byte) map[int]bool {
	unfilled, last, indent := map[int]bool{}, 0, 0
	for i, line := range strings.Split(string(data), "\n") {
		text := strings.TrimSpace(line)
		if text == "" || text[0] == '#' {
			continue
		}
		depth := strings.Index(line, text)
		if isItsValue := depth > indent || depth == indent && text[0] == '-'; isItsValue {
			delete(unfilled, last)
		}
		last = 0
		if m := placeholderPattern.FindStringSubmatch(line); m != nil {
			unfilled[i+1], last, indent = true, i+1, len(m[1])
		}
	}
	return unfilled
}
