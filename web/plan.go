package web

import (
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/catalog"
)

// PlanPage is the plan that is offered or runs, and the word to start it below it.
type PlanPage struct {
	Still
	Plan     *PlanView // nil: there is none
	Commands Commands
}

// PlanView is a plan in words.
type PlanView struct {
	status.Plan
	Work  string // what its name means
	Cost  Cost
	Steps []Step
}

// NewPlanPage shows the present plan.
func NewPlanPage(s status.Status, notice *Notice, now time.Time) PlanPage {
	return PlanPage{Still: still(s, "/plan", notice, now), Plan: planView(s.Plan, s.Nodes), Commands: commands(s)}
}

func planView(p *status.Plan, nodes []status.Node) *PlanView {
	if p == nil {
		return nil
	}
	out := &PlanView{Plan: *p, Work: catalog.Title(p.Name), Cost: cost(*p, nodes)}
	for _, st := range p.Steps {
		out.Steps = append(out.Steps, step(st))
	}
	return out
}
