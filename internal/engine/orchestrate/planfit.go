package orchestrate

import (
	"fmt"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
)

// planFit is what keeps the running plan from continuing as it was approved.
type planFit struct {
	conflicts []string // differences between the configuration and the plan
	compared  bool     // the plan was compared with what would be rendered now
	lost      lostConfigs
}

// lostConfigs is what the files that a running plan is still to write would lose of
// the brokers' dynamic settings.
type lostConfigs struct {
	at  facts.Fact[map[string]map[string]*string] // the settings that it was judged by; zero until they were read
	why []string
}

// checkPlanFit compares the running plan's files with the configuration once, and with the
// dynamic configs whenever those were read again.
func (e *evaluator) checkPlanFit(s facts.Snapshot) {
	if !e.compared {
		found, sure := planner.Rerendered(e.rec.state, e.rec.live, s, e.deps.Blobs.Get, &e.memo)
		e.conflicts, e.compared = append(e.conflicts, found...), sure
	}
	if s.Dynamic.Known() && !s.Dynamic.Begun().Equal(e.lost.at.Begun()) {
		e.lost = lostConfigs{at: s.Dynamic, why: planner.Lossy(e.rec.state, e.rec.live, s, e.deps.Blobs.Get)}
	}
}

// planConflict says why the running plan must not go on; "" when it may.
func (e *evaluator) planConflict() string {
	switch {
	case len(e.conflicts) > 0:
		return "migrations.yaml or migrator has changed since the approval: " + e.conflicts[0]
	case e.rec.state.Run != nil && e.rec.state.Run.Relisted:
		return "the set of controllers has changed since the approval"
	case len(e.lost.why) > 0:
		return e.lost.why[0]
	}
	return ""
}

// awaitsDynamicConfigs: brokers are about to start in KRaft mode, and nobody has seen since
// this process began what their files would lose.
func (x *runner) awaitsDynamicConfigs(step plan.Step) bool {
	if step.Kind != plan.Roll || step.Mode != cluster.KRaft || x.eval.lost.at.Known() || x.rec.state.Run.Plan.Phase != cluster.Hybrid || len(x.rec.state.StoppedByUs()) > 0 {
		return false
	}
	x.decision = phases.Decision{Verb: phases.Wait, Step: step, Why: fmt.Sprintf("the brokers' dynamic configs are unknown: %s", x.eval.Snapshot.Dynamic.Cause())}
	return true
}
