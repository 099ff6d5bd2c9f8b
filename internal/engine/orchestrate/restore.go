package orchestrate

import (
	"migrator/internal/phases"
	"migrator/internal/phases/planner"
)

// buildRestoration makes the plan that undoes the open step's changes.
func (e *evaluator) buildRestoration() (planner.Built, error) {
	s, in := e.rec.state, e.Situation
	in.Inventory = e.rec.inv
	ids, err := phases.ToRestore(s, in)
	if err != nil {
		return planner.Built{}, err
	}
	return planner.BuildRestore(planner.Inputs{Migration: e.rec.live, Snapshot: e.Snapshot, ClusterID: s.ClusterID, Took: took(s)}, s, ids, e.deps.Blobs.Get)
}

// judgeRestoration skips a step that is making progress, because building the plan parses files.
func (e *evaluator) judgeRestoration() {
	e.Restoration = phases.Restoration{Allowed: e.cfg.Roll.Restores()}
	if !phases.StepIsFailing(e.rec.state, e.Judgement) {
		return
	}
	built, err := e.buildRestoration()
	if err != nil {
		e.Restoration.WhyNot = err.Error()
		return
	}
	e.Restoration.Plan = &built.Plan
}

func (c *commander) restorePlan(r request) (planner.Built, error) {
	if r.Node != nil {
		return planner.Built{}, refuse("usage", 2, "a restoration applies to the nodes of the current step: do not specify a node")
	}
	return c.eval.buildRestoration()
}
