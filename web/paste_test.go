package web

import (
	"html"
	"strings"
	"testing"

	"migrator/test/pastetest"
)

func TestManualAction_IsSafeToPaste(t *testing.T) {
	pastetest.Check(t, "start-kafka", func(v string) string {
		s := rolling()
		s.Manual[len(s.Manual)-1].Argv = []string{"start-kafka", v}
		return html.UnescapeString(strings.ReplaceAll(draw(t, NewView(&s, Recent{}, nil, now)), "</code>", "`"))
	})
}
