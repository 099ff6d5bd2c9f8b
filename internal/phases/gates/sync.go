package gates

import (
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/zksync"
)

// SyncState is what the active controller does before dual write begins or resumes.
type SyncState int

const (
	NoSync      SyncState = iota // or unknown
	Migrating                    // the metadata migration
	Syncing                      // the full sync to ZooKeeper
	SyncStalled                  // the full sync makes no progress
)

// Sync is the progress of that work. In the state Migrating, Writes counts metadata records.
type Sync struct {
	State SyncState
	zksync.Progress
	Controller int32
	ZKBrokers  bool        // some brokers are in a ZooKeeper mode, and depend on dual write
	Cost       zksync.Cost // the last known one
	Limits     zksync.Limits
	// Noticed is when work that is, or is expected to be, noticeable was last seen running.
	Noticed time.Time
}

// Running reports work that ends by itself, and that a controller restart would only repeat.
func (s Sync) Running() bool { return s.State == Migrating || s.State == Syncing }

// Noticeable reports running work that is, or is expected to be, long enough to tell an operator.
func (s Sync) Noticeable() bool { return s.Running() && !s.Noticed.Before(s.Begun) }

// idleLog is how long the metadata log must stand still to show that its no-op records are disabled.
const idleLog = 5 * time.Second

type syncMemory struct {
	Sync
	epoch          int32
	highWatermark  int64
	seen, appended time.Time // the last complete poll, and the last at which the log had grown
}

func (m syncMemory) observe(v *View, idle idleMemory) syncMemory {
	if m = m.next(v, idle); m.Running() && max(m.seen.Sub(m.Begun), m.Cost.Sync()) >= zksync.Noticeable {
		m.Noticed = m.seen
	}
	return m
}

func (m syncMemory) next(v *View, idle idleMemory) syncMemory {
	if cost, known := zksync.CostOf(v.Snapshot); known {
		m.Cost = cost
	}
	m.Limits = m.Cost.Limits(v.Settings.SyncTimeout)
	znode, okZnode := fresh(v, v.Snapshot.Migration).Get()
	log, okLog := fresh(v, v.Snapshot.Log).Get()
	at := v.Snapshot.Migration.Begun()
	if !okZnode || !okLog {
		if v.Now.Sub(m.seen) > v.Settings.MaxFactAge {
			m.State = NoSync
		}
		return m
	}
	next := syncMemory{Sync: Sync{Controller: log.Leader, Cost: m.Cost, Limits: m.Limits, Noticed: m.Noticed}, highWatermark: log.HighWatermark, seen: at, appended: m.appended}
	if log.HighWatermark != m.highWatermark {
		next.appended = at
	}
	if !idle.since.IsZero() && !copied(znode) && at.Sub(idle.moved) <= m.Limits.Silence && !idle.loops(v, m.Limits.Silence) {
		next.State, next.ZKBrokers = Migrating, true
		next.Progress = zksync.Progress{Begun: idle.since, Moved: idle.moved, Writes: log.Image.Pending}
		return next
	}
	for _, b := range log.Image.Brokers {
		next.ZKBrokers = next.ZKBrokers || b.MigratingZK && !b.Fenced
	}
	if log.Image.State != cluster.StateMigration || !zksync.Pending(znode, log) {
		return next
	}
	if next.epoch = log.Epoch; m.epoch == log.Epoch {
		next.Progress = m.Progress
		if gap := at.Sub(m.seen); gap > v.Settings.MaxFactAge { // Kafka may not have reached ZooKeeper either
			next.Moved = next.Moved.Add(gap)
		}
	}
	next.Progress = next.See(znode.Version, at, m.Limits)
	// The end of a sync shows only with the next record, and an idle log may have none.
	if deadline := next.Deadline(m.Limits); next.appended.After(deadline) {
		next.State = SyncStalled
	} else if at.Sub(deadline) <= idleLog {
		next.State = Syncing
	}
	return next
}

// loops reports a metadata migration far beyond its estimate. One that fails and begins again always shows progress.
func (i idleMemory) loops(v *View, silence time.Duration) bool {
	return i.last.Sub(i.since) > max(v.Settings.StepTimeout, 5*silence)
}

// duringSync gives the verdict of a gate that cannot pass before the full sync has ended.
func (l *look) duringSync() bool {
	switch s := l.v.Memory.sync; s.State {
	case Syncing:
		l.unsure("controller %d is syncing all metadata to ZooKeeper", s.Controller)
	case SyncStalled:
		l.todo = advice{"Metadata changes reach neither ZooKeeper nor the ZooKeeper-mode brokers.",
			"Do not stop any broker. Check ZooKeeper, and search the active controller's server log for a migration fault. If ZooKeeper is only slow, raise gates.sync_stall_timeout. A controller restart begins the sync again."}
		l.bad("", "the full sync of controller %d to ZooKeeper has made no progress for %s%s", s.Controller, humanize.Duration(s.seen.Sub(s.Moved)), l.fatalLine())
	default:
		return false
	}
	return true
}
