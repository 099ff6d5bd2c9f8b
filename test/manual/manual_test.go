// Package manual tests the documentation: links resolve, and examples are accepted.
package manual

import (
	"os"
	"path"
	"path/filepath"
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

func TestEveryLinkLeadsSomewhere(t *testing.T) {
	all := pages(t)
	for _, p := range all {
		for _, l := range p.Links {
			if strings.Contains(l.Text, "://") || strings.HasPrefix(l.Text, "mailto:") {
				continue // other people's places are not asked
			}
			file, anchor, _ := strings.Cut(l.Text, "#")
			to := p.Path
			if file != "" {
				to = path.Join(path.Dir(p.Path), file)
			}
			if _, err := os.Stat(filepath.Join(root, to)); err != nil {
				t.Errorf("%s leads to %s, which does not exist", p.At(l.Line), to)
				continue
			}
			i := slices.IndexFunc(all, func(other docgen.Page) bool { return other.Path == to })
			if anchor != "" && (i < 0 || !all[i].Anchors[anchor]) {
				t.Errorf("%s leads to %s, which has no heading #%s", p.At(l.Line), to, anchor)
			}
		}
	}
}
