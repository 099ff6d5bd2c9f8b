package architecture

import (
	"slices"
	"testing"
)

// The exception for GO-2026-6875 in test/vuln depends on this.
func TestEcho_UsesOnlyReviewedMiddleware(t *testing.T) {
	var used []string
	for _, f := range sources(t) {
		for _, id := range f.uses("github.com/labstack/echo/v4/middleware") {
			used = append(used, id.Name)
		}
	}
	slices.Sort(used)
	used = slices.Compact(used)
	if want := []string{"GzipConfig", "GzipWithConfig"}; !slices.Equal(used, want) {
		t.Errorf("Echo middleware in use: %v, want %v; review the exceptions in test/vuln before you change this list", used, want)
	}
}
