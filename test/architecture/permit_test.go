package architecture

import (
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"
	"testing"

	"migrator/internal/phases/plan"
)

const (
	executePackage     = "internal/engine/execute/"
	nodectlPackage     = "internal/engine/nodectl/"
	stepsPackage       = "internal/recovery/steps/"
	orchestratePackage = "internal/engine/orchestrate/"
)

// mention is a selector such as permit.Grant, a call such as " guardStart()", a composite literal such
// as "StartPermit{}", or one of its fields such as "Permit:".
func mention(n ast.Node) string {
	switch n := n.(type) {
	case *ast.SelectorExpr:
		return types.ExprString(n)
	case *ast.CallExpr:
		if name, ok := n.Fun.(*ast.Ident); ok {
			return " " + name.Name + "()"
		}
	case *ast.CompositeLit:
		if n.Type != nil {
			return types.ExprString(n.Type) + "{}"
		}
	case *ast.KeyValueExpr:
		return types.ExprString(n.Key) + ":"
	}
	return ""
}

// Each link from the decision to the stop command is in the listed functions, and in no other.
func TestPermit_HasOnePathFromTheDecisionToTheEffect(t *testing.T) {
	checkUses(t, []useRule{
		{"Permit:", "internal/", []string{"internal/phases/dropped.go drops", "internal/phases/step.go proceed"}},
		{"permit.Grant", "", []string{orchestratePackage + "permit.go grant", stepsPackage + "permit.go grant"}},
		{"x.grant", orchestratePackage, []string{orchestratePackage + "act.go act"}},
		{"x.act", orchestratePackage, []string{orchestratePackage + "perform.go perform"}},
		{"x.perform", orchestratePackage, []string{orchestratePackage + "runner.go decide"}},
		{"Executor.Do", "", []string{orchestratePackage + "act.go spawn"}},
		// They pass the command to SendStop or to its checks. Send refuses it.
		{"Commands.Stop", executePackage, in(executePackage, "drill.go drill", "stop_checks.go requireIndependentEnsemble")},
		{"Commands.Stop", nodectlPackage, nil},
		{"Commands.Stop", stepsPackage, in(stepsPackage, "broker.go restartWithFile", "permit.go sendStopAndWait", "permit.go stop")},
		// A new caller needs RequireIndependent before it, as these have.
		{"nodectl.SendStop", "", append(in(executePackage, "drill.go take", "node.go stop"), stepsPackage+"permit.go sendStopAndWait")},
		{" SendStop()", "", nil},
	})
}

// useRule lists the only functions below a directory that may mention a name with this suffix.
type useRule struct {
	suffix, below string
	want          []string
}

// in prefixes each "FILE FUNCTION" with a directory.
func in(dir string, functions ...string) []string {
	for i := range functions {
		functions[i] = dir + functions[i]
	}
	return functions
}

func checkUses(t *testing.T, rules []useRule) {
	t.Helper()
	for _, rule := range rules {
		var found []string
		for _, f := range sources(t) {
			for _, decl := range f.ast.Decls {
				fn, ok := decl.(*ast.FuncDecl)
				if !ok || !strings.HasPrefix(f.at, rule.below) {
					continue
				}
				ast.Inspect(fn, func(n ast.Node) bool {
					if strings.HasSuffix(mention(n), rule.suffix) {
						found = append(found, f.at+" "+fn.Name.Name)
					}
					return true
				})
			}
		}
		slices.Sort(found)
		if found = slices.Compact(found); !slices.Equal(found, rule.want) {
			t.Errorf("%s is used in %q, want only in %q", rule.suffix, found, rule.want)
		}
	}
}

func TestPermit_GuardsEveryDisruptiveRequest(t *testing.T) {
	guards := []string{"nodectl.Disrupt", "q.disrupt", "q.disruptUntilDone"}
	unseen := map[string]bool{"e.kafka.RaiseFeature": true, "kafkaadmin.RemoveVoter": true, "z.Back": true, "z.RaiseVersions": true, "z.RaiseLeaderEpochs": true, "zkHost.Run": true}
	for _, f := range sources(t) {
		ast.PreorderStack(f.ast, nil, func(n ast.Node, parents []ast.Node) bool {
			name := mention(n)
			if _, disruptive := unseen[name]; !disruptive {
				return true
			}
			unseen[name] = false
			if !slices.ContainsFunc(parents, func(parent ast.Node) bool {
				call, ok := parent.(*ast.CallExpr)
				return ok && slices.Contains(guards, types.ExprString(call.Fun))
			}) {
				t.Errorf("%s: %s is used outside nodectl.Disrupt", f.fset.Position(n.Pos()), name)
			}
			return true
		})
	}
	for name, missing := range unseen {
		if missing {
			t.Errorf("%s is used nowhere: update this test", name)
		}
	}
}

// Whoever adds a kind of action must decide whether it needs a permit.
func TestPermit_EveryActionKindIsClassified(t *testing.T) {
	withoutPermit := strings.Fields(`write format start create-topic delete-topic verify-canary save-image await-dual-write save-final-image
		hold-takeover check-producer-ids
		archive enable disable create-states save-znodes elect-preferred metadata-write freeze thaw dry-run before-node after-node
		find-software install last-backup validate-features save-log-levels log-old-requests restore-log-levels create-meta convert-meta unregister return-leaders`)
	kinds := 0
	for _, f := range sources(t) {
		if f.pkg != "internal/phases/plan" {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			spec, ok := n.(*ast.ValueSpec)
			if !ok || spec.Type == nil || types.ExprString(spec.Type) != "ActionKind" {
				return true
			}
			kinds++
			kind, err := strconv.Unquote(types.ExprString(spec.Values[0]))
			if err != nil || plan.ActionKind(kind).Disruptive() == slices.Contains(withoutPermit, kind) {
				t.Errorf("the action %s must be either disruptive or listed in this test", kind)
			}
			return true
		})
	}
	if kinds <= len(withoutPermit) {
		t.Errorf("found only %d kinds of action", kinds)
	}
}
