package web

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
)

// PlanPage shows a plan with its summary, and the form that approves it. It serves the
// migration's plans, reverts and node plans.
type PlanPage struct {
	Still
	Plan *PlanView // nil if there is none
	Form *Approval // nil if the plan cannot be approved now
	// PlanWord and PlanState label the plan, even while the severity is critical.
	PlanWord, PlanState string
	Missing, Why        string // the headline without a plan, and why there is no form
	FirstApproval       string
	Revert              *RevertChoice // only for a revert
}

// Approval is the form below a plan's summary.
type Approval struct {
	Verb, Button, Command string
	Basis                 string
	Fields                map[string]string
	// Confirm requires the migration's name. Later offers a start time.
	Confirm, Later bool
}

// PlanView is a plan formatted for display.
type PlanView struct {
	status.Plan
	Changes []Change
	Rows    []StepRow
}

// StepRow is one step, or a rolling restart.
type StepRow struct {
	status.StepGroup
	Number, Done  int
	State, Undo   string
	Before, After []string // gates
	Failures      []string
	Commands      []HostCommand
}

// NewPlanPage shows the offered or running plan.
func NewPlanPage(s status.Status, path string, notice *Notice, now time.Time) PlanPage {
	out := newPlanPage(s, path, s.Plan, notice, now)
	out.PlanWord, out.PlanState, out.FirstApproval = s.State(), status.WaitName(s.State()), firstApproval(s, false)
	out.Missing = "No plan is ready for approval."
	c := s.Command(commands.Approve, "")
	if !c.Possible {
		out.Why = c.WhyNot
		return out
	}
	form := Approval{Verb: "advance", Button: "Approve and start", Confirm: s.Plan.Final(), Later: true, Basis: c.Basis}
	form.Command = cmdline.For(s.Name, "migrator advance --digest %v", shortDigest(s.Plan)).String()
	switch {
	case s.Approvals != nil && !s.Approvals.Pending():
		form.Button, form.Later = "Give the first approval", false
	case s.Plan.Hold != nil:
		form.Button = "Approve and schedule"
	}
	out.ask(form)
	return out
}

func newPlanPage(s status.Status, path string, p *status.Plan, notice *Notice, now time.Time) PlanPage {
	out := PlanPage{Still: newSubpage(s, path, notice, now), PlanWord: status.StateNeedsApproval, PlanState: status.WaitName(status.StateNeedsApproval)}
	if p != nil {
		out.Plan = &PlanView{*p, Changes(*p), stepRows(*p, s.Nodes)}
	}
	return out
}

func (p *PlanPage) ask(form Approval) { p.Form, p.Digest = &form, p.Plan.Digest }

// ForApproval is nil unless the page asks to approve its plan.
func (p PlanPage) ForApproval() *PlanView {
	if p.Form == nil {
		return nil
	}
	return p.Plan
}

func firstApproval(s status.Status, ofRevert bool) string {
	if !s.Approvals.Pending() || s.Approvals.Revert != ofRevert {
		return ""
	}
	return s.Approvals.Text() + "."
}

func stepRows(p status.Plan, nodes []status.Node) (out []StepRow) {
	for i, g := range p.StepGroups() {
		first := g.Steps[0]
		row := StepRow{StepGroup: g, Number: i + 1, Undo: first.Undo, Before: first.Before, After: first.Done, Commands: hostCommands(g.Steps, nodes)}
		var states []string
		for _, step := range g.Steps {
			if states = append(states, step.State); step.State == "done" {
				row.Done++
			}
			for _, a := range step.Actions {
				if a.Error != "" {
					row.Failures = append(row.Failures, a.ID+": "+a.Error)
				}
			}
		}
		row.State = groupState(states)
		out = append(out, row)
	}
	return out
}

func groupState(states []string) string {
	switch slices.Sort(states); {
	case slices.Contains(states, "failed"):
		return "failed"
	case len(slices.Compact(states)) > 1:
		return "running"
	default:
		return states[0]
	}
}

// shortDigest keeps a command on one line.
func shortDigest(p *status.Plan) string { return fmt.Sprintf("%.16s", p.Digest) }
