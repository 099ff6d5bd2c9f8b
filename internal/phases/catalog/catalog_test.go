package catalog

import (
	"slices"
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

func TestPhases_EachHasAnEntryAndAPlan(t *testing.T) {
	var got []cluster.Phase
	var irreversible []cluster.Phase
	for _, entry := range Phases() {
		got = append(got, entry.Phase)
		if entry.Where == "" || entry.Rest == "" || len(entry.Done) == 0 {
			t.Errorf("phase %s is missing Where, Rest or Done", entry.Phase)
		}
		if p, ok := To(entry.Phase); !ok || p.To != entry.Phase || p.OnDemand {
			t.Errorf("no plan targets phase %s", entry.Phase)
		}
		none, final := strings.HasPrefix(entry.WayBack, "none"), strings.Contains(entry.WayBack, "point of no return")
		if none && final {
			irreversible = append(irreversible, entry.Phase)
		} else if entry.WayBack == "" || none || final {
			t.Errorf("phase %s has no revert before the point of no return", entry.Phase)
		}
	}
	if !slices.Equal(got, cluster.Phases()) {
		t.Errorf("phases %v, want %v", got, cluster.Phases())
	}
	if !slices.Equal(irreversible, []cluster.Phase{cluster.Finalize}) {
		t.Errorf("points of no return %v, want only finalize", irreversible)
	}
}

func TestPlans_EachDescribesItsRevert(t *testing.T) {
	for _, p := range All() {
		if p.Name == "" || p.Work == "" || len(p.Steps) == 0 {
			t.Errorf("plan %q is missing a name, a description or steps", p.Name)
		}
		if !p.OnDemand && len(p.Enter) == 0 {
			t.Errorf("plan %s is offered without a gate", p.Name)
		}
		back, ok := Named(p.Back)
		switch {
		case p.Back != "" && (!ok || !back.OnDemand || back.To.Index() > p.From.Index()):
			t.Errorf("plan %s is reverted by %q, which does not return to %s", p.Name, p.Back, p.From)
		case p.Back == "" && !p.OnDemand && !p.Confirm:
			t.Errorf("plan %s is irreversible but does not require confirmation", p.Name)
		}
		for _, s := range p.Steps {
			if s.ID == "" || s.Undo == "" {
				t.Errorf("plan %s: step %q is missing an ID or an undo description", p.Name, s.ID)
			}
		}
	}
}

// Stalled clients block forward restarts but never a revert, because the revert may fix them.
func TestPlans_ClientsServedGatesOnlyForwardRestarts(t *testing.T) {
	for _, p := range All() {
		for _, s := range p.Steps {
			if s.Kind == plan.Roll && slices.Contains(s.Before, gates.ClientsServed) == p.Reverts() {
				t.Errorf("plan %s, step %s: want gated by ClientsServed = %t", p.Name, s.ID, !p.Reverts())
			}
		}
	}
}
