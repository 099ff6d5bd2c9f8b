package architecture

import (
	"go/ast"
	"slices"
	"testing"
)

// The exception for GO-2026-6875 in test/vuln depends on this.
func TestEcho_UsesOnlyReviewedMiddleware(t *testing.T) {
	var used []string
	for _, f := range sources(t) {
		name, imported := f.nameOf("github.com/labstack/echo/v4/middleware")
		if !imported {
			continue
		}
		for n := range ast.Preorder(f.ast) {
			if sel, ok := n.(*ast.SelectorExpr); ok {
				if x, ok := sel.X.(*ast.Ident); ok && x.Name == name {
					used = append(used, sel.Sel.Name)
				}
			}
		}
	}
	slices.Sort(used)
	used = slices.Compact(used)
	if want := []string{"GzipConfig", "GzipWithConfig"}; !slices.Equal(used, want) {
		t.Errorf("Echo middleware in use: %v, want %v; review the exceptions in test/vuln before you change this list", used, want)
	}
}
