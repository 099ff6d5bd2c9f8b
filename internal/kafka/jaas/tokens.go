package jaas

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

type token struct {
	text        string
	punctuation bool
	line        int
}

// lexeme follows java.io.StreamTokenizer, but accepts more characters in a word. A config
// provider's placeholder is part of a word, because Kafka replaces it before it parses the text.
var lexeme = regexp.MustCompile(`^(?:\s+|//[^\n]*|/\*(?s:.*?)\*/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[{};=]|(?:\$\{[^}]*\}|[^\s{};="'])+)`)

// wordBeforeComment has only the characters of Java's words, so that a bare URL or path stays whole.
var wordBeforeComment = regexp.MustCompile(`^([\w$.*-]+)/[/*]`)

func newParser(text string) (*parser, error) {
	p, line := &parser{}, 1
	for text != "" {
		next := lexeme.FindString(text)
		if m := wordBeforeComment.FindStringSubmatch(next); m != nil {
			next = m[1]
		}
		switch {
		case next == "":
			return nil, errors.New("a quote is not closed on line " + strconv.Itoa(line))
		case strings.TrimSpace(next) == "", strings.HasPrefix(next, "//"), strings.HasPrefix(next, "/*"):
		case next[0] == '"' || next[0] == '\'':
			p.tokens = append(p.tokens, token{text: unescape(next[1 : len(next)-1]), line: line})
		default:
			p.tokens = append(p.tokens, token{text: next, punctuation: len(next) == 1 && strings.Contains("{};=", next), line: line})
		}
		text, line = text[len(next):], line+strings.Count(next, "\n")
	}
	return p, nil
}

var escape = regexp.MustCompile(`\\([0-3][0-7]{2}|[0-7]{1,2}|.)`)

func unescape(text string) string {
	return escape.ReplaceAllStringFunc(text, func(sequence string) string {
		if code, err := strconv.ParseUint(sequence[1:], 8, 8); err == nil {
			return string(rune(code))
		}
		if i := strings.Index("abfnrtv", sequence[1:]); i >= 0 {
			return "\a\b\f\n\r\t\v"[i : i+1]
		}
		return sequence[1:]
	})
}
