package noderead

import "testing"

// The manual must explain every kind of message that indicates a problem, and the parser must
// recognize each example.
func TestLines_ExplainEveryProblemKind(t *testing.T) {
	explained := map[Kind]bool{}
	for _, l := range Lines() {
		explained[l.Kind] = true
		if e, ok := Parse([]byte(stamp + l.Text + " (x.Y)")); !ok || e.Kind != l.Kind {
			t.Errorf("%q was parsed as %q (%v), want %q", l.Text, e.Kind, ok, l.Kind)
		}
		if l.Means == "" || l.Do == "" {
			t.Errorf("%q is missing an explanation or a remedy", l.Text)
		}
	}
	for _, r := range rules {
		if r.severity != Normal && !explained[r.kind] {
			t.Errorf("no explanation for %s", r.kind)
		}
	}
}
