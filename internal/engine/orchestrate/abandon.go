package orchestrate

import (
	"strings"

	"migrator/internal/phases/catalog"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// abandon ends the running plan at a step that has changed nothing. What is left of it is
// offered again, unless the request skips it.
func (c *commander) abandon(r request) error {
	return c.run.cancelPlan(r.Command, strings.TrimSuffix("abandoned by an operator: "+r.Reason, ": "))
}

// cancelPlan voids the running plan, and starts the cleanup of what it has prepared.
func (x *runner) cancelPlan(by Command, why string) error {
	p := x.rec.state.Run.Plan
	cleanup, err := planner.Cleanup(x.rec.state, x.rec.live)
	if err != nil {
		return err
	}
	ref := record.PlanRef{Of: p.Of, Phase: p.Phase, Digest: p.Digest, Why: why, Abandoned: true}
	if len(cleanup.Steps) > 0 {
		ref.Cleanup = &cleanup
	}
	written := x.endPlan(record.KindPlanVoid, by.Actor, record.Body{From: by.From, Plan: &ref})
	if written && by.Verb == Advance {
		written = x.rec.append(record.KindSkipped, by.Actor, record.Body{From: by.From, Plan: &record.PlanRef{Of: p.Called(), Phase: p.Phase}})
	}
	if !written || !x.startCleanup(by) {
		return refuse("journal", 3, "blocked: journal: %v", x.rec.broken)
	}
	return nil
}

func (x *runner) startCleanup(by Command) bool {
	cleanup := x.rec.state.Cleanup
	return cleanup == nil || x.approve(&planner.Built{Plan: *cleanup}, by)
}

// finishCancellation writes the remaining entries of a cancellation, also after a crash between them.
func (x *runner) finishCancellation() {
	if !x.eval.seen || x.eval.lock.Denied() || x.rec.broken != nil {
		return
	}
	by := Command{Actor: service}
	if s := x.rec.state; s.Canceled == nil || !s.Uncommitted() {
		x.startCleanup(by)
	} else if err := x.cancelPlan(by, s.Canceled.Why); err != nil {
		x.rec.fail(err)
	}
}

// skip ends an optional plan if it is running, and records that it is not offered again.
func (c *commander) skip(r request) error {
	if c.rec.state.Run != nil {
		return c.abandon(r)
	}
	row, _ := catalog.Named(r.Skip)
	return c.note(r, record.KindSkipped, record.Body{Plan: &record.PlanRef{Of: row.Name, Phase: row.To}})
}

// requestRetire continues a finished migration with that optional plan.
func (c *commander) requestRetire(r request) error {
	return c.note(r, record.KindOnward, record.Body{Plan: &record.PlanRef{Of: catalog.Retire, Phase: c.rec.state.Phase}})
}
