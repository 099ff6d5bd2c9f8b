package architecture

import (
	"go/ast"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// groups are the directories of internal/. Each may import only those before it.
var groups = []string{"base", "kafka", "zkread", "configgen", "config", "remote", "phases", "revert", "quorum", "datadir", "history",
	"engine", "preflight", "recovery", "server", "rehearse"}

func groupOf(pkg string) (name string, ok bool) {
	below, ok := strings.CutPrefix(strings.TrimPrefix(pkg, module), "internal/")
	name, _, _ = strings.Cut(below, "/")
	return name, ok
}

func TestGroups_ImportOnlyEarlierGroups(t *testing.T) {
	for _, f := range sources(t) {
		own, internal := groupOf(f.pkg)
		if internal && !slices.Contains(groups, own) {
			t.Errorf("%s is in no group: move it into one, or add internal/%s to the list", f.at, own)
		}
		for _, imp := range f.imports() {
			if !strings.HasPrefix(imp, module) || under(f.pkg, "test") {
				continue
			}
			if other, ok := groupOf(imp); internal && ok && slices.Index(groups, other) > slices.Index(groups, own) {
				t.Errorf("%s imports %s, but %s comes before %s", f.at, imp, own, other)
			}
			if under(imp, module+"test") {
				t.Errorf("%s imports %s, which must not be in the binary", f.at, imp)
			}
		}
	}
}

// Quorum recovery has its own plans, journal and permits. Only the commands and the service use it.
func TestRecovery_IsALeaf(t *testing.T) {
	const recovery, engine = "internal/recovery", "internal/engine"
	shared := []string{engine + "/nodectl", engine + "/permit"}
	requirePackages(t, []string{"recovery/steps", "engine/execute"})
	imports := importGraph(t)
	for pkg := range imports {
		for _, dep := range dependencies(imports, pkg) {
			if under(pkg, engine) && under(dep, recovery) {
				t.Errorf("%s depends on %s: the engine must work without quorum recovery", pkg, dep)
			}
			if under(pkg, recovery) && under(dep, engine) && !slices.Contains(shared, dep) {
				t.Errorf("%s depends on %s: quorum recovery shares only %v with the engine", pkg, dep, shared)
			}
		}
	}
}

// importGraph maps each package to the packages of this module that it imports.
func importGraph(t *testing.T) map[string][]string {
	imports := map[string][]string{}
	for _, f := range sources(t) {
		for _, imp := range f.imports() {
			if pkg, ours := strings.CutPrefix(imp, module); ours {
				imports[f.pkg] = append(imports[f.pkg], pkg)
			}
		}
	}
	return imports
}

// dependencies returns the packages that pkg imports, directly or transitively.
func dependencies(imports map[string][]string, pkg string) []string {
	found := []string{pkg}
	for i := 0; i < len(found); i++ {
		for _, dep := range imports[found[i]] {
			if !slices.Contains(found, dep) {
				found = append(found, dep)
			}
		}
	}
	return found[1:]
}

func TestArchitecturePage_ListsTheGroupsInOrder(t *testing.T) {
	page, err := os.ReadFile("../../docs/development/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	for _, m := range regexp.MustCompile(`(?m)^  (\w+)/ `).FindAllStringSubmatch(string(page), -1) {
		listed = append(listed, m[1])
	}
	if !slices.Equal(listed, groups) {
		t.Errorf("the tree lists %v, want %v", listed, groups)
	}
}

// A rule about a package that has moved would silently check nothing.
func TestPurePackages_Exist(t *testing.T) { requirePackages(t, pure) }

func requirePackages(t *testing.T, names []string) {
	t.Helper()
	files := sources(t)
	for _, name := range names {
		if !slices.ContainsFunc(files, func(f file) bool { return f.pkg == "internal/"+name }) {
			t.Errorf("there is no package internal/%s", name)
		}
	}
}

func TestEvaluator_HasNoSideEffects(t *testing.T) {
	methods := 0
	for _, f := range sources(t) {
		for _, d := range f.ast.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || f.pkg != "internal/engine/orchestrate" || receiverOf(fn) != "evaluator" {
				continue
			}
			methods++
			ast.Inspect(fn, func(n ast.Node) bool {
				sel, ok := n.(*ast.SelectorExpr)
				if ok && slices.Contains([]string{"append", "fail", "Journal", "Executor", "Observer", "Lock", "Put"}, sel.Sel.Name) {
					t.Errorf("%s:%d uses %s: the evaluator only derives values from the state and the snapshot", f.at, f.line(n), sel.Sel.Name)
				}
				return true
			})
		}
	}
	if methods == 0 {
		t.Error("the evaluator was not found")
	}
}

func receiverOf(fn *ast.FuncDecl) string {
	if fn.Recv != nil {
		if star, ok := fn.Recv.List[0].Type.(*ast.StarExpr); ok {
			if name, ok := star.X.(*ast.Ident); ok {
				return name.Name
			}
		}
	}
	return ""
}
