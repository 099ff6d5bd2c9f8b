package gates

import (
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/phases/plan"
)

const Drained = "drained" // /migration is at or past the last change that matters

var drainedGate = safety(Drained, "MIG181", "Dual write has caught up with the last metadata change.",
	"ZooKeeper is still behind the KRaft metadata log.", judgeDrained, DualWrite).
	with(Profile{Grace: time.Minute})

// judgeDrained: dual write is asynchronous. Before the controllers stop,
// /migration must be at or past the last record that changed anything; what
// is written after that are no-ops.
func judgeDrained(l *look) {
	l.todo = advice{"A revert would lose the changes that have not reached ZooKeeper.",
		"Wait. If there is no progress, check the dual-write gate."}
	if l.stepIs(plan.Roll) {
		if l.todo.impact = "If a broker stopped now, clients would also wait for this backlog."; l.duringSync() {
			return
		}
	}
	m, okM := use(l, "/migration", l.v.Snapshot.Migration)
	if why := l.nothingToDrain(); why != "" {
		l.pass("%s", why)
		return
	}
	lg, okLog := use(l, "metadata log", l.v.Snapshot.Log)
	switch {
	case !okM || !okLog:
	case !m.Present || m.Null || m.Offset == nil:
		l.bad("", "/migration has no offset")
	case !lg.Image.HasChange:
		l.unsure("the last change in the metadata log")
	case *m.Offset < lg.Image.LastChange && l.v.Memory.head.reachedBy(*m.Offset):
		l.pass("/migration is at offset %d, which includes every change up to the previous poll", *m.Offset)
	case *m.Offset < lg.Image.LastChange:
		l.bad("", "/migration is at offset %d, but the last change is at offset %d", *m.Offset, lg.Image.LastChange)
	default:
		l.pass("/migration is at offset %d, which includes the last change at offset %d", *m.Offset, lg.Image.LastChange)
	}
}

func (l *look) nothingToDrain() string {
	current := l.v.Snapshot
	current.Holder, current.Migration, current.Log = fresh(l.v, current.Holder), fresh(l.v, current.Migration), fresh(l.v, current.Log)
	return NothingToDrain(current, l.v.Settings.Inventory.Controllers, l.v.Stopped, l.v.Znodes)
}

// headMemory has the last change in the metadata log at the two newest polls. A busy cluster
// always has a change in flight; stores-agree verifies those after the controllers have stopped.
type headMemory struct {
	at               time.Time
	newest, previous int64 // 0: not seen
}

func (h headMemory) observe(v *View) headMemory {
	f := fresh(v, v.Snapshot.Log)
	lg, ok := f.Get()
	switch {
	case !ok || !lg.Image.HasChange:
		return headMemory{}
	case !f.Begun().After(h.at):
		return h
	}
	return headMemory{at: f.Begun(), newest: lg.Image.LastChange, previous: h.newest}
}

func (h headMemory) reachedBy(offset int64) bool { return h.previous > 0 && offset >= h.previous }

const ControllersDown = "controllers-down" // seen by their own commands and by their ports

var controllersDownGate = safety(ControllersDown, "MIG182", "No controller is running or reachable.",
	"A controller is still running.", judgeControllersDown)

// judgeControllersDown wants two signals: the node's own command and that
// nobody answers on its listener. One that lives would take /controller back
// at the next election.
func judgeControllersDown(l *look) {
	l.todo = advice{"A running controller would claim /controller again.",
		"Stop and disable it."}
	for _, n := range l.controllers() {
		if running, ok := on(l, n, "whether "+n.Name()+" runs", l.v.Snapshot.Running); ok && running {
			l.bad("", "%s is running", n.Name())
		}
		api := l.v.Snapshot.API[n.ID]
		switch {
		case api.Begun().IsZero() || l.v.Step != nil && api.Begun().Before(l.v.Step.NotBefore):
			l.unsure("whether %s responds", n.Name())
		case api.Known():
			l.bad("", "%s still responds on its listener", n.Name())
		}
	}
	l.pass("no controller is running or reachable")
}

const StoresAgree = "stores-agree" // ZooKeeper holds what the log held as the controllers stopped

var storesAgreeGate = safety(StoresAgree, "MIG183", "ZooKeeper matches the last state of the KRaft metadata log.",
	"ZooKeeper is missing changes from the KRaft metadata log.", judgeStoresAgree).
	with(Profile{Traits: SlowToRead | HoldsHandover})

// judgeStoresAgree compares what the log held as the controllers stopped with
// ZooKeeper. Nobody writes either store now, so one look is enough.
func judgeStoresAgree(l *look) {
	l.todo = advice{"A committed metadata change is not in ZooKeeper and would be lost.",
		"Move the archived log directories back, start the controllers, wait for dual write to catch up, and repeat the revert."}
	holder, okHolder := use(l, "/controller", l.v.Snapshot.Holder)
	migration, okMigration := use(l, "/migration", l.v.Snapshot.Migration)
	switch {
	case !okHolder || !okMigration:
		return
	case !holder.KRaft():
		l.pass("no KRaft controller holds /controller, so ZooKeeper is authoritative")
		return
	case !kraftOwnsMetadata(holder, migration, l.v.Kept, l.v.Znodes):
		l.pass("the controllers did not complete the metadata migration, so ZooKeeper is authoritative")
		return
	}
	zk, okZK := useAged(l, "topics in ZooKeeper", l.v.Snapshot.ZKTopics, topicsRule(l.v))
	deleting, okDel := use(l, "/admin/delete_topics", l.v.Snapshot.Deleting)
	switch {
	case !okZK || !okDel:
		return
	case l.v.Kept == nil:
		l.unsure("the last state of the metadata log before the controllers stopped")
		return
	}
	l.knowsSettings(zk)
	zk.Offset = nil // nothing will be written any more, so nothing is in flight
	compared := Compare(zk, *l.v.Kept, deleting, l.v.Settings.CanaryTopic, Comparison{})
	found := compared.Topics
	for _, d := range compared.found {
		if d.setting && d.staleQuota == "" && !d.acceptedBy(l.v.Accepted) { // the next step clears stale quotas
			found = append(found, d.text)
		}
	}
	if len(found) > 0 {
		l.bad("", "%s: %s", humanize.Count(len(found), "difference", "differences"), listed(found, "; "))
	}
	l.pass("ZooKeeper matches the last state of the metadata log: %s", compared.Counted())
}

const Follows = "brokers-follow" // every live broker names the holder of /controller

var followsGate = safety(Follows, "MIG184", "Every live broker follows the ZooKeeper-mode controller.",
	"Not every broker follows the new controller.", judgeFollows)

// judgeFollows: a broker led by KRaft names a random live broker as controller
// in each answer, so equal answers in a row are the ZooKeeper controller. A
// broker stopped before it follows hangs in controlled shutdown.
func judgeFollows(l *look) {
	l.todo = advice{"A broker's controlled shutdown hangs until it follows the new controller.",
		"Wait for the next metadata update to reach it."}
	holder, ok := use(l, "/controller", l.v.Snapshot.Holder)
	if !ok {
		return
	}
	if !holder.Present || holder.KRaft() {
		l.bad("", "no broker holds /controller")
		return
	}
	md, ok := use(l, "live brokers", l.v.Snapshot.Metadata)
	if !ok {
		return
	}
	for _, b := range md.Brokers {
		named, ok := use(l, "which controller broker "+idList([]int32{b.ID})+" follows", l.v.Snapshot.Named[b.ID])
		if ok && slices.ContainsFunc(named, func(id int32) bool { return id != holder.ID }) {
			l.bad("", "broker %d does not yet report broker %d as the controller in all of %d responses", b.ID, holder.ID, len(named))
		}
	}
	l.pass("%s report broker %d, which holds /controller, as the controller", humanize.Count(len(md.Brokers), "live broker", "live brokers"), holder.ID)
}
