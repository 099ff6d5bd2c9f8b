package orchestrate

import (
	"migrator/internal/phases"
	"migrator/internal/phases/planner"
)

// buildRestoration makes the plan that undoes the open step's changes.
func (e *evaluator) buildRestoration() (planner.Built, error) {
	in := e.Situation
	in.Inventory = e.rec.inv
	return phases.BuildRestoration(e.rec.live, e.rec.state, in, e.deps.Blobs.Get)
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

func (c *commander) restore(r request) error {
	built, err := c.eval.buildRestoration()
	return c.startNodePlan(r, built, err)
}
