package orchestrate

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/engine/status"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// changeMember answers with the plan for one broker, or starts it if its digest was named.
func (c *commander) changeMember(r request) error {
	name := "node-" + r.Kind
	if !slices.Contains([]string{plan.NodeAdd, plan.NodeReplace, plan.NodeRemove}, name) || r.Node == nil {
		return refuse("usage", 2, "specify a node, and the kind add, replace or remove")
	}
	if why := phases.WhyNotSuspend(c.rec.state, *r.Node, len(c.run.busy) > 0); why != "" {
		return refuse("not-now", 3, "rejected: %s", why)
	}
	built, err := planner.BuildMember(name, *r.Node, c.cfg, c.rec.state, c.eval.Snapshot, c.deps.Blobs.Get)
	if err != nil {
		return refuse("no-plan", 3, "rejected: %v", err)
	}
	if err := requireDigest(r, built.Plan); err != nil {
		return err
	}
	if c.rec.stopClock(); !c.run.approve(&built, r.Command) {
		return refuse("journal", 3, "blocked: journal: %v", c.rec.broken)
	}
	return nil
}

// requireDigest refuses a command with the plan to review, unless it names that plan's digest.
func requireDigest(r request, p plan.Plan) error {
	if r.Digest == p.Digest {
		return nil
	}
	code := "stale-digest"
	if r.Digest == "" {
		code = "no-digest"
	}
	return &Refusal{Code: code, Exit: 4, Plan: status.Planned(p, true), Message: fmt.Sprintf("the plan %s has digest %s: review it, and include that digest", p.Called(), p.Digest)}
}

// endPlan journals the end of the running plan. A suspended one continues, and is checked as after a restart.
func (x *runner) endPlan(kind record.Kind, actor string, body record.Body) bool {
	suspended := x.rec.state.Suspended != nil
	if suspended && !x.excuseMember() || !x.rec.append(kind, actor, body) {
		return false
	}
	if suspended {
		x.eval.planFit = planFit{conflicts: planner.Conflicts(x.rec.state, x.cfg)}
	} else if kind == record.KindPlanVoid {
		x.eval.conflicts, x.eval.lost.why = nil, nil
	}
	return true
}

// excuseMember keeps a suspended soak from taking the planned change for a broker's failure.
func (x *runner) excuseMember() bool {
	s, clock := x.rec.state, &x.rec.clock
	if s.Suspended.Run == nil || s.Soak == nil || s.Soak.Phase != s.Suspended.Run.Plan.Phase || clock.Incarnations == nil {
		return true
	}
	id := s.Member().Node
	clock.Incarnations = maps.Clone(clock.Incarnations)
	delete(clock.Incarnations, id)
	if log, _ := x.eval.Snapshot.Log.Get(); log.Image.Brokers[id].Incarnation != "" {
		clock.Incarnations[id] = log.Image.Brokers[id].Incarnation
	}
	clock.Interruption = ""
	return x.rec.append(record.KindSoak, service, clock.Entry(record.KindSoak))
}
