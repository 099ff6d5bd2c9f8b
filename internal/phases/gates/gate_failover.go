package gates

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
)

// FailoverSafe precedes every stop of a controller, and each restart of hybrid. During dual write, a
// newly elected controller overwrites ZooKeeper with the metadata log, and a KRaft-mode broker reads only that log.
const FailoverSafe = "failover-safe"

var failoverSafeGate = availability(FailoverSafe, "MIG510", "The next restart discards no change that only ZooKeeper has.",
	"The next restart would discard changes that only ZooKeeper has.", judgeFailoverSafe).
	with(Profile{Traits: SlowToRead | ReadOnDemand, Remedy: ReconcileStores,
		ManualCheck: "during dual write, every change that a tool has made with --zookeeper was repeated with --bootstrap-server"})

// unscannedLimit turns scans that keep failing into a failure, because an unknown gate cannot be overridden.
const unscannedLimit = 2 * time.Minute

func judgeFailoverSafe(l *look) {
	l.todo = directChangesToDo(l.migration())
	movesBrokers := l.v.Step != nil && slices.ContainsFunc(cluster.IDs(l.v.Settings.Inventory.Brokers), l.inBatch)
	if !movesBrokers && !l.causesFailover() {
		l.pass("the step causes no failover")
		return
	}
	lg, _ := use(l, "metadata log", l.v.Snapshot.Log)
	if lg.Image.State != cluster.StateMigration {
		l.pass("the controllers do not write to ZooKeeper")
		return
	}
	if since := l.v.Memory.unscanned; !since.IsZero() && l.v.Now.Sub(since) > unscannedLimit {
		zk, _ := l.v.Snapshot.ZKTopics.Get()
		l.todo = advice{"The restart would discard any change that only ZooKeeper has.", "Make the znodes readable, or override the gate."}
		l.bad("unread znodes", "ZooKeeper cannot be read: %s", sanitize.Cause(cmp.Or(l.v.Snapshot.ZKTopics.Cause(), zk.Settings.Cause())))
		l.headline("ZooKeeper cannot be compared with the metadata log.")
		return
	}
	l.requireNewComparison()
	for _, s := range l.v.Memory.parity.streaks.possiblyDirect(lg.Image) {
		switch {
		case movesBrokers && !s.setting: // topics and partitions come from the controller in every mode
		case s.confirmed:
			l.bad(s.text, "%s", s.text)
		default:
			l.unsure("found in one scan; checking again: %s", s.text)
		}
	}
	l.pass("the metadata log has every change in ZooKeeper")
}

// causesFailover is also true if that is unknown.
func (l *look) causesFailover() bool {
	if l.v.Step == nil || len(l.v.Step.Batch) == 0 { // a drill stops whichever controller is active
		return true
	}
	mayRun := func(id int32) bool {
		running, known := peek(l, l.v.Snapshot.Running[id])
		return running || !known
	}
	if !slices.ContainsFunc(l.v.Step.Batch, mayRun) { // nothing may hold the start of a failed controller
		return false
	}
	all := l.v.Settings.Inventory.Controllers
	remaining := slices.DeleteFunc(cluster.IDs(all), func(id int32) bool { return l.inBatch(id) || !l.v.Snapshot.API[id].Known() })
	leader, known := peek(l, l.freshLeader())
	losesMajority := 2*len(remaining) <= len(all)
	return !known || l.inBatch(leader.ID) || losesMajority
}

// requireNewComparison wants, for the stop itself, a scan that began after its step was opened.
func (l *look) requireNewComparison() {
	scan, p := l.v.Snapshot.ZKTopics, l.v.Memory.parity
	zk, ok := useAged(l, "topics in ZooKeeper", scan, topicsRule(l.v))
	if !ok {
		return
	}
	l.knowsSettings(zk)
	if step := cmp.Or(l.v.Step, &Step{}); p.scan.Before(step.OpenedAt) || p.scan.Before(scan.Begun()) {
		l.unsure("waiting for a new comparison of ZooKeeper with the metadata log")
	}
}

// observeUnscanned returns since when the scans of ZooKeeper have been incomplete, or zero.
func observeUnscanned(since time.Time, v *View) time.Time {
	if zk, _ := v.Snapshot.ZKTopics.Get(); zk.Settings.Known() || v.Snapshot.ZKTopics.Begun().IsZero() {
		return time.Time{}
	}
	return cmp.Or(since, v.Now)
}

func directChangesToDo(migration string) advice {
	return advice{"ZooKeeper has changes that the KRaft metadata log lacks, probably from a tool that writes to ZooKeeper directly. " +
		"The next controller failover discards them, and a broker in KRaft mode ignores them.",
		"Apply topic and broker configs with " + cmdline.For(migration, "migrator migration repair").Code() + ". Repeat any other change with --bootstrap-server in place of --zookeeper. " +
			"To discard the changes, restart the active controller, and override the gate " + FailoverSafe + " when the restart waits for it."}
}
