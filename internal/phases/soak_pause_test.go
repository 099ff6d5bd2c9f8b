package phases

import (
	"testing"
	"time"

	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// A gate that does not pass for only a moment is not reported as a pause.
func TestSoakClock_ReportsOnlySustainedPauses(t *testing.T) {
	k := beginSoak(t)
	for _, tt := range []struct {
		name    string
		after   time.Duration
		results gates.Judgement
		paused  bool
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
		k.seen(tt.after, tt.results)
		if paused, known := k.clock.Stands(k.b.s, k.now); paused != tt.paused || !known {
			t.Errorf("%s: stands %v, known %v", tt.name, paused, known)
		}
	}
	if _, known := k.clock.Stands(record.New(), k.now); known {
		t.Error("known although no soak is under way")
	}
}
