package phases

import (
	"slices"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/upgrade"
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
	c := upgrade.Cluster{Migration: m, State: s, Snapshot: snap}
	for _, p := range catalog.All() {
		if !p.Journey {
			continue
		}
		if need := c.Needs(p); need != upgrade.None {
			out.Journey = append(out.Journey, p.Name)
			out.Due = out.Due || need == upgrade.Due && p.To == cluster.Finalize
		}
	}
	return out
}

// Plans are its rows, in the order of the list of plans.
func (c Course) Plans() []catalog.Plan {
	return slices.DeleteFunc(catalog.All(), func(p catalog.Plan) bool { return p.Journey && !slices.Contains(c.Journey, p.Name) })
}

// First is the next plan of a journey in a phase.
func (c Course) First(at cluster.Phase) (catalog.Plan, bool) {
	for _, p := range c.Plans() {
		if p.Journey && p.To == at {
			return p, true
		}
	}
	return catalog.Plan{}, false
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

// NeedsApproval says whether a plan waits for a person.
func NeedsApproval(m config.Migration, p plan.Plan) bool {
	row, _ := catalog.Named(p.Called())
	return row.Confirm || m.NeedsApproval(p.Phase)
}

// StartsUnattended reports that the offered plan needs no approval now. After a revert, an
// abandoned plan or a canceled start time, starting would override an operator's decision.
func StartsUnattended(m config.Migration, s record.State, p plan.Plan) bool {
	return !NeedsApproval(m, p) && !s.Reversed && s.Canceled == nil
}
