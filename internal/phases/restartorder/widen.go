package restartorder

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/zksync"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Widen returns the steps that join the next step of an adaptive rolling restart. It only proposes:
// the gates then evaluate the whole batch. v is the view of that step alone.
func Widen(s record.State, m config.Migration, v gates.View) (with []string) {
	if s.Run == nil || s.Run.Open != "" || v.Step == nil {
		return nil
	}
	next := NextStep(s, v.Snapshot, v.Settings.Inventory, Ahead{})
	partitions, known := v.Snapshot.Partitions().Get()
	if len(next.Others) == 0 || next.Step.MaxBatch == 0 || !known {
		return nil
	}
	brokers, steps := []int32{next.Step.Batch[0]}, map[int32]string{}
	for _, other := range next.Others {
		if next.Step.CanJoin(*other) {
			brokers, steps[other.Batch[0]] = append(brokers, other.Batch[0]), other.ID
		}
	}
	limit := next.Step.MaxBatch
	if s.Run.Plan.Migrates() {
		limit = min(limit, len(v.Step.Later)) // the broker that starts the metadata migration restarts alone
	}
	if gates.Down(v.Snapshot, brokers[0]) { // each broker that is down would hold no-other-node-down for the others
		brokers = slices.DeleteFunc(brokers, func(id int32) bool { return !gates.Down(v.Snapshot, id) })
		brokers = brokers[:min(max(limit, 1), len(brokers))]
	} else {
		ready := readyAlone(v)
		if limit = min(limit, measuredLimit(s.Run, m, *next.Step, v.Snapshot)); limit < 2 || len(steps) == 0 || !ready(brokers[0]) {
			return nil
		}
		brokers = NewLayout(partitions, Racks(m, v.Snapshot), next.Step.MaxBatch).fill(brokers, limit, ready)
	}
	for _, id := range brokers[1:] {
		with = append(with, steps[id])
	}
	return with
}

// measuredLimit is the number of running brokers that the next batch may have.
func measuredLimit(run *record.Run, m config.Migration, step plan.Step, snap facts.Snapshot) int {
	if m.Roll.Batch != config.Adaptive || StopDelay(step, snap) > 0 {
		return 1
	}
	limit := run.LastLoad(step.Mode).Limit
	return min(limit, cmp.Or(m.Roll.MaxNodes, limit)) // it may have been lowered since the approval
}

// readyAlone keeps a broker that is down from hiding among running ones, where no-other-node-down would overlook it.
func readyAlone(v gates.View) func(int32) bool {
	trial, alone := gates.Try(v), *v.Step
	return func(id int32) bool {
		running, _ := v.Snapshot.Running[id].Get()
		alone.Batch = []int32{id}
		return running && gates.Live(v.Snapshot, id) && trial.FirstUnmet(alone, []string{gates.ISRFull, gates.ISRWithout}) == ""
	}
}

// waitsForDualWrite reports a restart of brokers, of which the ZooKeeper-mode brokers learn only through dual write.
func waitsForDualWrite(step plan.Step) bool {
	return step.Kind == plan.Roll && slices.Contains(step.Before, gates.DualWrite) && slices.Contains(step.Before, gates.ISRFull)
}

// StopDelay is how long each stop in the rolling restart of step leaves partitions unavailable, or 0 if
// clients would not notice. The delays of a batch add up.
func StopDelay(step plan.Step, snap facts.Snapshot) time.Duration {
	if !DelaysLeaderChanges(step, snap) {
		return 0
	}
	return zksync.SlowestStop(snap).Stall
}

// DelaysLeaderChanges reports whether some brokers learn of the step's new leaders only after dual write.
func DelaysLeaderChanges(step plan.Step, snap facts.Snapshot) bool {
	registered, known := snap.Registered.Get()
	onlyKRaftBrokers := known && len(registered) == 0 && step.Mode == cluster.KRaft
	return waitsForDualWrite(step) && !onlyKRaftBrokers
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
