package orchestrate

import (
	"fmt"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
)

// planFit contains the reasons why the running plan cannot continue as approved.
type planFit struct {
	conflicts []string // differences between the configuration and the plan
	compared  bool     // the plan was compared with newly rendered files
	lost      lostConfigs
}

// lostConfigs describes the dynamic broker configs that would be lost with the files that the
// running plan has yet to write.
type lostConfigs struct {
	configs facts.Fact[map[string]map[string]*string] // the configs that were evaluated; zero until the first read
	why     []string
}

// checkPlanFit compares the running plan's files with the configuration once, and with the
// dynamic configs whenever those were read again.
func (e *evaluator) checkPlanFit(s facts.Snapshot) {
	if !e.compared {
		found, conclusive := planner.Rerendered(e.rec.state, e.rec.live, s, e.deps.Blobs.Get, &e.memo)
		e.conflicts, e.compared = append(e.conflicts, found...), conclusive
	}
	if s.Dynamic.Known() && !s.Dynamic.Begun().Equal(e.lost.configs.Begun()) {
		e.lost = lostConfigs{configs: s.Dynamic, why: planner.Lossy(e.rec.state, e.rec.live, s, e.deps.Blobs.Get)}
	}
}

// planConflict returns the reason why the running plan must not continue, or "".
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

// awaitsDynamicConfigs delays the restart of brokers in KRaft mode until this process has checked
// which dynamic configs their files would lose. It reports whether the step must wait.
func (x *runner) awaitsDynamicConfigs(step plan.Step) bool {
	if step.Kind != plan.Roll || step.Mode != cluster.KRaft || x.eval.lost.configs.Known() || x.rec.state.Run.Plan.Phase != cluster.Hybrid || len(x.rec.state.StoppedByUs()) > 0 {
		return false
	}
	x.decision = phases.Decision{Verb: phases.Wait, Step: step, Why: fmt.Sprintf("the brokers' dynamic configs are unknown: %s", x.eval.Snapshot.Dynamic.Cause())}
	return true
}
