package restartorder

import (
	"cmp"
	"slices"

	"migrator/internal/config"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Widen returns the steps that join the next step of an adaptive rolling restart. It only proposes:
// the gates then evaluate the whole batch. v is the view of that step alone.
func Widen(s record.State, m config.Migration, v gates.View) (with []string) {
	if s.Run == nil || s.Run.Open != "" || len(s.Run.Loads) == 0 || v.Step == nil || m.Roll.Batch != config.Adaptive {
		return nil
	}
	next := NextStep(s, v.Snapshot, v.Settings.Inventory, Ahead{})
	partitions, known := v.Snapshot.Partitions().Get()
	if len(next.Others) == 0 || !known {
		return nil
	}
	brokers, steps := []int32{next.Step.Batch[0]}, map[int32]string{}
	for _, other := range next.Others {
		if next.Step.CanJoin(*other) {
			brokers, steps[other.Batch[0]] = append(brokers, other.Batch[0]), other.ID
		}
	}
	limit := s.Run.LastLoad(next.Step.Mode).Limit
	limit = min(limit, cmp.Or(m.Roll.MaxNodes, limit)) // it may have been lowered since the approval
	if s.Run.Plan.Migrates() {
		limit = min(limit, len(v.Step.Later)) // the broker that starts the metadata migration restarts alone
	}
	if limit < 2 || len(steps) == 0 {
		return nil
	}
	trial, alone := gates.Try(v), *v.Step
	// A broker that is down must not hide in a batch, where no-other-node-down would overlook it.
	ready := func(id int32) bool {
		running, _ := v.Snapshot.Running[id].Get()
		alone.Batch = []int32{id}
		return running && gates.Live(v.Snapshot, id) && trial.FirstUnmet(alone, []string{gates.ISRFull, gates.ISRWithout}) == ""
	}
	if !ready(brokers[0]) {
		return nil
	}
	for _, id := range NewLayout(partitions, Racks(m, v.Snapshot), next.Step.MaxBatch).fill(brokers, limit, ready)[1:] {
		with = append(with, steps[id])
	}
	return with
}

func joined(first *plan.Step, others []*plan.Step, with []string) *plan.Step {
	var steps []plan.Step
	for _, other := range others {
		if slices.Contains(with, other.ID) {
			steps = append(steps, *other)
		}
	}
	return new(first.With(steps...))
}
