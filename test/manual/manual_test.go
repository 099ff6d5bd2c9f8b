// Package manual tests the documentation: links resolve, and examples are accepted.
package manual

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"migrator/test/docgen"
)

const root = "../.."

func pages(t *testing.T) []docgen.Page {
	t.Helper()
	all, err := docgen.Read(root)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestLinks_Resolve(t *testing.T) {
	all := pages(t)
	for _, p := range all {
		for _, l := range p.Links {
			if strings.Contains(l.Text, "://") || strings.HasPrefix(l.Text, "mailto:") {
				continue // external links are not checked
			}
			file, anchor, _ := strings.Cut(l.Text, "#")
			to := p.Path
			if file != "" {
				to = path.Join(path.Dir(p.Path), file)
			}
			if _, err := os.Stat(filepath.Join(root, to)); err != nil {
				t.Errorf("%s links to %s, which does not exist", p.At(l.Line), to)
				continue
			}
			i := slices.IndexFunc(all, func(other docgen.Page) bool { return other.Path == to })
			if anchor != "" && (i < 0 || !all[i].Anchors[anchor]) {
				t.Errorf("%s links to %s, which has no heading #%s", p.At(l.Line), to, anchor)
			}
		}
	}
}

func TestReferencedPages_Exist(t *testing.T) {
	named := map[string]string{}
	page := regexp.MustCompile(`docs/[a-z/-]+\.md`)
	for _, top := range []string{"cmd", "internal", "web", "deploy", "docs/examples", "docs/ci", "migrations.yaml"} {
		err := fs.WalkDir(os.DirFS(root), top, func(file string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || strings.Contains(file, "testdata") {
				return err
			}
			text, err := os.ReadFile(filepath.Join(root, file))
			for _, found := range page.FindAll(text, -1) {
				named[string(found)] = file
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for path, by := range named {
		if _, err := os.Stat(filepath.Join(root, path)); err != nil {
			t.Errorf("%s refers to %s, which does not exist", by, path)
		}
	}
}

// An operator searches for the usual term, and reads headings first.
func TestHeadings_ContainCommonSearchTerms(t *testing.T) {
	for term, path := range map[string]string{
		"rollback": "docs/revert.md", "under-replicated": "docs/troubleshooting.md", "kerberos": "docs/secured.md", "reverse proxy": "docs/authentication.md",
		"replace a failed controller": "docs/quorum.md", "downtime": "docs/performance.md", "troubleshooting": "docs/troubleshooting.md", "permissions": "docs/prepare.md",
	} {
		text, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(`(?im)^#+ .*` + term).Match(text) {
			t.Errorf("no heading of %s has the term %q", path, term)
		}
	}
}
