package gates

import (
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/zksync"
)

// SyncState is the active controller's activity before dual write begins or resumes.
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

// Running reports whether work is in progress. The work ends without intervention, and a controller
// restart would only repeat it.
func (s Sync) Running() bool { return s.State == Migrating || s.State == Syncing }

// Noticeable reports whether the running work takes, or is expected to take, long enough to be
// reported to an operator.
func (s Sync) Noticeable() bool { return s.Running() && !s.Noticed.Before(s.Begun) }

// idleLog is how long the metadata log must stand still to show that its no-op records are disabled.
const idleLog = 5 * time.Second

// maxInterrupted allows for a rolling restart of three controllers.
const maxInterrupted = 3

type syncMemory struct {
	Sync
	epoch          int32 // of the last sync, unless it has ended
	interrupted    int   // syncs that an election has ended since dual write last worked
	znodeRead      time.Time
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
	znode, okZnode := fresh(v, v.Snapshot.Migration).Get()
	log, okLog := fresh(v, v.Snapshot.Log).Get()
	m.Limits = m.Cost.Limits(v.Settings.SyncTimeout, log.Image)
	at := v.Snapshot.Migration.Begun()
	if okZnode {
		if gap := at.Sub(m.znodeRead); gap > v.Settings.MaxFactAge && m.epoch != 0 { // Kafka may not have reached ZooKeeper either
			m.Moved = m.Moved.Add(gap)
		}
		m.znodeRead = at
	}
	if !okZnode || !okLog {
		if v.Now.Sub(m.seen) > v.Settings.MaxFactAge {
			m.State = NoSync
		}
		return m
	}
	if log.HighWatermark != m.highWatermark {
		m.highWatermark, m.appended = log.HighWatermark, at
	}
	m.State, m.Controller, m.ZKBrokers, m.seen = NoSync, log.Leader, false, at
	for _, b := range log.Image.Brokers {
		m.ZKBrokers = m.ZKBrokers || b.MigratingZK && !b.Fenced
	}
	migrated := log.Image.State == cluster.StateMigration
	switch {
	case !idle.since.IsZero() && !copied(znode) && at.Sub(idle.moved) <= m.Limits.Silence && !idle.loops(v, m.Limits.Silence):
		m.State, m.ZKBrokers = Migrating, true
		m.Progress = zksync.Progress{Begun: idle.since, Moved: idle.moved, Writes: log.Image.Pending}
	case migrated && zksync.Pending(znode, log):
		return m.follow(znode.Version, log.Epoch, at)
	case !migrated || equalPointers(znode.ControllerEpoch, &log.Epoch): // otherwise, the next claim is awaited
		m.epoch, m.interrupted = 0, 0
	}
	return m
}

// follow adds a poll during the full sync of this leader epoch.
func (m syncMemory) follow(version, epoch int32, at time.Time) syncMemory {
	if m.epoch != epoch {
		if m.epoch != 0 {
			m.interrupted++
		}
		m.epoch, m.Progress = epoch, zksync.Progress{}
	}
	m.Progress = m.See(version, at, m.Limits)
	// The end of a sync shows only with the next record, and an idle log may have none.
	if deadline := m.Deadline(m.Limits); m.appended.After(deadline) || m.interrupted > maxInterrupted {
		m.State = SyncStalled
	} else if at.Sub(deadline) <= idleLog {
		m.State = Syncing
	}
	return m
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
			"Do not stop any broker. If the cause is a missing state znode, migrator creates it. Otherwise, check ZooKeeper, and search the active controller's server log for a migration fault. If ZooKeeper is only slow, raise gates.sync_stall_timeout. A controller restart begins the sync again."}
		if missing := MissingStates(l.v.Snapshot, s.Sync); len(missing) > 0 {
			l.todo = missingStateToDo
			l.bad("", "the full sync of controller %d fails, because ZooKeeper lacks the state znodes of %s", s.Controller, ListStates(missing))
			break
		}
		if s.interrupted > maxInterrupted {
			l.bad("", "controller elections have interrupted the full sync to ZooKeeper %d times in a row%s", s.interrupted, l.fatalLine())
			break
		}
		l.bad("", "the full sync of controller %d to ZooKeeper has made no progress for %s%s", s.Controller, humanize.Duration(s.seen.Sub(s.Moved)), l.fatalLine())
	default:
		return false
	}
	return true
}
