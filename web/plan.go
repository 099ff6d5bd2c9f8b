package web

import (
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/catalog"
)

// PlanPage shows the pending or running plan, with the approval form at the top.
type PlanPage struct {
	Still
	Plan                *PlanView // nil if there is no plan
	Commands            Commands
	Passing, Asked      int
	Alarming            bool // the status must be read before an approval
	FirstApproval       string
	PlanWord, PlanState string // the state, even while the severity is critical
}

// PlanView is a plan formatted for display.
type PlanView struct {
	status.Plan
	Heading  string
	Cost     Cost
	Warnings []string
	Changes  []Change
	Rows     []StepRow
}

// NewPlanPage shows the current plan.
func NewPlanPage(s status.Status, notice *Notice, now time.Time) PlanPage {
	out := PlanPage{Still: newSubpage(s, "/plan", notice, now), Plan: planView(s.Plan, s.Nodes), Commands: commands(s), FirstApproval: firstApproval(s, false)}
	out.PlanWord, out.PlanState = s.State(), status.WaitName(s.State())
	out.Passing, out.Asked = countGates(s)
	out.Alarming = out.Stale || len(s.Problems) > 0
	if out.Commands.CanAdvance {
		out.Digest = s.Plan.Digest
	}
	return out
}

func firstApproval(s status.Status, ofRevert bool) string {
	if !s.Approvals.Pending() || s.Approvals.Revert != ofRevert {
		return ""
	}
	return s.Approvals.Text() + "."
}

func planView(p *status.Plan, nodes []status.Node) *PlanView {
	if p == nil {
		return nil
	}
	out := &PlanView{Plan: *p, Heading: "Plan " + catalog.Title(p.Name), Cost: planCost(*p, nodes), Changes: changes(*p, nodes), Rows: stepRows(*p, nodes)}
	if summary := catalog.Summary(p.Name); summary != "" {
		out.Heading += ": " + summary
	}
	for _, st := range p.Steps {
		out.Warnings = append(out.Warnings, st.Warnings...)
	}
	return out
}

// ForApproval is nil unless the page asks to approve its plan.
func (p PlanPage) ForApproval() *PlanView {
	if p.Digest == "" {
		return nil
	}
	return p.Plan
}
