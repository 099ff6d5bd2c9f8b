package record

import (
	"testing"
	"time"

	"migrator/internal/phases/plan"
)

func TestSuspendedPause_StaysIndividualThroughAFleetPause(t *testing.T) {
	s := New()
	s.Paused, s.PausedBy = true, "alice"
	s.suspend(Approved{Plan: plan.Plan{Member: &plan.Member{Node: 1}}})
	s.Paused, s.PausedBy, s.FleetPause = true, "bob", true
	if s.resume(time.Time{}); !s.Paused || s.FleetPause || s.PausedBy != "alice" {
		t.Errorf("paused: %t, by %s, with the fleet: %t", s.Paused, s.PausedBy, s.FleetPause)
	}
}
