package web

import (
	"net/url"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// RevertPage shows the revert plan and its impact.
type RevertPage struct {
	Still
	To            cluster.Phase
	Where         string // the display name of the target
	Others        []Filter
	Plan          *PlanView // nil if no revert is possible now
	Why           string    // why no revert is possible
	Later         bool      // a revert may become possible soon
	Note          string    // how safe the revert is
	Revert        status.Revert
	Command       string
	FirstApproval string
	CanPause      bool // a plan is running, and each of its restarts changes the revert plan
	Reverting     bool // that plan is a revert
	AwaitsStep    bool
	Requested     bool // the migration is paused for a revert
}

// RevertURL is the address of the page for one target.
func RevertURL(name string, to cluster.Phase) string {
	return "/back?" + url.Values{"name": {name}, "to": {string(to)}}.Encode()
}

// NewRevertPage shows a revert to load, to initial, or to the previous Kafka version.
func NewRevertPage(s status.Status, to cluster.Phase, p *status.Plan, why string, notice *Notice, now time.Time) RevertPage {
	out := RevertPage{Still: newSubpage(s, "/back", notice, now), Revert: s.Revert, To: to, Plan: planView(p, s.Nodes), Why: why, Later: s.Revert.Possible || s.Revert.Unknown, Note: s.Revert.Why}
	out.Again += "&to=" + url.QueryEscape(string(to))
	for _, goal := range []struct {
		to    cluster.Phase
		label string
	}{{cluster.Initial, "ZooKeeper mode"}, {cluster.Load, "migration mode, with the KRaft controllers"}} {
		if goal.to == to {
			out.Where = goal.label
		}
		if s.Phase != nil && s.Phase.Index() >= cluster.Hybrid.Index() { // earlier phases have only one target
			out.Others = append(out.Others, Filter{Title: goal.label, URL: RevertURL(s.Name, goal.to), Here: goal.to == to})
		}
	}
	if to == plan.FormerSoftware {
		out.Where, out.Others, out.Note, out.Later = "the previous Kafka version", nil, "", s.Revert.Software != ""
	}
	pausable, _ := pauseButton(s)
	out.Reverting, out.Requested = s.RunStatus == status.Reverting, s.RequestedRevert() != ""
	out.CanPause = pausable && (out.Reverting || s.YieldsToRevert())
	out.AwaitsStep = s.RevertAwaitsStep()
	if p != nil {
		out.Digest, out.FirstApproval = p.Digest, firstApproval(s, true)
		out.Command = cmdline.For(s.Name, "migrator revert --to %v --digest %v", to, p.Digest).String()
	}
	return out
}

// ForApproval is nil if no revert is possible now.
func (p RevertPage) ForApproval() *PlanView { return p.Plan }
