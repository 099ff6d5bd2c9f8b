package findings

import "testing"

// `migrator findings CODE` has to answer for each.
func TestEveryFindingHasARemedyAndEveryRemedyAFinding(t *testing.T) {
	left := remedies()
	for _, r := range All() {
		if left[r.Code] == "" {
			t.Errorf("%s has none: %s", r.Code, r.Title)
		}
		delete(left, r.Code)
	}
	for code, text := range left {
		t.Errorf("%s is no finding: %s", code, text)
	}
}
