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
		{"soak is running", 0, good(), false},
		{"soak is still running", poll, good(), false},
		{"a gate fails", poll, bad(gates.Ensemble, gates.Fail), false},
		{"the gate still fails", 2 * poll, bad(gates.Ensemble, gates.Fail), true},
		{"the gate passes again", poll, good(), false},
		{"soak resumes", poll, good(), false},
		{"soak is reset", poll, bad(gates.Parity, gates.Fail), true},
		{"soak restarts", poll, good(), false},
	} {
		k.seen(tt.after, tt.results)
		if paused, known := k.clock.Stands(k.b.s, k.now); paused != tt.paused || !known {
			t.Errorf("%s: paused %v, known %v", tt.name, paused, known)
		}
	}
	if _, known := k.clock.Stands(record.New(), k.now); known {
		t.Error("the pause state is known although no soak is running")
	}
}
