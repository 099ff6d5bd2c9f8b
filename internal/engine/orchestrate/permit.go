package orchestrate

import (
	"time"

	"migrator/internal/engine/permit"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
)

// grant returns the permit for the actions of a decision, or nil. It is the only source of
// permits in a migration. A decision that reaches it has passed phases.Decide (gates, alarms,
// pause), phases.Fence (lock) and restrain (window and wave) in this turn of the loop.
func (x *runner) grant(d phases.Decision) *permit.Permit {
	if !d.Permit {
		return nil
	}
	s, lifetime := x.rec.state, x.eval.MaxFactAge
	if s.Section() == plan.HandoverSection {
		// The znode transaction first reads every partition state, and checks its conditions itself.
		lifetime = x.eval.StepTimeout
	}
	// After the migration, ZooKeeper and its lock may be gone. A broker that is about to delete
	// records is stopped by the last holder even if ZooKeeper is unreachable.
	p := permit.Grant(lifetime, x.lockCheck(s.Onward || d.Restore))
	if x.revocable = nil; !d.Restore && !s.Section().SpansSteps() {
		x.revocable = p
	}
	return p
}

// cancelPending takes back what has not taken effect yet, when the reasons for it have gone.
func (x *runner) cancelPending() {
	if len(x.busy) == 0 {
		return
	}
	s := x.rec.state
	if id, long := x.longElection(); long && (x.draining || s.Paused) {
		x.busy[id].cancel()
	}
	switch alarms := phases.FailingAlarms(s, x.eval.Judgement); {
	case x.eval.lock.Denied():
		for _, running := range x.busy {
			running.abandoned = true
			running.cancel()
		}
	case len(alarms) > 0:
		x.revocable.Revoke("the gate " + alarms[0].Gate + " fails")
	case x.draining:
		x.revocable.Revoke("the service is stopping")
	case s.Paused:
		x.revocable.Revoke("the migration was paused")
	case len(x.protectedBrokers()) > 0: // seconds pass between the limit and the stop
		step, _ := s.OpenStep()
		if gate := phases.FailsDuringLimit(step, x.eval.Judgement); gate != "" {
			x.revocable.Revoke("the gate " + gate + " fails")
		} else if hold := x.stepHold(step); hold != nil {
			x.revocable.Revoke(hold.Why)
		}
	}
}

// electionGrace lets an ordinary election finish before a pause or a shutdown.
const electionGrace = 30 * time.Second

// longElection returns a running election that may be interrupted. A paced one has no time limit,
// and the next election includes the partitions that it has left.
func (x *runner) longElection() (id string, found bool) {
	step, _ := x.rec.state.OpenStep()
	for _, a := range step.Actions {
		if a.Kind.Election() && x.busy[a.ID] != nil {
			return a.ID, x.deps.Now().Sub(x.rec.state.Run.Actions[a.ID].Begun) > electionGrace
		}
	}
	return "", false
}
