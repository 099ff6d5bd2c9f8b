package web

import (
	"net/url"
	"time"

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
			q := url.Values{"name": {s.Name}, "to": {string(goal.to)}}
			out.Others = append(out.Others, Filter{Title: goal.label, URL: "/back?" + q.Encode(), Here: goal.to == to})
		}
	}
	if to == plan.FormerSoftware {
		out.Where, out.Others, out.Note, out.Later = "the previous Kafka version", nil, "", s.Revert.Software != ""
	}
	if p != nil {
		out.Digest, out.FirstApproval = p.Digest, firstApproval(s, true)
		out.Command = "migrator revert " + s.Name + " --to " + string(to) + " --digest " + p.Digest
	}
	return out
}

// ForApproval is nil if no revert is possible now.
func (p RevertPage) ForApproval() *PlanView { return p.Plan }
