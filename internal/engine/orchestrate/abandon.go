package orchestrate

import (
	"strings"

	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// abandon ends the running plan at a step that has changed nothing. What is left of it is
// offered again, unless the request skips it.
func (c *commander) abandon(r request) error {
	if err := c.requireApprover(r, true); err != nil {
		return err
	}
	if why := phases.WhyNotAbandon(c.rec.state, c.eval.Snapshot); why != "" {
		return refuse("not-abandonable", 3, "the plan cannot be abandoned: %s", why)
	}
	p := c.rec.state.Run.Plan
	cleanup, err := planner.Cleanup(c.rec.state, c.rec.live)
	if err != nil {
		return err
	}
	ref := record.PlanRef{Of: p.Of, Phase: p.Phase, Digest: p.Digest, Why: strings.TrimSuffix("abandoned by an operator: "+r.Reason, ": "), Abandoned: true}
	if !c.run.endPlan(record.KindPlanVoid, r.Actor, record.Body{From: r.From, Plan: &ref}) {
		return refuse("journal", 3, "blocked: journal: %v", c.rec.broken)
	}
	if r.Verb == Advance {
		if err := c.note(r, record.KindSkipped, record.Body{Plan: &record.PlanRef{Of: p.Called(), Phase: p.Phase}}); err != nil {
			return err
		}
	}
	if len(cleanup.Steps) > 0 && !c.run.approve(&planner.Built{Plan: cleanup}, r.Command) {
		return refuse("journal", 3, "blocked: journal: %v", c.rec.broken)
	}
	return nil
}

// skipsRunning reports whether a request skips the optional plan that is running.
func (c *commander) skipsRunning(r request) bool {
	row, _ := catalog.Named(r.Skip)
	run := c.rec.state.Run
	return r.Verb == Advance && row.Optional && run != nil && run.Plan.Called() == row.Name && !run.Plan.CleansUp()
}
