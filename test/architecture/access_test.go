package architecture

import (
	"fmt"
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"migrator/internal/config"
	"migrator/internal/remote"
)

// Each access kind needs an example in docs/nodes.md that parses and that remote.Open accepts.
func TestAccessKinds_AreDocumentedAndImplemented(t *testing.T) {
	guide, err := os.ReadFile(filepath.Join("..", "..", "docs", "nodes.md"))
	if err != nil {
		t.Fatal(err)
	}
	examples := map[string]string{}
	for _, row := range regexp.MustCompile("(?m)^\\| `(\\w+)` \\|.*\\| `(\\{kind: .*\\})` \\|$").FindAllStringSubmatch(string(guide), -1) {
		examples[row[1]] = row[2]
	}
	for _, kind := range config.Kinds() {
		if examples[kind] == "" {
			t.Errorf("%s: the table in docs/nodes.md has no example", kind)
			continue
		}
		if !regexp.MustCompile("(?m)^## `" + kind + "`").Match(guide) {
			t.Errorf("%s: docs/nodes.md has no section for this access kind", kind)
		}
		access, err := parseAccess(examples[kind])
		if err != nil {
			t.Errorf("%s: the documented example %s is rejected: %v", kind, examples[kind], err)
			continue
		}
		if access.Kind != kind {
			t.Errorf("%s: the documented example %s has kind %s", kind, examples[kind], access.Kind)
		}
		if node, err := remote.Open(access); err != nil || node == nil {
			t.Errorf("%s: remote.Open failed: %v", kind, err)
		}
	}
	for kind := range examples {
		if !slices.Contains(config.Kinds(), kind) {
			t.Errorf("docs/nodes.md has the access kind %s, which does not exist", kind)
		}
	}
}

// parseAccess parses a broker's access value in an otherwise valid migrations.yaml.
func parseAccess(access string) (config.Access, error) {
	file, err := config.Parse("migrations.yaml", fmt.Appendf(nil, `migrations:
  - name: small
    zookeeper: {connect: "zk1:2181"}
    kafka: {version: 3.9.2, bootstrap: ["b1:9092"]}
    drill: {kinds: [clean]}
    broker_defaults: &node
      access: %s
      properties: "/etc/kafka/{id}.properties"
      logs: none
      log_dirs: ["/var/lib/kafka/{id}"]
      commands: {format: [format], start: [start], stop: [stop], running: [running]}
    controller_defaults: *node
    brokers: [{id: 1, host: b1}]
    controllers: [{id: 3001, host: c1}, {id: 3002, host: c2}, {id: 3003, host: c3}]
`, access))
	if err != nil {
		return config.Access{}, err
	}
	return file.Migrations[0].Nodes[0].Access, nil
}

// Code that compares access kinds as strings is easy to miss when a kind is added.
func TestAccessKinds_AreNamedOnlyInConfig(t *testing.T) {
	for _, f := range sources(t) {
		if f.pkg == "internal/config" {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BasicLit:
				if text, err := strconv.Unquote(n.Value); err == nil && slices.Contains(config.Kinds(), text) {
					t.Errorf("%s:%d hardcodes the access kind %q: use a method of config.Access instead", f.at, f.line(n), text)
				}
			case *ast.SelectorExpr:
				if of, ok := n.X.(*ast.SelectorExpr); ok && n.Sel.Name == "Kind" && of.Sel.Name == "Access" {
					t.Errorf("%s:%d reads Access.Kind directly: use a method of config.Access instead", f.at, f.line(n))
				}
			}
			return true
		})
	}
}
