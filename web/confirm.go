package web

import (
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
)

// ConfirmPage asks for a word that weighs more than a click: to leave ZooKeeper, or to
// stop a controller on purpose. What soak and drills have shown stands above the field.
type ConfirmPage struct {
	Still
	Soak       string
	Drills     []Drill
	Verdict    string    // of the drills
	Plan       *PlanView // leave: the plan to approve; nil: it is not offered now
	Ready      bool
	FirstOfTwo bool   // this approval starts nothing
	Work       string // leave: the title of a journey's plan that is asked for in its place
	Now        string // leave: what is so now, in a line
	Commands   Commands
}

// NewFinalizePage is the last question of a migration.
func NewFinalizePage(s status.Status, notice *Notice, now time.Time) ConfirmPage {
	out := proven(s, "/leave", notice, now)
	out.Title = s.Name + ": " + catalog.Title(string(cluster.Finalize))
	out.Ready = out.Commands.Ask
	switch {
	case out.Ready && s.Plan.Goal() != string(cluster.Finalize):
		out.Work = catalog.Summary(s.Plan.Name)
		out.Title, out.Plan, out.Now = s.Name+": "+out.Work, planView(s.Plan, s.Nodes), s.Story.Headline+" Note: "+s.Story.Why+"."
	case out.Ready:
		out.Plan, out.Now = planView(s.Plan, s.Nodes), "After this plan, the cluster cannot be reverted to ZooKeeper."
	case s.RunStatus == status.Finished || slices.Contains(s.Journey, status.Leg{Plan: string(cluster.Finalize), State: "done"}):
		out.Now = "This plan is complete."
	case s.Plan != nil && s.Plan.Running && s.Plan.Phase == cluster.Finalize:
		out.Now = "This plan is running."
	default:
		out.Now = "This plan is not ready for approval yet."
	}
	if out.Plan != nil {
		out.Digest, out.FirstOfTwo = out.Plan.Digest, s.Approvals != nil && !s.Approvals.Pending()
	}
	return out
}

// NewDrillPage asks before a controller is stopped on purpose.
func NewDrillPage(s status.Status, notice *Notice, now time.Time) ConfirmPage {
	out := proven(s, "/drill", notice, now)
	out.Title, out.Ready = s.Name+": Drill", out.Commands.CanDrill
	return out
}

func proven(s status.Status, path string, notice *Notice, now time.Time) ConfirmPage {
	out := ConfirmPage{Still: still(s, path, notice, now), Soak: soak(s.Soak), Commands: commands(s)}
	if s.Drill == nil {
		return out
	}
	out.Verdict = s.Drill.Verdict
	for _, d := range s.Drill.Runs {
		out.Drills = append(out.Drills, drill(d))
	}
	return out
}

// ForApproval is nil unless the page asks to approve a plan.
func (p ConfirmPage) ForApproval() *PlanView { return p.Plan }
