// Package compat checks that what the manual shows is still offered, and that stored data opens.
// The text files in testdata list those interfaces, one item on each line.
package compat

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"migrator/docs"
	"migrator/internal/base/lists"
)

// Check fails if an item of the file is no longer offered, or an offered one is not in the file.
// With update, it adds the new items. It never removes one.
func Check(t testing.TB, file string, offered []string, update bool) {
	t.Helper()
	released := CheckKept(t, file, offered)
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

// CheckKept fails if an item of the file is no longer offered. It returns the file's items.
func CheckKept(t testing.TB, file string, offered []string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	released := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	for _, item := range lists.Without(released, offered) {
		t.Errorf("%s: %q was released and is no longer offered; see docs/development/README.md#keep-compatibility", file, item)
	}
	return released
}

// Manual returns the text of all pages of the user manual.
func Manual(t testing.TB) string {
	t.Helper()
	var all strings.Builder
	for _, pattern := range []string{"*.md", "reference/*.md"} {
		pages, err := fs.Glob(docs.Files, pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("the manual has no page %s: %v", pattern, err)
		}
		for _, page := range pages {
			text, err := fs.ReadFile(docs.Files, page)
			if err != nil {
				t.Fatal(err)
			}
			all.Write(text)
		}
	}
	return all.String()
}
