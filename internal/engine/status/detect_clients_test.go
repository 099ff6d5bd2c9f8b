package status

import "testing"

func TestCountAffected_SeparatesTheCanary(t *testing.T) {
	for want, subjects := range map[string][]subject{
		"1 partition is":                      {{"orders", 0}},
		"2 partitions are":                    {{"canary", 0}, {"canary", 1}},
		"1 partition and 2 of the canary are": {{"canary", 0}, {"orders", 0}, {"canary", 1}},
	} {
		if got := countAffected(subjects, "canary"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
