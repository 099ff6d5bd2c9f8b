package orchestrate

import (
	"context"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/engine/execute"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

const (
	repairTimeout = time.Minute
	// repairRecordEvery bounds the journal's growth while a repair keeps failing.
	repairRecordEvery = time.Hour
)

// stateRepair creates missing partition state znodes. Any controller failure can leave them missing,
// and every plan then waits for dual write, so it runs without a plan, in a pause and during a block.
// It never overwrites a znode, and is therefore safe to repeat after a crash or a takeover.
type stateRepair struct {
	run *runner

	scan       time.Time // of the last scan that led to a try, or needs none
	recorded   record.Repair
	recordedAt time.Time
	done       chan struct{} // nil before the first try
}

// start makes at most one try for each scan of ZooKeeper.
func (r *stateRepair) start(ctx context.Context) {
	x := r.run
	s, snap, now := x.rec.state, x.eval.Snapshot, x.deps.Now()
	if r.done != nil && !closed(r.done) || !snap.ZKTopics.Begun().After(r.scan) {
		return
	}
	if x.draining || s.Adopt || s.Section() == plan.HandoverSection || !x.eval.lock.Owned(s, x.eval.Judgement) {
		return
	}
	if zk, _ := snap.ZKTopics.Get(); hasAllStates(zk) { // later polls of this scan cannot find a missing state either
		r.scan = snap.ZKTopics.Begun()
		return
	}
	missing := gates.MissingStates(snap, x.eval.Judgement.Sync)
	if len(missing) == 0 {
		return
	}
	if repair := (record.Repair{Partitions: gates.ListStates(missing)}); repair != r.recorded || now.Sub(r.recordedAt) > repairRecordEvery {
		if !x.rec.append(record.KindRepair, service, record.Body{Repair: &repair}) {
			return
		}
		r.recorded, r.recordedAt = repair, now
	}
	done, checkLock := make(chan struct{}), x.lockCheck(false)
	r.scan, r.done = snap.ZKTopics.Begun(), done
	go func() {
		defer close(done)
		defer panics.Contain(ctx)
		ctx, cancel := context.WithTimeout(ctx, repairTimeout)
		defer cancel()
		err := checkLock(ctx)
		if err == nil {
			_, err = x.deps.Executor.CreateStates(ctx, execute.Task{Snapshot: snap, Missing: missing})
		}
		if err != nil {
			x.deps.Log.Warn("cannot create missing partition states; retrying after the next scan", "cluster", x.cfg.Name, "error", err.Error())
		}
	}()
}

func hasAllStates(zk facts.ZKTopics) bool {
	for _, t := range zk.Topics {
		for _, p := range t.Partitions {
			if !p.HasState {
				return false
			}
		}
	}
	return true
}

// wait returns when no try is running.
func (r *stateRepair) wait() {
	if r.done != nil {
		<-r.done
	}
}
