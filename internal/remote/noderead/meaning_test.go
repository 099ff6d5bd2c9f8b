package noderead

import "testing"

// The manual must explain every kind of message that indicates a problem, and the parser must
// recognize each example.
func TestLines_ExplainEveryProblemKind(t *testing.T) {
	explained := map[Kind]bool{}
	for _, l := range Lines() {
		explained[l.Kind] = true
		if e, ok := Parse([]byte(stamp + l.Text + " (x.Y)")); !ok || e.Kind != l.Kind {
			t.Errorf("%q is taken for %q (%v), not for %q", l.Text, e.Kind, ok, l.Kind)
		}
		if l.Means == "" || l.Do == "" {
			t.Errorf("%q says nothing", l.Text)
		}
	}
	for _, r := range rules {
		if r.severity != Normal && !explained[r.kind] {
			t.Errorf("nothing explains %s", r.kind)
		}
	}
}
