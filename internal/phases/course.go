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

// Course selects the plans that apply to a cluster. The zero value is a migration without an
// upgrade.
type Course struct {
	Journey []string // upgrade plans that the cluster still needs or may need
	Due     bool     // a plan after the migration is known to have work to do
	// Adoption, if set, precedes all other plans.
	Adoption *Adoption
}

// CourseOf computes the Course once for all decisions on a snapshot.
func CourseOf(m config.Migration, s record.State, snap facts.Snapshot) Course {
	var out Course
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

// Plans returns the applicable plans in catalog order.
func (c Course) Plans() []catalog.Plan {
	plans := slices.DeleteFunc(catalog.All(), func(p catalog.Plan) bool { return p.Journey && !slices.Contains(c.Journey, p.Name) })
	if c.Adoption != nil {
		return slices.Insert(plans, 0, c.Adoption.Plan)
	}
	return plans
}

// First returns the next upgrade plan in a phase.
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

// Sets returns the entry gates of the adoption or the next upgrade plan, or nil if it cannot be offered now.
func (c Course) Sets(s record.State, needGood int) []gates.Set {
	p, ok := c.First(s.Phase)
	if c.Adoption != nil {
		p = c.Adoption.Plan
	} else if !ok || s.Run != nil || s.Phase == cluster.Finalize && !s.Onward {
		return nil
	}
	return []gates.Set{{Key: EnterKey(p.Name), Blocks: "the plan " + p.Name, Gates: p.Enter, Need: needGood}}
}

// NeedsApproval reports whether an operator must approve the plan.
func NeedsApproval(m config.Migration, p plan.Plan) bool {
	entry, _ := catalog.Named(p.Called())
	corrects := p.Adopts() && slices.ContainsFunc(p.Steps, plan.Step.Restarts)
	return entry.Confirm || corrects || m.NeedsApproval(p.Phase)
}

// StartsUnattended reports that the offered plan needs no approval now. After a revert, an
// abandoned plan or a canceled start time, starting would override an operator's decision.
func StartsUnattended(m config.Migration, s record.State, p plan.Plan) bool {
	return !NeedsApproval(m, p) && !s.Reversed && !s.FleetWithdrawn && s.Canceled == nil
}
