package orchestrate_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"migrator/internal/engine/orchestrate"
)

// verbsInSource reads the constants of type Verb from the package's source.
func verbsInSource(t *testing.T) (verbs []orchestrate.Verb) {
	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			spec, ok := n.(*ast.ValueSpec)
			if !ok {
				continue
			}
			if name, ok := spec.Type.(*ast.Ident); ok && name.Name == "Verb" {
				for _, value := range spec.Values {
					verbs = append(verbs, orchestrate.Verb(strings.Trim(value.(*ast.BasicLit).Value, `"`)))
				}
			}
		}
	}
	return verbs
}
