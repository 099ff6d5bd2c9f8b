package architecture

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"migrator/internal/base/lists"
)

func matchesIn(t *testing.T, file, pattern string) (found []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", file))
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
		found = append(found, m[1])
	}
	if len(found) == 0 {
		t.Fatalf("%s has no match for %s: %v", file, pattern, err)
	}
	return found
}

func TestModulesDecision_MatchesGoMod(t *testing.T) {
	direct := matchesIn(t, "go.mod", `(?m)^(?:\t|require )(\S+) v\S+$`)
	listed := matchesIn(t, "docs/decisions/0001-modules.md", "`([a-z.]+\\.[a-z]+/[^` ]+)`")
	if missing, stale := lists.Without(direct, listed), lists.Without(listed, direct); len(missing)+len(stale) > 0 {
		t.Errorf("decision 0001 omits %v, and lists %v, which go.mod does not require", missing, stale)
	}
}

func TestChangelog_BeginsWithTheCurrentVersion(t *testing.T) {
	version := matchesIn(t, "internal/base/buildinfo/RELEASE", `(\S+)`)[0]
	if newest := matchesIn(t, "CHANGELOG.md", `(?m)^## (\d\S+)`)[0]; newest != version {
		t.Errorf("the changelog begins with %s, but the version is %s", newest, version)
	}
}
