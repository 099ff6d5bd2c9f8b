package architecture

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

// A panic in any goroutine ends the process, and with it every migration of the service.
func TestGoroutinesOfAMigration_ContainTheirPanics(t *testing.T) {
	packages := []string{"engine/orchestrate", "engine/observe", "engine/execute", "engine/nodectl", "engine/drill",
		"kafka/canary", "kafka/kafkaread", "preflight/survey", "server/notify", "remote/noderead"}
	exempt := []string{
		"internal/engine/observe/nodes.go", // closes connections at shutdown
		"internal/engine/execute/znode",    // the ZooKeeper session outlives every context
	}
	requirePackages(t, packages)
	for _, f := range sources(t) {
		if !slices.Contains(packages, strings.TrimPrefix(f.pkg, "internal/")) || slices.ContainsFunc(exempt, func(prefix string) bool { return strings.HasPrefix(f.at, prefix) }) {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			if body := goroutineBody(n); body != nil && !slices.ContainsFunc(body.List, defersContain) {
				t.Errorf("%s:%d starts a goroutine without `defer panics.Contain(ctx)`", f.at, f.line(n))
			}
			return true
		})
	}
}

// goroutineBody finds `go func() {...}()` and `group.Go(func() {...})`.
func goroutineBody(n ast.Node) *ast.BlockStmt {
	var started ast.Expr
	switch n := n.(type) {
	case *ast.GoStmt:
		started = n.Call.Fun
	case *ast.CallExpr:
		if sel, ok := n.Fun.(*ast.SelectorExpr); ok && sel.Sel.Name == "Go" && len(n.Args) == 1 {
			started = n.Args[0]
		}
	}
	if literal, ok := started.(*ast.FuncLit); ok {
		return literal.Body
	}
	return nil
}

func defersContain(s ast.Stmt) bool {
	deferred, ok := s.(*ast.DeferStmt)
	if !ok {
		return false
	}
	sel, ok := deferred.Call.Fun.(*ast.SelectorExpr)
	return ok && sel.Sel.Name == "Contain"
}
