package orchestrate

import (
	"context"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/engine/execute"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/changes"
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
	autoRepair
	scan time.Time // of the last scan that led to a try, or needs none
}

// start makes at most one try for each scan of ZooKeeper.
func (r *stateRepair) start(ctx context.Context) {
	x := r.run
	s, snap := x.rec.state, x.eval.Snapshot
	if r.running() || !snap.ZKTopics.Begun().After(r.scan) {
		return
	}
	holdsBack := s.Adopt && s.Run == nil || s.Section() == plan.HandoverSection
	if x.draining || holdsBack || !x.eval.lock.Owned(s, x.eval.Judgement) {
		return
	}
	if zk, _ := snap.ZKTopics.Get(); hasAllStates(zk) { // later polls of this scan cannot find a missing state either
		r.scan = snap.ZKTopics.Begun()
		return
	}
	missing := gates.MissingStates(snap, x.eval.Judgement.Sync)
	if names := gates.ListStates(missing); len(missing) == 0 || !x.mayRepair(changes.PartitionStates, names) || !r.journal(record.Repair{Partitions: names}) {
		return
	}
	r.scan = snap.ZKTopics.Begun()
	r.launch(ctx, x.lockCheck(false), "cannot create missing partition states; retrying after the next scan", func(ctx context.Context) error {
		_, err := x.deps.Executor.CreateStates(ctx, execute.Task{Snapshot: snap, Missing: missing})
		return err
	})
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

// autoRepair journals and runs the tries of a repair outside a plan, one at a time.
type autoRepair struct {
	run *runner

	recorded   record.Repair
	recordedAt time.Time
	done       chan struct{} // nil before the first try
}

func (r *autoRepair) running() bool { return r.done != nil && !closed(r.done) }

// journal reports whether the journal has the repair.
func (r *autoRepair) journal(repair record.Repair) bool {
	if now := r.run.deps.Now(); repair != r.recorded || now.Sub(r.recordedAt) > repairRecordEvery {
		if !r.run.rec.append(record.KindRepair, service, record.Body{Repair: &repair}) {
			return false
		}
		r.recorded, r.recordedAt = repair, now
	}
	return true
}

func (r *autoRepair) launch(ctx context.Context, checkLock func(context.Context) error, failure string, write func(context.Context) error) {
	done := make(chan struct{})
	r.done = done
	go func() {
		defer close(done)
		defer panics.Contain(ctx)
		ctx, cancel := context.WithTimeout(ctx, repairTimeout)
		defer cancel()
		err := checkLock(ctx)
		if err == nil {
			err = write(ctx)
		}
		if err != nil {
			r.run.deps.Log.Warn(failure, "cluster", r.run.cfg.Name, "error", err.Error())
		}
	}()
}

// wait returns when no try is running.
func (r *autoRepair) wait() {
	if r.done != nil {
		<-r.done
	}
}

// mayWriteUnplanned reports that this service manages the cluster, and does not only observe it.
func (x *runner) mayWriteUnplanned() bool {
	s := x.rec.state
	onlyObserves := s.Run == nil && (s.Adopt || s.Finished)
	clusterID, _ := x.eval.Judgement.Verdict(gates.ClusterID)
	return !onlyObserves && clusterID.Result != gates.Fail && x.eval.lock.Owned(s, x.eval.Judgement)
}
