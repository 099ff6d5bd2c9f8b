package architecture

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// In the text of an expression, § stands for a value, and ¶ for a list that is joined with spaces.
var (
	textVerb = regexp.MustCompile(`%(\[\d\])?[svq]`)

	concatenatedCommand = regexp.MustCompile(strings.Join([]string{
		"`(migrator|kubectl|docker|podman|helm|systemctl|sudo|rm|mv|cp|chown|chmod|[\\w-]+\\.sh) [^`]*[§¶]",
		"`¶`",
		`(^|: )migrator (advance|pause|resume|retry|revert|status|preflight|(migration|node|gate|quorum|fleet)( [a-z-]+)?) [§¶]`,
		`\b(kubectl|docker|podman|systemctl|rm|mv|cp|ln|mkdir|install|chown|chmod|ssh-key\w+|[\w-]+\.sh)( [a-z-]+)? (-|CONNECT|\w\+)\S*( -\S+( [^\s,.;]+)?| delete)* \S*[§¶]`,
		`[^:] --(add-config|delete-config|entity-name|topic|allow-principal) \S*[§¶]`,
	}, "|"))
)

func TestSuggestedCommands_AreNotConcatenated(t *testing.T) {
	for _, f := range sources(t) {
		if under(f.pkg, "test") {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			if pattern, values, ok := commandPattern(n); ok {
				if strings.Count(pattern, "%v") != values || strings.Count(pattern, "%") != values {
					t.Errorf("%s:%d: %q needs one %%v for each of its %d values", f.at, f.line(n), pattern, values)
				}
				return false
			}
			text := textOf(n)
			if !strings.ContainsAny(text, " `") || !strings.ContainsAny(text, "%§¶") {
				return true
			}
			found := concatenatedCommand.FindString(textVerb.ReplaceAllString(text, "§"))
			if found != "" {
				t.Errorf("%s:%d: build %q with package cmdline, which quotes its values", f.at, f.line(n), found)
			}
			return found == ""
		})
	}
}

// A service with several migrations rejects a command without a name.
func TestSuggestedCommands_NameTheMigration(t *testing.T) {
	unnamed := regexp.MustCompile("`migrator (advance|pause|resume|retry|revert|status|preflight|(migration|node|gate|quorum) [a-z-]+)(`| --)")
	takesNoName := strings.NewReplacer("`migrator quorum inspect`", "", "`migrator quorum --help`", "")
	advisers := []string{"internal/engine", "internal/kafka", "internal/phases", "internal/preflight", "internal/quorum",
		"internal/recovery", "internal/revert"}
	exempt := []string{
		"internal/phases/person.go",                // shown beside the complete command
		"internal/recovery/diagnosis/diagnosis.go", // names commands that are running
		// The catalog describes the steps of every migration.
		"internal/phases/catalog/member.go", "internal/phases/catalog/upgrade.go", "internal/phases/changes/table.go",
		// The consequences of a quorum plan are part of its digest, which must not depend on --config.
		"internal/recovery/fork.go", "internal/recovery/grow.go", "internal/recovery/recover.go",
	}
	for _, f := range sources(t) {
		if !slices.ContainsFunc(advisers, func(dir string) bool { return under(f.pkg, dir) }) || slices.Contains(exempt, f.at) {
			continue
		}
		eachString(f.ast, func(at token.Pos, text, _ string) {
			if found := unnamed.FindString(takesNoName.Replace(text)); found != "" {
				t.Errorf("%s: build %s with cmdline.For, which adds the migration's name", f.fset.Position(at), found)
			}
		})
	}
}

// commandPattern recognizes a call of package cmdline, and counts the values after its pattern.
func commandPattern(n ast.Node) (pattern string, values int, ok bool) {
	call, ok := n.(*ast.CallExpr)
	if !ok || len(call.Args) == 0 {
		return "", 0, false
	}
	switch name, first := types.ExprString(call.Fun), textOf(call.Args[0]); {
	case name == "cmdline.For":
		return textOf(call.Args[1]), len(call.Args) - 2, true
	case name == "cmdline.New", strings.HasSuffix(name, ".With") && strings.Contains(first, "%"):
		return first, len(call.Args) - 1, true
	}
	return "", 0, false
}

func textOf(n ast.Node) string {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(n.Value) // empty for a number
		return text
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			return textOf(n.X) + textOf(n.Y)
		}
	case *ast.CallExpr:
		if len(n.Args) == 2 && types.ExprString(n.Fun) == "strings.Join" && textOf(n.Args[1]) == " " {
			return "¶"
		}
	}
	return "§"
}
