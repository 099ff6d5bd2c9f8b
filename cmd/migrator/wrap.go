package main

import (
	"strings"

	"github.com/charmbracelet/x/ansi"

	"migrator/internal/base/sanitize"
)

// span is text in one style.
type span struct {
	as   style
	text string
}

// hang prints a label and a paragraph, whose further lines are indented to the end of the label.
// Lines break at spaces, and at the commas of a list that is too long for one line. The wrapping
// of the ansi package also breaks at hyphens, which would cut names and flags.
func (s *screen) hang(as style, label string, spans ...span) {
	s.styled(as, "%s", label)
	indent := ansi.StringWidth(label)
	column, separator := indent, ""
	for _, part := range spans {
		var run string // of words that share a line and a style
		for word := range strings.FieldsFuncSeq(sanitize.Lines(part.text), func(r rune) bool { return r == ' ' || r == '\n' }) {
			for _, piece := range s.pieces(word, indent) {
				size := ansi.StringWidth(piece)
				if s.width > 0 && column+len(separator)+size >= s.width {
					margin := max(min(indent, s.width-size-1), 0)
					s.styled(part.as, "%s", run)
					s.printf("\n%*s", margin, "")
					run, separator, column = "", "", margin
				}
				run, column, separator = run+separator+piece, column+len(separator)+size, ""
			}
			separator = " "
		}
		s.styled(part.as, "%s", run)
	}
	s.printf("\n")
}

func (s *screen) pieces(word string, indent int) []string {
	if indent+len(word) < s.width {
		return []string{word}
	}
	return strings.SplitAfter(word, ",")
}

// paragraph prints wrapped text.
func (s *screen) paragraph(as style, text string) { s.hang(plain, "", span{as, text}) }

// aside is a remark in parentheses, or nothing.
func aside(text string) span {
	if text == "" {
		return span{}
	}
	return span{faint, "(" + text + ")"}
}
