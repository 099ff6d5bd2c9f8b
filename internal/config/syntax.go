package config

import (
	"errors"
	"reflect"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"

	"migrator/internal/config/yamlhint"
)

// These bound how often a text is repaired and parsed again, and the bytes of all attempts.
const maxRepairs, maxReparsed = 40, 4 << 20

// parse returns the syntax tree, or nil after it has recorded the first syntax error.
// Each repair that was needed becomes a warning.
func (c *checker) parse(data []byte, raw reflect.Type) *ast.File {
	lines := strings.Split(string(data), "\n")
	warn := func(h yamlhint.Hint) {
		c.warnings = append(c.warnings, Problem{Line: h.Line, Column: h.Column, Message: h.Message})
	}
	if hint, changed := yamlhint.NormalizeSpaces(lines); changed {
		warn(hint)
	}
	tree, problem, tooLarge := parse(lines)
	for repairs := 0; problem.Line != 0 && !tooLarge && repairs < min(maxRepairs, maxReparsed/(len(data)+1)); repairs++ {
		hint, repaired := yamlhint.Repair(lines, problem.Line)
		if !repaired {
			break
		}
		warn(hint)
		tree, problem, tooLarge = parse(lines)
	}
	if problem.Line == 0 {
		return tree
	}
	if tooLarge {
		c.problems = append(c.problems, problem)
		return nil
	}
	isKey := func(key string) bool { return len(findParents(folded(key), "", raw)) > 0 }
	if hint, found := yamlhint.Explain(lines, problem.Line, isKey); found {
		problem = Problem{Line: hint.Line, Column: hint.Column, Message: hint.Message}
	} else {
		problem.Message += "; check the indentation and punctuation of this line and the one above"
	}
	c.problems = append(c.problems, problem)
	return nil
}

// parse parses lines as YAML. The library panics on some malformed tags, so a panic is converted to
// a problem to keep a bad file from crashing the service. problem.Line is 0 on success.
func parse(lines []string) (tree *ast.File, problem Problem, tooLarge bool) {
	defer func() {
		if caught := recover(); caught != nil {
			problem = Problem{Line: 1, Column: 1, Message: "invalid YAML: check for stray ! tags and unclosed quotes"}
		}
	}()
	tokens := lexer.Tokenize(strings.Join(lines, "\n"))
	if at, err := checkTokens(tokens); err != nil {
		return nil, Problem{Line: max(1, at.Position.Line), Column: at.Position.Column, Message: err.Error()}, true
	}
	tree, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		return nil, yamlProblem(err), false
	}
	return tree, Problem{}, false
}

var quotedWord = regexp.MustCompile(`(?s) "[^"]{2,}.*`)

// yamlProblem converts a parser error to a problem with its position.
func yamlProblem(err error) Problem {
	p := Problem{Line: 1, Column: 1, Message: "invalid YAML: " + err.Error()}
	var y yaml.Error
	if !errors.As(err, &y) {
		return p
	}
	// YAML treats an unquoted password that starts with * or ! as an alias or tag, and the parser
	// quotes it. The password may contain quotes too, so drop the rest of the message. The position
	// identifies the value.
	p.Message = "invalid YAML: " + quotedWord.ReplaceAllString(y.GetMessage(), "")
	if t := y.GetToken(); t != nil && t.Position != nil {
		p.Line, p.Column = t.Position.Line, t.Position.Column
	}
	return p
}
