package orchestrate

import (
	"strings"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// watchApproval cancels the unused approval of an irreversible plan when the situation has changed.
// The gates see only the moment of the first action, by which a fault may be gone.
func (x *runner) watchApproval() {
	s := x.rec.state
	approval := s.UnusedApproval()
	if !approval.Irreversible || x.eval.lock.Denied() {
		return
	}
	if c, ok := x.monitor.Critical(x.toleratedConditions()...); ok {
		x.cancelApproval(record.Unscheduled{Why: "a critical condition occurred while it waited (" + strings.TrimSuffix(c.Headline, ".") + ")", Unhealthy: true})
		return
	}
	if why := x.whyOutdated(approval); why != "" {
		x.cancelApproval(record.Unscheduled{Why: why})
		return
	}
	if !phases.WatchesSchedule(s) {
		return
	}
	limits := plan.Limits{StepTimeout: x.eval.StepTimeout, TolerantSoak: !x.cfg.StrictSoak(cluster.DualWrite)}
	switch next, reset := phases.WatchSchedule(s, x.eval.Judgement, x.eval.Snapshot, limits, x.deps.Now()); {
	case reset != "":
		x.cancelApproval(record.Unscheduled{Why: "a soak would have been reset while it waited (" + reset + ")", Unhealthy: true})
	case next != nil:
		x.rec.append(record.KindWatched, service, record.Body{Watched: next})
	}
}

// whyOutdated names a requirement that did not exist at the approval, or returns "".
func (x *runner) whyOutdated(approval record.UnusedApproval) string {
	soak, _ := x.eval.Judgement.Verdict(gates.SoakWhole)
	drills, _ := x.eval.Judgement.Verdict(gates.DrillPassed)
	switch {
	case approval.Single && x.cfg.Approvals > 1:
		return "migrations.yaml now requires two approvals"
	case soak.Result == gates.Fail, drills.Result == gates.Fail:
		return "migrations.yaml now requires a longer soak or another drill"
	case len(phases.Strays(x.rec.state, x.eval.Snapshot, x.rec.inv)) > 0:
		return "a broker that is not in KRaft mode has joined the cluster"
	}
	return ""
}

// toleratedConditions still alert, but an operator has decided to continue despite them.
func (x *runner) toleratedConditions() []status.ConditionID {
	if gates.OfflineOverridden(x.rec.state.Accepted, x.eval.Snapshot) {
		return []status.ConditionID{status.PartitionsOffline}
	}
	return nil
}

// suspectedOutage says why an irreversible plan must not begin now, or returns "". It does not
// wait for the delay of an alert.
func (x *runner) suspectedOutage() string {
	if title := x.monitor.Suspected(x.toleratedConditions()...); title != "" {
		return "there are signs of " + title + ", and an irreversible plan begins only on a healthy cluster"
	}
	return ""
}

// cancelApproval ends the unused approval, and the plan if that has started.
func (x *runner) cancelApproval(u record.Unscheduled) bool {
	approval := x.rec.state.UnusedApproval()
	u.Plan, u.Digest = approval.Plan, approval.Digest
	written := x.rec.append(record.KindUnscheduled, service, record.Body{Unscheduled: &u})
	x.finishCancellation()
	return written
}

// watchFromDrill keeps the election of a drill from counting against a scheduled plan.
func (x *runner) watchFromDrill() bool {
	s := x.rec.state
	watched := phases.AfterDrill(phases.Clock{Soak: s.Watched}, x.eval.Snapshot).Soak
	return !s.Watched.HasLeader || x.rec.append(record.KindWatched, service, record.Body{Watched: &watched})
}
