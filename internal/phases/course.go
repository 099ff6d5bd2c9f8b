package phases

import (
	"slices"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/journey"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/plans"
	"migrator/internal/phases/record"
)

// Course is which plans count for a cluster. The zero Course is a migration alone.
type Course struct {
	Journey []string // the plans of a journey that it still needs, or may need
	Due     bool     // one after the migration surely has work to do
}

// CourseOf asks once what every decision on a snapshot needs.
func CourseOf(m config.Migration, s record.State, snap facts.Snapshot) Course {
	var out Course
	if !m.Journey() {
		return out
	}
	c := journey.Cluster{Migration: m, State: s, Snapshot: snap}
	for _, p := range plans.All() {
		if !p.Journey {
			continue
		}
		if need := c.Needs(p); need != journey.None {
			out.Journey = append(out.Journey, p.Name)
			out.Due = out.Due || need == journey.Due && p.To == cluster.Finalize
		}
	}
	return out
}

// Plans are its rows, in the order of the list of plans.
func (c Course) Plans() []plans.Plan {
	return slices.DeleteFunc(plans.All(), func(p plans.Plan) bool { return p.Journey && !slices.Contains(c.Journey, p.Name) })
}

// First is the next plan of a journey in a phase.
func (c Course) First(at cluster.Phase) (plans.Plan, bool) {
	for _, p := range c.Plans() {
		if p.Journey && p.To == at {
			return p, true
		}
	}
	return plans.Plan{}, false
}

func (c Course) goesOn() bool {
	_, ok := c.First(cluster.Finalize)
	return ok
}

// Sets are the gates before that plan, while it could be offered.
func (c Course) Sets(s record.State, needGood int) []gates.Set {
	p, ok := c.First(s.Phase)
	if !ok || s.Run != nil || s.Adopt || s.Phase == cluster.Finalize && !s.Onward {
		return nil
	}
	return []gates.Set{{Key: EnterKey(p.Name), Blocks: "the plan " + p.Name, Gates: p.Enter, Need: needGood}}
}

// Asks says whether a plan waits for a person.
func Asks(m config.Migration, p plan.Plan) bool {
	row, _ := plans.Named(p.Called())
	return row.Confirm || m.NeedsApproval(p.Phase)
}
