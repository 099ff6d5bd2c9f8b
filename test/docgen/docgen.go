// Package docgen generates docs/reference from the code, so that the two cannot diverge. Only tests
// use it: they compare each page with its file, and `make update` rewrites the files.
package docgen

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Check compares a page with its file in docs/reference, after writing the file if update is set.
// The calling package must be two directories below the repository root.
func Check(t *testing.T, name, page string, update bool) {
	t.Helper()
	path := filepath.Join("..", "..", "docs", "reference", name)
	if update {
		if err := os.WriteFile(path, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(have), page); diff != "" {
		t.Errorf("docs/reference/%s is out of date: run `make update` and review the diff (-file +program):\n%s", name, diff)
	}
}

// page builds a Markdown document.
type page struct{ strings.Builder }

func newPage(title, intro string) *page {
	p := &page{}
	fmt.Fprintf(p, "# %s\n\n%s\n", title, intro)
	return p
}

func (p *page) heading(text string) { fmt.Fprintf(p, "\n## %s\n", text) }

func (p *page) paragraph(text string) {
	if text != "" {
		fmt.Fprintf(p, "\n%s\n", text)
	}
}

func (p *page) code(language, text string) {
	fmt.Fprintf(p, "\n```%s\n%s\n```\n", language, strings.Trim(text, "\n"))
}

func (p *page) table(head []string, rows [][]string) {
	p.WriteString("\n")
	p.row(head)
	p.WriteString(strings.Repeat("|---", len(head)) + "|\n")
	for _, r := range rows {
		p.row(r)
	}
}

func (p *page) row(cells []string) {
	for _, c := range cells {
		p.WriteString("| " + escapeCell(c) + " ")
	}
	p.WriteString("|\n")
}

// escapeCell escapes text for a table cell, and prevents placeholders such as <path> from being
// parsed as HTML.
func escapeCell(text string) string {
	out := strings.NewReplacer("|", `\|`, "\n", " ").Replace(text)
	parts := strings.Split(out, "`")
	for i := 0; i < len(parts); i += 2 { // skip code spans, which are not parsed as HTML
		parts[i] = strings.ReplaceAll(parts[i], "<", "&lt;")
	}
	return strings.Join(parts, "`")
}

func code(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}
