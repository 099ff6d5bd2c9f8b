package orchestrate

import (
	"slices"
	"time"

	"migrator/internal/phases/gates"
)

const (
	// suspectAfter is how long an ISR gate may fail before the leaders' logs are read.
	suspectAfter = 10 * time.Second
	// maxSuspects bounds those reads. Healthy leaders drop out as their partitions recover.
	maxSuspects = 16
)

// suspectLeaders are the brokers whose logs may explain why replicas do not rejoin the ISR.
func (e *evaluator) suspectLeaders() []int32 {
	if e.rec.state.Run == nil {
		return nil
	}
	var ids []int32
	for _, n := range e.rec.inv.Brokers {
		// A gate that passes because of this fact must not lose it.
		if lines, _ := e.Snapshot.Lines[n.ID].Get(); lines.FreezesISR() && len(ids) < maxSuspects {
			ids = append(ids, n.ID)
		}
	}
	if !slices.ContainsFunc(gates.AboutISR(), func(gate string) bool {
		v, _ := e.Judgement.Verdict(gate)
		return v.Result == gates.Fail && e.deps.Now().Sub(v.Since) >= suspectAfter
	}) {
		return ids
	}
	partitions, _ := e.Snapshot.Partitions().Get()
	live := func(id int32) bool { return e.Snapshot.API[id].Known() }
	for _, p := range partitions {
		if len(ids) < maxSuspects && p.HasLeader && p.UnderReplicated() && !slices.Contains(ids, p.Leader) && slices.ContainsFunc(p.OutOfSync(), live) {
			ids = append(ids, p.Leader)
		}
	}
	return ids
}
