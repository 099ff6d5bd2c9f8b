package orchestrate

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// offer is the plan that could be approved now, or why there is none.
type offer struct {
	built *planner.Built
	why   string
	fault string // it is due, and cannot be made
}

// makeOffer rebuilds the plan from the present snapshot; it is withdrawn by
// itself when the facts no longer allow it.
func (e *evaluator) makeOffer() offer {
	if e.rec.state.Run != nil || !e.Located.OK {
		return offer{why: "no plan is offered while another plan is running"}
	}
	if e.rec.state.HeldForRevert() {
		return offer{why: "a revert needs a second approval"}
	}
	next, ok := phases.Offered(e.Course.Plans(), e.rec.state, e.Judgement, e.Owed)
	if !ok {
		return offer{why: "the exit gates of the current phase do not pass"}
	}
	in := planner.Inputs{Migration: e.rec.live, Snapshot: e.Snapshot, ClusterID: e.rec.state.ClusterID, Attempt: e.rec.state.Attempt, Plan: next,
		Stored:  e.deps.Blobs.Get,
		Located: e.Located.Phase, DrillsPassed: e.rec.state.PassedDrills(e.cfg.Drill.Counted(next.To)),
		Hooked: e.rec.state.HookedNodes(), Took: e.rec.state.TookSeconds(), Rehearsed: e.rec.state.RehearsedRestart(),
		Nodes: e.rec.state.Nodes, Memo: &e.memo}
	built, err := planner.Build(in)
	if err != nil {
		return offer{why: err.Error(), fault: err.Error()}
	}
	built.Plan = built.Plan.After(e.rec.state.Reverts)
	return offer{built: &built}
}

// approveBySelf starts a plan that migrations.yaml does not hold for a person.
func (x *runner) approveBySelf(p plan.Plan) bool {
	if !phases.StartsUnattended(x.cfg, x.rec.state, p) {
		return false
	}
	return x.approve(x.eval.offer.built, Command{Actor: "configuration"})
}

func (x *runner) storeContents(built *planner.Built) bool {
	for _, sha := range slices.Sorted(maps.Keys(built.Contents)) {
		got, err := x.deps.Blobs.Put(built.Contents[sha])
		if err != nil || got != sha {
			x.rec.fail(fmt.Errorf("store file content %s: got %q: %w", sha, got, err))
			return false
		}
	}
	return true
}

// approve stores the contents the plan's hashes stand for, then journals it.
func (x *runner) approve(built *planner.Built, by Command) bool {
	if !x.storeContents(built) {
		return false
	}
	short, notPreferred := dataBaseline(x.eval.Snapshot, built.Plan.Revert)
	if run := x.rec.state.Run; run != nil && built.Plan.Revert && slices.ContainsFunc(run.Plan.Steps, func(s plan.Step) bool { return s.Kind == plan.Roll }) {
		notPreferred = run.NotPreferred // the leaders that its restarts have displaced are still to be returned
	}
	files := map[int32]string{}
	for id, f := range x.eval.Snapshot.Files {
		if v, ok := f.Get(); ok && v.Exists && x.rec.state.Nodes[id].Absent == "" {
			files[id] = v.SHA256
		}
	}
	if built.Plan.Is(plan.CleanupRole) { // no operator has reviewed an edit
		maps.DeleteFunc(files, func(id int32, _ string) bool { return x.rec.state.Nodes[id].Wrote })
	}
	if len(built.Plan.Restarts) > 0 { // it accepts neither an edit nor a smaller ISR
		expected := x.rec.state.Expected()
		maps.DeleteFunc(files, func(id int32, _ string) bool { return expected[id] != "" })
		for name, size := range short {
			if earlier, was := x.rec.state.Short[name]; was {
				short[name] = max(size, earlier)
			} else {
				delete(short, name)
			}
		}
	}
	if m := built.Plan.Member; m != nil { // this approval accepts no edit elsewhere, and no ISR without the broker
		expected := x.rec.state.Expected()
		maps.DeleteFunc(files, func(id int32, _ string) bool { return id == m.Node || expected[id] != "" })
		partitions, _ := x.eval.Snapshot.Partitions().Get()
		for _, p := range partitions {
			name := fmt.Sprintf("%s-%d", p.Topic, p.Partition)
			if _, is := short[name]; is && slices.Contains(p.Replicas, m.Node) && (!p.HasLeader || !slices.Contains(p.ISR, m.Node)) {
				short[name] = min(max(short[name], 1)+1, len(p.Replicas))
			}
		}
	}
	x.eval.conflicts, x.eval.lost.why = nil, nil // they are about the plan that this one replaces
	return x.rec.append(record.KindApproved, by.Actor, record.Body{From: by.From, Grant: by.Grant, Approved: &record.Approved{Plan: built.Plan, Confirmed: by.Confirm, First: x.rec.firstApproval(built.Plan, by),
		Rendering: planner.RenderingOf(x.rec.live), ForeignOffset: built.Plan.Revert && gates.ForeignOffset(x.eval.Snapshot),
		Short: short, NotPreferred: notPreferred, Files: files, Verdicts: x.eval.seenVerdicts(phases.EnterKey(built.Plan.Called()))}})
}
