package compat

import (
	"flag"
	"fmt"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"

	"migrator/internal/phases/gates"
	"migrator/internal/preflight/findings"
)

var update = flag.Bool("update", false, "add new interfaces to testdata")

var load = sync.OnceValues(func() ([]*packages.Package, error) {
	return packages.Load(&packages.Config{Mode: packages.LoadSyntax, Dir: "../.."},
		"./cmd/migrator", "./internal/config", "./internal/server/httpapi", "./internal/server/notify", "./internal/history/evidence", "./internal/phases/record")
})

func sources(t *testing.T) []*packages.Package {
	t.Helper()
	loaded, err := load()
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("the source does not type-check: %v", err)
	}
	return loaded
}

// The documents have many more fields than the manual shows, so `make update` does not extend this
// list. Add a field or a value when you document it.
func TestReleased_JSON(t *testing.T) {
	manual := Manual(t)
	for _, item := range CheckKept(t, "testdata/json.txt", describeJSON(sources(t))) {
		words := strings.Fields(strings.Replace(item, " = ", " ", 1))
		if name := strings.Trim(words[1], `"`); !regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b`).MatchString(manual) {
			t.Errorf("testdata/json.txt lists %q, but the manual does not show %s", item, name)
		}
	}
}

// The fixtures do not contain every kind of journal entry.
func TestReleased_StoredFields(t *testing.T) {
	stored := describeTypes(sources(t), "evidence.Pack", "record.Body")
	Check(t, "testdata/stored.txt", slices.Sorted(maps.Keys(stored.lines)), *update)
}

func TestReleased_Keys(t *testing.T) {
	var offered []string
	for _, p := range sources(t) {
		if p.Name == "config" {
			offered = yamlPaths(p.Types.Scope().Lookup("rawFile").Type(), "")
		}
	}
	Check(t, "testdata/keys.txt", offered, *update)
}

func yamlPaths(t types.Type, prefix string) (paths []string) {
	switch t := t.Underlying().(type) {
	case interface{ Elem() types.Type }:
		return yamlPaths(t.Elem(), prefix)
	case *types.Struct:
		for i := range t.NumFields() {
			if key := reflect.StructTag(t.Tag(i)).Get("yaml"); key == ",inline" {
				paths = append(paths, yamlPaths(t.Field(i).Type(), prefix)...)
			} else if key != "" && key != "-" {
				paths = append(append(paths, prefix+key), yamlPaths(t.Field(i).Type(), prefix+key+".")...)
			}
		}
	}
	return paths
}

func TestReleased_Codes(t *testing.T) {
	var offered []string
	for _, gate := range gates.All() {
		offered = append(offered, gate.Code+" "+gate.Name)
	}
	for _, row := range findings.All() {
		offered = append(offered, row.Code)
	}
	for _, p := range sources(t) {
		for _, name := range p.Types.Scope().Names() {
			if c, ok := p.Types.Scope().Lookup(name).(*types.Const); ok && p.Name == "main" && strings.HasPrefix(name, "exit") {
				offered = append(offered, fmt.Sprint(name, " ", c.Val()))
			}
		}
	}
	Check(t, "testdata/codes.txt", offered, *update)
}

// test/monitoring keeps this page equal to a real scrape.
func TestReleased_Metrics(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	var offered []string
	for _, row := range regexp.MustCompile(`(?m)^\| .(migrator_\w+). \| (\w+) \|([^|]*)\|`).FindAllStringSubmatch(string(page), -1) {
		offered = append(offered, row[1]+" "+row[2])
		for label := range strings.FieldsSeq(row[3]) {
			offered = append(offered, row[1]+" label "+strings.Trim(label, "`,"))
		}
	}
	Check(t, "testdata/metrics.txt", offered, *update)
}

type errorCounter struct {
	testing.TB
	errors int
}

func (c *errorCounter) Errorf(string, ...any) { c.errors++ }

func TestCheck_AnUpdateCannotHideARemoval(t *testing.T) {
	file := filepath.Join(t.TempDir(), "items")
	if err := os.WriteFile(file, []byte("kept\nremoved\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for i, step := range []struct {
		update bool
		errors int
	}{{false, 2}, {true, 1}, {false, 1}} {
		counter := &errorCounter{TB: t}
		if Check(counter, file, []string{"added", "kept"}, step.update); counter.errors != step.errors {
			t.Errorf("step %d: %d errors, want %d", i, counter.errors, step.errors)
		}
	}
}
