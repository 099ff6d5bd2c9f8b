package preflight

import "testing"

func TestRegistry_EveryCodeHasARemedy(t *testing.T) {
	for _, r := range Registry() {
		if r.Remedy == "" {
			t.Errorf("%s has no remedy: %s", r.Code, r.Title)
		}
	}
}
