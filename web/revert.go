package web

import (
	"net/url"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// RevertChoice is what the page of a revert has besides its plan.
type RevertChoice struct {
	To        cluster.Phase
	Others    []Filter
	CanPause  bool // a plan is running, and each of its restarts changes the revert plan
	Reverting bool // that plan is a revert
	Requested bool // the migration is paused for a revert
}

// RevertURL is the address of the page for one target.
func RevertURL(name string, to cluster.Phase) string {
	return "/back?" + url.Values{"name": {name}, "to": {string(to)}}.Encode()
}

// NewRevertPage shows a revert to load, to initial, or to the previous Kafka version.
func NewRevertPage(s status.Status, to cluster.Phase, p *status.Plan, why string, notice *Notice, now time.Time) PlanPage {
	out := newPlanPage(s, "/back", p, notice, now)
	out.Again += "&to=" + url.QueryEscape(string(to))
	choice := &RevertChoice{To: to, Reverting: s.RunStatus == status.Reverting, Requested: s.RequestedRevert() != ""}
	pause := s.Command(commands.Pause, string(to))
	out.Revert, out.Why, choice.CanPause = choice, why, pause.Suggested || pause.Possible && choice.Reverting
	later := s.Revert.Possible || s.Revert.Unknown
	if to == plan.FormerSoftware {
		later = s.Revert.Software != ""
	} else if s.Phase != nil && s.Phase.Index() >= cluster.Hybrid.Index() { // earlier phases have only one target
		choice.Others = []Filter{{Title: "To ZooKeeper mode", URL: RevertURL(s.Name, cluster.Initial), Here: to == cluster.Initial},
			{Title: "To migration mode, with the KRaft controllers", URL: RevertURL(s.Name, cluster.Load), Here: to == cluster.Load}}
	}
	switch {
	case p != nil:
		out.FirstApproval = firstApproval(s, true)
		out.ask(Approval{Verb: "revert", Button: "Revert", Confirm: true, Basis: p.Basis, Fields: map[string]string{"to": string(to)},
			Command: cmdline.For(s.Name, "migrator revert --to %v --digest %v", to, shortDigest(p)).String()})
	case s.RevertAwaitsStep():
		out.Missing = "The revert plan appears here at the next safe point."
	case later:
		out.Missing = "A revert is not possible at the moment."
	default:
		out.Missing = "A revert is not possible."
	}
	return out
}
