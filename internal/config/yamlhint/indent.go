package yamlhint

import (
	"fmt"
	"regexp"
	"strings"
)

// level is keys, or entries of a list, that begin in one column.
type level struct {
	column int
	line   int    // of its last one
	count  int    // how many there are so far
	opens  bool   // the last one has nothing on its line, so that more belongs below it
	parent string // the key that they stand below
	key    string // the last one
}

var (
	leading = regexp.MustCompile(`^(\s*)((?:- +)*)(?:["']?([\w.-]+)["']?:)?`)
	marked  = regexp.MustCompile(`:\s+[&!]\S+$`) // a key whose value only has a name so far
)

// indent finds the first line that begins in no column of those above it, and moves it
// to the nearest that can have its key.
func (t Text) indent(rows []row) ([]string, Fault) {
	var levels []level
	for i, r := range rows {
		if r.within || !keyLine.MatchString(r.text) && !itemLine.MatchString(r.text) {
			continue
		}
		if fits(levels, r) {
			levels = begun(levels, r, i)
			continue
		}
		to := t.nearest(levels, r)
		above := levels[len(levels)-1]
		strange := !above.entry() && !entry(r) && !t.Belongs(above.parent, above.key)
		if strange {
			to = above
		}
		if strange || to.count == 1 && to.entry() == entry(r) && t.follows(rows, i, to.parent) { // the one above is the odd one
			was := rows[to.line]
			return t.with(to.line, shifted(was, r.indent-to.column)), Fault{to.line + 1, was.indent + 1, odd(to.column, r.indent, i)}
		}
		return t.moved(rows, i, to.column-r.indent), Fault{i + 1, r.indent + 1, odd(r.indent, to.column, to.line)}
	}
	return nil, Fault{}
}

func odd(indent, others, line int) string {
	return fmt.Sprintf("indented by %d, its neighbours by %d (line %d)", indent, others, line+1)
}

// fits says whether a line goes on where one above began, or begins what that one opens.
func fits(levels []level, r row) bool {
	for i := len(levels) - 1; i >= 0; i-- {
		switch l := levels[i]; {
		case l.column > r.indent:
		case l.column == r.indent && l.entry() == entry(r):
			return true
		default:
			return l.opens && i == len(levels)-1 && (l.column < r.indent || entry(r))
		}
	}
	return len(levels) == 0
}

func (l level) entry() bool { return l.key == "" }
func entry(r row) bool      { return itemLine.MatchString(r.text) }

// nearest is the level where a line belongs: of two that are as near, the one that
// knows its key, else the deeper.
func (t Text) nearest(levels []level, r row) level {
	best, key := levels[len(levels)-1], leading.FindStringSubmatch(r.text)[3]
	for i := len(levels) - 1; i >= 0; i-- {
		l := levels[i]
		far, least := distance(l.column, r.indent), distance(best.column, r.indent)
		switch {
		case l.entry() != entry(r):
		case best.entry() != entry(r), far < least, far == least && !t.Belongs(best.parent, key) && t.Belongs(l.parent, key):
			best = l
		}
	}
	return best
}

func distance(a, b int) int { return max(a-b, b-a) }

// follows says whether the next line at most as deep is a neighbour of this one.
func (t Text) follows(rows []row, i int, parent string) bool {
	for _, r := range rows[i+1:] {
		if !r.within && r.indent <= rows[i].indent && (keyLine.MatchString(r.text) || entry(r)) {
			key := leading.FindStringSubmatch(r.text)[3]
			return r.indent == rows[i].indent && entry(r) == entry(rows[i]) && (entry(r) || t.Belongs(parent, key))
		}
	}
	return false
}

// begun adds the levels that a line begins: "- id: 1" has one of entries and one of keys.
func begun(levels []level, r row, line int) []level {
	m := leading.FindStringSubmatch(r.text)
	column, rest := len(m[1]), r.text[len(m[1]):]
	if at := strings.Index(rest, " #"); at >= 0 {
		rest = rest[:at]
	}
	add := func(opens bool, key string) {
		one := level{column: column, line: line, count: 1, opens: opens, key: key}
		for n := len(levels); n > 0 && levels[n-1].column >= column; n-- {
			if levels[n-1].column == column && (levels[n-1].key == "") == (key == "") {
				one.count, one.parent = levels[n-1].count+1, levels[n-1].parent
			}
			levels = levels[:n-1]
		}
		if n := len(levels); one.count == 1 && n > 0 {
			if one.parent = levels[n-1].key; one.parent == "" { // the keys of an entry
				one.parent = levels[n-1].parent
			}
		}
		levels = append(levels, one)
	}
	for strings.HasPrefix(rest, "- ") || strings.TrimSpace(rest) == "-" {
		inner := strings.TrimLeft(rest[1:], " ")
		add(inner == "", "")
		column, rest = column+len(rest)-len(inner), inner
	}
	if rest = strings.TrimSpace(rest); keyLine.MatchString(rest) {
		add(strings.HasSuffix(rest, ":") || marked.MatchString(rest), m[3])
	}
	return levels
}

// moved shifts a line, and what is in line with the first key of an entry.
func (t Text) moved(rows []row, from, by int) []string {
	out := t.with(from, shifted(rows[from], by))
	m := leading.FindStringSubmatch(rows[from].text)
	inner := len(m[1]) + len(m[2])
	for i := from + 1; m[2] != "" && i < len(rows) && (rows[i].indent >= inner || strings.TrimSpace(rows[i].text) == ""); i++ {
		if entry(rows[i]) && rows[i].indent == rows[from].indent+by {
			break // the next entry
		}
		out[i] = shifted(rows[i], by)
	}
	return out
}

func shifted(r row, by int) string {
	if by >= 0 {
		return strings.Repeat(" ", by) + r.text
	}
	return r.text[min(-by, r.indent):]
}
