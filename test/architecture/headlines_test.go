package architecture

import (
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"migrator/internal/phases/gates"
	"migrator/test/headlines"
)

var variable = regexp.MustCompile(`(?i)…|%[sd]|\{\w+\}|(broker|controller) \d+|\bX\b|\b(is|has)\b`)

// missingFrom returns a fixed part of the message that the lowercase text does not contain.
func missingFrom(text, message string) string {
	for _, part := range variable.Split(message, -1) {
		if part = strings.ToLower(strings.Trim(part, " .,:;()")); !strings.Contains(text, part) {
			return part
		}
	}
	return ""
}

func TestManual_QuotesOnlyMessagesThatExist(t *testing.T) {
	var literals strings.Builder
	for _, f := range sources(t) {
		if !under(f.pkg, "test") && !declares(f.ast, "headlinesOf") { // the index must not confirm itself
			eachString(f.ast, func(_ token.Pos, text, _ string) { literals.WriteString(strings.ToLower(text) + "\x00") })
		}
	}
	foreign := regexp.MustCompile(`^(Add to |Address already in use|Cannot add SSL keystore)`) // Keycloak, the JVM and Kafka
	pages, _ := filepath.Glob("../../docs/*.md")
	pages = append(pages, "../../docs/reference/headlines.md")
	for _, path := range append(pages, "../../README.md") {
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, message := range headlines.Quotes(string(page)) {
			if part := missingFrom(literals.String(), message); part != "" && !foreign.MatchString(message) {
				t.Errorf("%s quotes %q, but no message contains %q", path, message, part)
			}
		}
	}
}

// The fault sweep checks the headlines that it produces. This finds the others in the source.
func TestTroubleshooting_ListsEveryHeadline(t *testing.T) {
	for _, g := range gates.All() {
		if !headlines.Documented(g.Fault) {
			t.Errorf("the page lacks the headline of the gate %s: %s", g.Name, g.Fault)
		}
	}
	page, found := strings.ToLower(headlines.Page()), 0
	for _, f := range sources(t) {
		if f.pkg != "internal/engine/status" && f.pkg != "internal/phases" && f.pkg != "internal/engine/orchestrate" {
			continue
		}
		for n := range ast.Preorder(f.ast) {
			if value := headlineIn(n); value != nil {
				eachString(&ast.ExprStmt{X: value}, func(_ token.Pos, text, _ string) {
					if found++; missingFrom(page, text) != "" {
						t.Errorf("the page lacks %q", text)
					}
				})
			}
		}
	}
	if found < 100 {
		t.Errorf("only %d parts of headlines were found in the source", found)
	}
}

func TestTroubleshooting_ListsTheFailureOfEveryAction(t *testing.T) {
	page, found := strings.ToLower(headlines.Page()), 0
	for _, f := range sources(t) {
		if !declares(f.ast, "actionKinds") {
			continue
		}
		eachString(f.ast, func(_ token.Pos, text, _ string) {
			if isFailure := strings.HasSuffix(text, "."); isFailure { // titles have no period
				if found++; missingFrom(page, text) != "" {
					t.Errorf("the page lacks %q", text)
				}
			}
		})
	}
	if found < 20 {
		t.Errorf("only %d failures were found in the source", found)
	}
}

func headlineIn(n ast.Node) ast.Expr {
	named := func(e ast.Expr, name string) bool {
		if selector, ok := e.(*ast.SelectorExpr); ok {
			e = selector.Sel
		}
		id, ok := e.(*ast.Ident)
		return ok && id.Name == name
	}
	switch n := n.(type) {
	case *ast.KeyValueExpr:
		if named(n.Key, "Headline") {
			return n.Value
		}
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			if named(n.Lhs[i], "Headline") {
				return value
			}
		}
	case *ast.CallExpr:
		if named(n.Fun, "blocking") {
			return n.Args[1]
		}
	case *ast.FuncDecl:
		if name := n.Name.Name; name == "failedTo" || name == "restartHeadline" || name == "short" {
			return &ast.FuncLit{Type: n.Type, Body: n.Body}
		}
	}
	return nil
}

func declares(file *ast.File, name string) bool {
	for n := range ast.Preorder(file) {
		if spec, ok := n.(*ast.ValueSpec); ok && spec.Names[0].Name == name {
			return true
		}
	}
	return false
}
