package yamlhint

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	tabbed    = regexp.MustCompile(`^[ -]*\t[\t -]*`)
	afterDash = regexp.MustCompile(`-[ \t]+`)
)

// tabs are no indentation in YAML. Among lines with blanks, such a line goes where its
// key belongs; else a tab is as wide as parses best.
func (t Text) tabs(rows []row) ([]string, Fault) {
	var found []int
	blanks := false
	for i, r := range rows {
		switch {
		case r.within:
		case tabbed.MatchString(r.text):
			found = append(found, i)
		case r.indent > 0 && keyLine.MatchString(r.text):
			blanks = true
		}
	}
	if len(found) == 0 {
		return nil, Fault{}
	}
	first := found[0]
	fault := Fault{first + 1, strings.IndexByte(rows[first].text, '\t') + 1, "a tab: YAML is indented with blanks"}
	if len(found) > 1 {
		fault.Message += fmt.Sprintf(" (%d lines)", len(found))
	}
	if blanks {
		return t.placed(rows), fault
	}
	var best []string
	furthest := -1
	for _, width := range []int{2, 4, 8} {
		lines := append([]string{}, t.Lines...)
		for _, i := range found {
			lines[i] = untabbed(rows[i].text, width)
		}
		stop := t.Stops(lines)
		if stop == 0 {
			stop = len(lines) + 1
		}
		if stop > furthest {
			best, furthest = lines, stop
		}
	}
	return best, fault
}

func untabbed(line string, width int) string {
	at := tabbed.FindString(line)
	line = line[len(at):]
	at = afterDash.ReplaceAllString(at, "- ")
	return strings.ReplaceAll(at, "\t", strings.Repeat(" ", width)) + line
}

// placed puts each line with a tab where its key can stand.
func (t Text) placed(rows []row) []string {
	out := append([]string{}, t.Lines...)
	var levels []level
	for i, r := range rows {
		if r.within {
			continue
		}
		if tabbed.MatchString(r.text) {
			text := strings.TrimLeft(r.text, " \t")
			r = row{text: strings.Repeat(" ", t.column(levels, text)) + text}
			r.indent = len(r.text) - len(text)
			out[i] = r.text
		}
		if keyLine.MatchString(r.text) || entry(r) {
			levels = begun(levels, r, i)
		}
	}
	return out
}

// column is the deepest where a line can begin.
func (t Text) column(levels []level, text string) int {
	if len(levels) == 0 {
		return 0
	}
	last, key := levels[len(levels)-1], leading.FindStringSubmatch(text)[3]
	isEntry := itemLine.MatchString(text)
	if last.opens && (isEntry || t.Belongs(last.key, key)) {
		return last.column + 2
	}
	for i := len(levels) - 1; i >= 0; i-- {
		if l := levels[i]; l.entry() == isEntry && (isEntry || t.Belongs(l.parent, key)) {
			return l.column
		}
	}
	return last.column
}
