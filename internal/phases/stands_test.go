package phases

import (
	"testing"
	"time"

	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// A gate that is unknown for a moment is no pause that anybody is told of.
func TestAPauseIsToldOnceItLasts(t *testing.T) {
	k := beginSoak(t)
	for _, look := range []struct {
		what   string
		after  time.Duration
		judged gates.Judgement
		stands bool
	}{
		{"it counts", 0, good(), false},
		{"it still counts", poll, good(), false},
		{"a gate fails", poll, bad(gates.Ensemble, gates.Fail), false},
		{"it still fails", 2 * poll, bad(gates.Ensemble, gates.Fail), true},
		{"it passes again", poll, good(), false},
		{"it counts again", poll, good(), false},
		{"all that was counted is void", poll, bad(gates.Parity, gates.Fail), true},
		{"it begins anew", poll, good(), false},
	} {
		k.seen(look.after, look.judged)
		if stands, known := k.clock.Stands(k.b.s, k.now); stands != look.stands || !known {
			t.Errorf("%s: stands %v, known %v", look.what, stands, known)
		}
	}
	if _, known := k.clock.Stands(record.New(), k.now); known {
		t.Error("known although no soak is under way")
	}
}
