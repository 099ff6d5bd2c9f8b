package status_test

import (
	"slices"
	"strings"
	"testing"

	"migrator/docs"
	"migrator/internal/engine/status"
	"migrator/internal/phases/gates"
	"migrator/web"
)

func TestManual_HasEveryLinkedSection(t *testing.T) {
	links := slices.Clone(status.Sections)
	for _, g := range gates.All() {
		links = append(links, "reference/gates.md#"+g.Name)
	}
	pages := map[string]web.ManualPage{}
	for _, link := range links {
		name, anchor, _ := strings.Cut(link, "#")
		if _, rendered := pages[name]; !rendered {
			markdown, err := docs.Files.ReadFile(name)
			if err == nil {
				pages[name], err = web.NewManualPage(name, markdown)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if anchor != "" && !strings.Contains(string(pages[name].Body), ` id="`+anchor+`"`) {
			t.Errorf("%s does not exist", link)
		}
	}
}
