// Package yamlhint finds out why a text is no YAML, in words of who typed it, and what
// was meant, so that the rest of the file can be judged in the same run.
package yamlhint

import (
	"regexp"
	"strings"
)

// row is a line and how it begins.
type row struct {
	text   string
	indent int
	within bool // it goes on with a text or a list of an earlier line
}

// opening is a quote or bracket that has no end.
type opening struct {
	sign      byte
	row, char int // from 0
	last      int // the row that it can end in
	end       int // the character there, or 0 for its end
	inside    int // how many others are open around it
}

var (
	keyLine   = regexp.MustCompile(`^\s*(?:- +)*(?:[\w.-]+|"[^"]*"|'[^']*'):(?:\s|$)`)
	itemLine  = regexp.MustCompile(`^\s*-\s`)
	blockText = regexp.MustCompile(`(?:^|\s)[|>][+-]?\d?[+-]?\s*$`)
)

// rowsOf tells lines that have a structure from those within a text, up to the first
// quote or bracket that is never closed.
func rowsOf(lines []string) ([]row, *opening) {
	s := scanner{block: -1}
	rows := make([]row, 0, len(lines))
	for i, line := range lines {
		r := row{text: line, indent: len(line) - len(strings.TrimLeft(line, " "))}
		blank := strings.TrimSpace(line) == ""
		if s.block >= 0 && (blank || r.indent > s.block) {
			r.within = true
			rows = append(rows, r)
			continue
		}
		s.block = -1
		if n := len(s.open); n > 0 {
			r.within = true
			first := s.open[0]
			next := keyLine.MatchString(line) || itemLine.MatchString(line)
			if next && r.indent <= keyColumn(rows[first.row]) {
				return rows, &s.open[n-1]
			}
		}
		rows = append(rows, r)
		if !blank {
			s.line(i, r)
		}
		if s.crossed != nil {
			return rows, s.crossed
		}
	}
	if n := len(s.open); n > 0 {
		return rows, &s.open[n-1]
	}
	return rows, nil
}

// keyColumn is where the key of a line begins, or else the line.
func keyColumn(r row) int {
	if m := leading.FindStringSubmatch(r.text); m[3] != "" {
		return len(m[1]) + len(m[2])
	}
	return r.indent
}

// scanner follows quotes and brackets over lines.
type scanner struct {
	open    []opening
	crossed *opening // a bracket that another kind closes
	block   int      // the indent that a | or > text ends at, or -1
}

func (s *scanner) line(number int, r row) {
	begins := len(s.open) == 0 || s.open[len(s.open)-1].sign == '[' || s.open[len(s.open)-1].sign == '{'
	for i := 0; i < len(r.text); i++ {
		c := r.text[i]
		if n := len(s.open); n > 0 && (s.open[n-1].sign == '"' || s.open[n-1].sign == '\'') {
			switch {
			case c == '\\' && s.open[n-1].sign == '"':
				i++
			case c == s.open[n-1].sign && c == '\'' && i+1 < len(r.text) && r.text[i+1] == c:
				i++
			case c == s.open[n-1].sign:
				s.open, begins = s.open[:n-1], false
			}
			s.reach(number)
			continue
		}
		next := i+1 == len(r.text) || r.text[i+1] == ' '
		switch {
		case c == ' ' || c == '\t':
		case c == '#' && (i == 0 || r.text[i-1] == ' '):
			s.reach(number)
			return
		case begins && (c == '"' || c == '\''), (begins || len(s.open) > 0) && (c == '[' || c == '{'):
			s.open = append(s.open, opening{sign: c, row: number, char: i, inside: len(s.open)})
			begins = true
		case len(s.open) > 0 && (c == ']' || c == '}') && partner[s.open[len(s.open)-1].sign] != string(c):
			s.crossed = &s.open[len(s.open)-1]
			s.crossed.last, s.crossed.end = number, i
			return
		case len(s.open) > 0 && (c == ']' || c == '}'):
			s.open, begins = s.open[:len(s.open)-1], false
		case c == ',' && len(s.open) > 0, (c == ':' || c == '-' && begins) && next:
			begins = true
		default:
			begins = false
		}
	}
	if len(s.open) == 0 && blockText.MatchString(r.text) {
		s.block = r.indent
	}
	s.reach(number)
}

// reach notes the last line that belongs to what is open.
func (s *scanner) reach(number int) {
	for i := range s.open {
		s.open[i].last = number
	}
}
