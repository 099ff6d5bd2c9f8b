package config

import (
	"errors"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"

	"migrator/internal/config/yamlhint"
)

// mostSlips bounds how often a text is mended and parsed again.
const mostSlips = 40

// parse answers the tree of a text. Where it is no YAML, it says why and goes on with
// what was meant, so that all else is judged too; nil where that is not known.
func (c *checker) parse(data []byte, raw reflect.Type) *ast.File {
	t := yamlhint.Text{
		Lines: strings.Split(string(data), "\n"),
		Belongs: func(parent, key string) bool {
			return slices.ContainsFunc(parentsOf(folded(key), "", raw), func(path string) bool { return parent == "" || lastKey(path) == parent })
		},
		Stops: func(lines []string) int {
			_, problem := parse(lines)
			return problem.Line
		},
	}
	yamlhint.Blanks(t.Lines)
	for range mostSlips {
		tree, problem := parse(t.Lines)
		if problem.Line == 0 {
			return tree
		}
		t.Line = problem.Line
		lines, fault := t.Next()
		if lines == nil {
			c.problems = append(c.problems, problem)
			return nil
		}
		if t.Lines = lines; fault.Message != "" {
			c.addAt(place{fault.Line, fault.Column}, "", "%s", fault.Message)
		}
	}
	return nil
}

// parse turns a panic of the YAML library into a problem: it falls over some malformed
// tags, and a service must not end by the text of a file. No problem has no line.
func parse(lines []string) (tree *ast.File, problem Problem) {
	defer func() {
		if caught := recover(); caught != nil {
			problem = Problem{Line: 1, Column: 1, Message: "not YAML that can be understood: look for stray ! tags and unclosed quotes"}
		}
	}()
	tree, err := parser.ParseBytes([]byte(strings.Join(lines, "\n")), 0, parser.AllowDuplicateMapKey())
	if err != nil {
		return nil, yamlProblem(err)
	}
	return tree, Problem{}
}

var quotedWord = regexp.MustCompile(`(?s) "[^"]{2,}.*`)

// yamlProblem turns the parser's only error into a problem with its place.
func yamlProblem(err error) Problem {
	p := Problem{Line: 1, Column: 1, Message: "not YAML here: " + err.Error()}
	var y yaml.Error
	if !errors.As(err, &y) {
		return p
	}
	// An unquoted password that begins with * or ! is an alias or a tag to YAML,
	// which names it, perhaps with quotes of its own; where it stands is said anyway.
	p.Message = "not YAML here: " + quotedWord.ReplaceAllString(y.GetMessage(), "")
	if t := y.GetToken(); t != nil && t.Position != nil {
		p.Line, p.Column = t.Position.Line, t.Position.Column
	}
	return p
}
