package orchestrate

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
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
func (m *Machine) makeOffer() offer {
	if m.state.Run != nil || !m.located.OK {
		return offer{why: "no plan is offered while one runs"}
	}
	if m.state.HeldForRevert() {
		return offer{why: "a revert needs its second approval"}
	}
	next, ok := phases.Offered(m.course.Plans(), m.state, m.judgement, m.cfg.Soak(cluster.Load))
	if !ok {
		return offer{why: "the gates for leaving the phase do not pass"}
	}
	built, err := planner.Build(planner.Inputs{Migration: m.live, Snapshot: m.snap, ClusterID: m.state.ClusterID, Attempt: m.state.Attempt, Plan: next,
		Located: m.located.Phase, Adopt: m.state.Adopt, DrillsPassed: m.state.PassedDrills(), Hooked: m.state.HookedNodes(), Took: took(m.state), Software: m.state.Software, Memo: &m.memo})
	if err != nil {
		return offer{why: err.Error(), fault: err.Error()}
	}
	return offer{built: &built}
}

func took(s record.State) map[plan.StepKind][]float64 {
	out := map[plan.StepKind][]float64{}
	for kind, list := range s.Took {
		for _, d := range list {
			out[kind] = append(out[kind], d.Seconds())
		}
	}
	return out
}

// approveBySelf starts a plan that migrations.yaml does not hold for a person.
func (m *Machine) approveBySelf(p plan.Plan) bool {
	if phases.Asks(m.cfg, p) {
		return false
	}
	return m.approve(Command{Actor: "configuration"})
}

// approve stores the contents the plan's hashes stand for, then journals it.
func (m *Machine) approve(by Command) bool {
	built := m.offer.built
	for _, sha := range slices.Sorted(maps.Keys(built.Contents)) {
		got, err := m.deps.Blobs.Put(built.Contents[sha])
		if err != nil || got != sha {
			m.fail(fmt.Errorf("keep file content %s: got %q: %w", sha, got, err))
			return false
		}
	}
	short, notPreferred := dataBaseline(m.snap)
	files := map[int32]string{}
	for id, f := range m.snap.Files {
		if v, ok := f.Get(); ok && v.Exists {
			files[id] = v.SHA256
		}
	}
	return m.append(record.KindApproved, by.Actor, record.Body{From: by.From, Approved: &record.Approved{Plan: built.Plan, Confirmed: by.Confirm, First: m.firstOf(built.Plan, by),
		Short: short, NotPreferred: notPreferred, Files: files, Verdicts: m.seenVerdicts(phases.EnterKey(built.Plan.Called()))}})
}

// dataBaseline is what was short, offline or not led by its preferred replica
// before the plan: only what gets worse is held against it.
func dataBaseline(s facts.Snapshot) (short map[string]int, notPreferred []string) {
	short, notPreferred = map[string]int{}, []string{}
	partitions, _ := s.Partitions().Get()
	for _, p := range partitions {
		name := fmt.Sprintf("%s-%d", p.Topic, p.Partition)
		switch {
		case !p.HasLeader:
			short[name] = 0
		case len(p.ISR) < len(p.Replicas):
			short[name] = len(p.ISR)
		}
		if len(p.Replicas) > 0 && (!p.HasLeader || p.Leader != p.Replicas[0]) {
			notPreferred = append(notPreferred, name)
		}
	}
	return short, notPreferred
}
