// Package compat checks that everything a release offered to programs is still offered.
// The files in testdata list those interfaces, one item on each line.
package compat

import (
	"os"
	"slices"
	"strings"
	"testing"

	"migrator/internal/base/lists"
)

// Check fails if an item of the file is no longer offered, or an offered one is not in the file.
// With update, it adds the new items. It never removes one.
func Check(t testing.TB, file string, offered []string, update bool) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	released := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	for _, item := range lists.Without(released, offered) {
		t.Errorf("%s: %q was released and is no longer offered; see docs/development/README.md#keep-compatibility", file, item)
	}
	added := lists.Without(offered, released)
	if len(added) == 0 {
		return
	}
	if !update {
		t.Errorf("%s does not list %q: run `make update`", file, added)
		return
	}
	all := slices.Compact(slices.Sorted(slices.Values(append(released, added...))))
	if err := os.WriteFile(file, []byte(strings.Join(all, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}
