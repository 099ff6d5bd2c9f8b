package noderead

import "testing"

// The manual must explain what the program knows as bad news, and each line must be one
// that Kafka prints, as far as the program can tell.
func TestEachBadLineIsExplained(t *testing.T) {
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
