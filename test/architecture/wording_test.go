package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// A long test that matches one of migrator's sentences breaks at the next rewording, and
// nothing shows that until its suite runs.
func TestLongTests_DoNotMatchTheProductsSentences(t *testing.T) {
	var product strings.Builder
	for _, f := range sources(t) {
		if !under(f.pkg, "test") && !under(f.pkg, "internal/rehearse/lab") && !under(f.pkg, "internal/rehearse/simcluster") {
			eachString(f.ast, func(_ token.Pos, text, _ string) { product.WriteString(text + "\x00") })
		}
	}
	phrase := regexp.MustCompile(`[a-z]+ [a-z]+ [a-z]+`)
	for _, dir := range []string{"lab", "hosts", "install", "wide"} {
		paths, err := filepath.Glob(filepath.Join("..", dir, "*_test.go"))
		if err != nil || len(paths) == 0 {
			t.Fatalf("found no tests in test/%s: %v", dir, err)
		}
		for _, path := range paths {
			fset := token.NewFileSet()
			parsed, err := parser.ParseFile(fset, path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			eachString(parsed, func(at token.Pos, text, function string) {
				if matcher.MatchString(function) && phrase.MatchString(text) && !stable.MatchString(text) && strings.Contains(product.String(), text) {
					t.Errorf("%s: %q is migrator's wording; assert an exit code, a finding code, a gate or a JSON field", fset.Position(at), text)
				}
			})
		}
	}
}

// matcher names the functions that search a text.
var matcher = regexp.MustCompile(`^(Contains|Count|Cut|Index|Has(Pre|Suf)fix|MustCompile|says|anyEntryHas)$|[mM]entions`)

// stable matches commands, and the lines of Kafka's logs that the product quotes.
var stable = regexp.MustCompile(`^migrator |configs could not be applied|Error due to|Exiting Kafka|quorum controller fault`)

// eachString visits the string literals, with the function that each is an argument of, if any.
func eachString(root ast.Node, visit func(at token.Pos, text, function string)) {
	ast.PreorderStack(root, nil, func(n ast.Node, stack []ast.Node) bool {
		literal, ok := n.(*ast.BasicLit)
		if !ok || literal.Kind != token.STRING {
			return true
		}
		function := ""
		if call, ok := stack[len(stack)-1].(*ast.CallExpr); ok {
			switch name := call.Fun.(type) {
			case *ast.SelectorExpr:
				function = name.Sel.Name
			case *ast.Ident:
				function = name.Name
			}
		}
		if text, err := strconv.Unquote(literal.Value); err == nil {
			visit(n.Pos(), text, function)
		}
		return true
	})
}
