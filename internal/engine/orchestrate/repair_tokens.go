package orchestrate

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/record"
)

const tokenRetryAfter = 2 * time.Second

// tokenRepair writes the change notifications that dual write omits for delegation tokens. Without
// them, a ZooKeeper-mode broker rejects a new token and accepts a revoked one until it restarts.
// A notification only makes brokers read the token's znode again. It is therefore safe to repeat,
// and is also written in a pause, during a block and throughout a revert.
type tokenRepair struct {
	autoRepair
	tried   time.Time
	failure atomic.Pointer[error] // of the last try; the status reads it while the next one runs

	// These are valid for one attempt, because the next one has a new metadata log.
	attempt  int
	changes  kraftlog.TokenChanges // from the last poll that had a log, because a revert stops the controllers first
	head     int64                 // of that log
	epoch    int32                 // of the controller that last wrote to ZooKeeper
	notified int64                 // every change up to this offset has its notification
}

func (r *tokenRepair) start(ctx context.Context) {
	x := r.run
	s, snap := x.rec.state, x.eval.Snapshot
	if log, _ := snap.Log.Get(); log.Rules() {
		r.changes, r.head = log.Image.TokenChanges, log.Image.Offset
	}
	if r.running() {
		return
	}
	written, known := r.follow(s, snap)
	if !known || !x.mayWriteUnplanned() {
		return
	}
	through := max(r.notified, min(written, r.head))
	ids := r.changes.IDs(r.notified, through)
	if len(ids) == 0 || !hasZooKeeperModeBroker(snap) { // only such brokers delete old notifications
		r.notified = through
		r.failure.Store(nil)
		return
	}
	backsOff := r.failed() != nil && x.deps.Now().Sub(r.tried) < tokenRetryAfter
	if backsOff || !x.mayRepair(changes.TokenNotifications, "") || !r.journalProgress() {
		return
	}
	r.tried = x.deps.Now()
	r.launch(ctx, x.lockCheck(false), "cannot notify the brokers of changed delegation tokens; retrying", func(ctx context.Context) error {
		err := x.deps.Executor.NotifyTokens(ctx, ids)
		if r.failure.Store(&err); err == nil {
			r.notified = through // the loop reads it only when no try is running
		}
		return err
	})
}

// follow takes a snapshot in, and returns the offset up to which ZooKeeper has the changes. A broker
// that was notified any earlier would read the old token.
func (r *tokenRepair) follow(s record.State, snap facts.Snapshot) (written int64, known bool) {
	if r.attempt != s.Attempt {
		r.attempt, r.epoch, r.notified, r.recordedAt = s.Attempt, 0, 0, time.Time{}
		r.changes, r.head = nil, 0
	}
	znode, known := snap.Migration.Get()
	if znode.Offset == nil || znode.OffsetEpoch == nil { // a revert has deleted it, so ZooKeeper has all that it will get
		return math.MaxInt64, known
	}
	// A new controller's sync may have written a token that its predecessor skipped. A service that
	// has just started also resumes here.
	if *znode.OffsetEpoch != r.epoch {
		r.epoch, r.notified = *znode.OffsetEpoch, s.TokensNotified
	}
	return *znode.Offset, known
}

// journalProgress records where a restarted service resumes. That advances only once in repairRecordEvery.
func (r *tokenRepair) journalProgress() bool {
	isRecent := r.run.deps.Now().Sub(r.recordedAt) <= repairRecordEvery
	return isRecent || r.journal(record.Repair{TokensFrom: r.notified + 1})
}

// failed returns the error of the last try, while notifications are due.
func (r *tokenRepair) failed() error {
	if err := r.failure.Load(); err != nil {
		return *err
	}
	return nil
}

// hasZooKeeperModeBroker is also true if that is unknown. The metadata log still lists a broker whose
// ZooKeeper session has expired.
func hasZooKeeperModeBroker(snap facts.Snapshot) bool {
	registered, known := snap.Registered.Get()
	log, _ := snap.Log.Get()
	migrating := func(b kraftlog.Broker) bool { return b.MigratingZK && !b.Fenced }
	return !known || len(registered) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(log.Image.Brokers)), migrating)
}
