package orchestrate

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/digests"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// nodeCommand answers with the plan for a node command, or starts it if its digest was named.
func (c *commander) nodeCommand(r request) error {
	build := c.memberPlan
	switch "node-" + r.Kind {
	case plan.NodeAccept:
		return c.acceptEdits(r)
	case plan.NodeRestart:
		build = c.restartPlan
	case plan.NodeRestore:
		build = c.restorePlan
	}
	built, err := build(r)
	if refusal := new(Refusal); err != nil && !errors.As(err, &refusal) {
		return refuse("no-plan", 3, "rejected: %v", err)
	}
	if err != nil {
		return err
	}
	if err := requireDigest(r, built.Plan); err != nil {
		return err
	}
	if c.rec.stopClock(); !c.run.approve(&built, r.Command) {
		return refuse("journal", 3, "blocked: journal: %v", c.rec.broken)
	}
	return nil
}

func (c *commander) memberPlan(r request) (planner.Built, error) {
	name := "node-" + r.Kind
	if !slices.Contains([]string{plan.NodeAdd, plan.NodeReplace, plan.NodeRemove}, name) || r.Node == nil {
		return planner.Built{}, refuse("usage", 2, "specify a node, and the kind add, replace, remove, restart, restore or accept")
	}
	if why := phases.WhyNotSuspend(c.rec.state, c.eval.Situation, *r.Node, len(c.run.busy) > 0); why != "" {
		return planner.Built{}, refuse("not-now", 3, "rejected: %s", why)
	}
	return planner.BuildMember(name, *r.Node, c.cfg, c.rec.state, c.eval.Snapshot, c.deps.Blobs.Get)
}

func (c *commander) restartPlan(r request) (planner.Built, error) {
	c.eval.judge() // an earlier command of this turn may have changed the state
	s, inv := c.rec.state, c.rec.inv
	if s.Phase == cluster.Initial && !s.Did(string(cluster.Initial)) {
		inv.Controllers = nil
	}
	nodes, named := map[string][]cluster.Node{"brokers": inv.Brokers, "controllers": inv.Controllers, "all": inv.Nodes()}[r.Nodes]
	ids := cluster.IDs(nodes)
	switch why := phases.WhyNotRestart(s, c.eval.Situation, len(c.run.busy) > 0); {
	case r.Node == nil && !named, r.Node != nil && r.Nodes != "":
		return planner.Built{}, refuse("usage", 2, "specify either one node, or the nodes brokers, controllers or all")
	case why != "":
		return planner.Built{}, refuse("not-now", 3, "rejected: %s", why)
	case r.Node != nil:
		ids = []int32{*r.Node}
	case len(ids) == 0:
		return planner.Built{}, errors.New("the controllers have not been provisioned")
	}
	in := planner.Inputs{Migration: c.rec.live, Snapshot: c.eval.Snapshot, ClusterID: s.ClusterID, Took: took(s)}
	return planner.BuildRestart(in, s, ids, c.deps.Blobs.Get)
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
