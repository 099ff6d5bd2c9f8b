package status

import (
	"slices"
	"testing"
)

func TestWithoutCanary_KeepsItIfNothingElseIsAffected(t *testing.T) {
	canary, orders := subject{"canary", 0}, subject{"orders", 0}
	for _, c := range []struct{ affected, want []subject }{
		{[]subject{canary, orders}, []subject{orders}},
		{[]subject{canary}, []subject{canary}},
	} {
		if got := withoutCanary(c.affected, "canary"); !slices.Equal(got, c.want) {
			t.Errorf("%v: got %v, want %v", c.affected, got, c.want)
		}
	}
}
