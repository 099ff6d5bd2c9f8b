package orchestrate

import (
	"fmt"
	"maps"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/digests"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

func (c *commander) changeMember(r request) error {
	built, err := planner.BuildMember("node-"+r.Kind, *r.Node, c.cfg, c.rec.state, c.eval.Snapshot, c.deps.Blobs.Get)
	return c.startNodePlan(r, built, err)
}

func (c *commander) restart(r request) error {
	s := c.rec.state
	_, on := r.Row()
	ids, _ := c.table().NodesToRestart(on) // the command is possible
	in := planner.Inputs{Migration: c.rec.live, Snapshot: c.eval.Snapshot, ClusterID: s.ClusterID,
		Took: s.TookSeconds(), Rehearsed: s.RehearsedRestart()}
	built, err := planner.BuildRestart(in, s, ids, c.deps.Blobs.Get)
	return c.startNodePlan(r, built, err)
}

// startNodePlan answers with the plan for a node command, or starts it if its digest was named.
func (c *commander) startNodePlan(r request, built planner.Built, unplanned error) error {
	if unplanned != nil {
		return refuse("no-plan", 3, "%v", unplanned)
	}
	if err := requireDigest(r, built.Plan); err != nil {
		return err
	}
	c.rec.stopClock()
	return c.start(r, &built)
}

// requireDigest refuses a command with the plan to review, unless it names that plan's digest.
func requireDigest(r request, p plan.Plan) error {
	if digests.Match(r.Digest, p.Digest) {
		return nil
	}
	code, message := "no-digest", fmt.Sprintf("the plan %s has digest %s: review it, and include that digest", p.Called(), p.Digest)
	if r.Digest != "" {
		code, message = "stale-digest", digests.Mismatch(r.Digest)+"; "+message
	}
	return &Refusal{Code: code, Exit: 4, Plan: status.Planned(p, true), Message: message}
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

// excuseMember keeps a suspended soak from taking the planned change for a node's failure.
func (x *runner) excuseMember() bool {
	s, clock := x.rec.state, &x.rec.clock
	if s.Suspended.Run == nil || s.Soak == nil || s.Soak.Phase != s.Suspended.Run.Plan.Phase || clock.Incarnations == nil {
		return true
	}
	ids := s.Run.Plan.Restarts
	if m := s.Member(); m != nil {
		ids = []int32{m.Node}
	}
	clock.Incarnations = maps.Clone(clock.Incarnations)
	log, _ := x.eval.Snapshot.Log.Get()
	for _, id := range ids {
		delete(clock.Incarnations, id)
		if incarnation := log.Image.Brokers[id].Incarnation; incarnation != "" {
			clock.Incarnations[id] = incarnation
		}
		if n, _ := x.cfg.Node(id); n.Role == cluster.Controller {
			*clock = phases.AfterDrill(*clock, x.eval.Snapshot)
		}
	}
	clock.Interruption = ""
	return x.rec.append(record.KindSoak, service, clock.Entry(record.KindSoak))
}
