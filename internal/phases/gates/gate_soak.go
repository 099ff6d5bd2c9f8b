package gates

import (
	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
)

const AllKRaft = "all-brokers-kraft"

var allKRaftGate = availability(AllKRaft, "MIG161", "Every broker is running in KRaft mode.",
	"Not every broker is running in KRaft mode.", judgeAllKRaft)

const finalizedTooEarly = "The plan finalize would cut off every broker that is registered as a ZooKeeper broker. " +
	"Before Kafka 3.9.3, that is permanent (KAFKA-20960). From 3.9.3 on, the finalization does not complete."

func judgeAllKRaft(l *look) {
	l.todo = advice{finalizedTooEarly,
		"Restart it in KRaft mode. If it is permanently lost, unregister it first."}
	lg, okLog := use(l, "metadata log", l.v.Snapshot.Log)
	for _, n := range l.brokers() {
		reg, present := lg.Image.Brokers[n.ID]
		if okLog && l.deadAndGone(n, present && reg.MigratingZK) {
			l.bad(n.Name(), "%s is not running", n.Name())
			continue
		}
		switch {
		case !okLog:
		case !present:
			l.bad("", "%s is not registered in the metadata log", n.Name())
		case reg.MigratingZK:
			l.bad("", "%s is registered as a ZooKeeper broker", n.Name())
		case reg.Fenced:
			l.bad("", "%s is registered but fenced", n.Name())
		}
		if mode, ok := l.mode(n); ok && mode != cluster.KRaft {
			l.bad("", "%s is running in mode %s", n.Name(), mode)
		}
	}
	l.pass("%s in KRaft mode, registered and unfenced", humanize.Count(len(l.v.Settings.Inventory.Brokers), "broker is", "brokers are"))
}

// deadAndGone says that a broker is down and no registry takes it for a
// ZooKeeper broker: only then may a person leave it behind.
func (l *look) deadAndGone(n cluster.Node, asZKBroker bool) bool {
	running, ok := peek(l, l.v.Snapshot.Running[n.ID])
	list, okIDs := peek(l, l.v.Snapshot.Registered)
	if !ok || running || !okIDs || asZKBroker {
		return false
	}
	for _, r := range list {
		if r.ID == n.ID {
			return false
		}
	}
	return true
}

const IDsEmpty = "no-zookeeper-brokers"

var idsEmptyGate = safety(IDsEmpty, "MIG162", "No broker is registered in ZooKeeper.",
	"A broker is still registered in ZooKeeper.", judgeIDsEmpty)

func judgeIDsEmpty(l *look) {
	l.todo = advice{"These brokers still use ZooKeeper and would be cut off when the migration is finalized.",
		"Restart them in KRaft mode."}
	if ids, ok := l.registered(); ok {
		if len(ids) > 0 {
			l.bad("", "still in /brokers/ids: %s", idList(keys(ids)))
		}
		l.pass("/brokers/ids is empty")
	}
}

const FlagOn = "flag-on"

var flagOnGate = safety(FlagOn, "MIG163", "Every controller has migration enabled.",
	"A controller has migration disabled.", judgeFlagOn)

func judgeFlagOn(l *look) {
	l.todo = advice{action: "If a controller without zookeeper.metadata.migration.enable=true becomes active, it finalizes the migration permanently. First restore the property in its file, then restart it with " + cmdline.For(l.migration(), "migrator node restart --node ID").Code() + ", unless it is the active controller. Do not cause a failover until then."}
	if l.v.Snapshot.Ended() {
		l.todo = finalizedAdvice
	}
	l.flags(cluster.KRaftMigrating)
	l.pass("%s migration enabled, both at runtime and in the properties file", humanize.Count(len(l.v.Settings.Inventory.Controllers), "controller has", "controllers have"))
}

const FlagOff = "flag-off"

var flagOffGate = safety(FlagOff, "MIG176", "No controller has migration enabled.",
	"A controller still has migration enabled.", judgeFlagOff)

func judgeFlagOff(l *look) {
	l.todo = advice{"After finalization, zookeeper.metadata.migration.enable only causes log noise and keeps a ZooKeeper client open, and Kafka 4.x rejects it.",
		"Restart the named controllers with their finalized properties file."}
	l.flags(cluster.KRaft)
	l.pass("no controller has migration enabled, at runtime or in its properties file")
}

// flags wants each controller's own answer and its file in one mode.
func (l *look) flags(want cluster.Mode) {
	for _, n := range l.controllers() {
		if mode, ok := l.mode(n); ok && mode != want {
			l.bad("", "%s is running in mode %s", n.Name(), mode)
		}
		f, ok := on(l, n, n.Name()+"'s properties file", l.v.Snapshot.Files)
		switch {
		case !ok:
		case !f.Exists:
			l.bad("", "%s has no properties file", n.Name())
		case f.Mode == "":
			l.bad("", "the mode of %s cannot be determined from its properties file", n.Name())
		case f.Mode != want:
			l.bad("", "the properties file of %s specifies mode %s", n.Name(), f.Mode)
		}
	}
}

const Ensemble = "zookeeper-ensemble" // majority and writable

var ensembleGate = safety(Ensemble, "MIG164", "ZooKeeper has a quorum and accepts writes.",
	"ZooKeeper has lost its quorum.", judgeEnsemble)

func judgeEnsemble(l *look) {
	l.todo = advice{"ZooKeeper must accept writes until the migration is finalized, because dual write and every revert depend on it.",
		"Bring the named servers back."}
	if writable, ok := use(l, "whether ZooKeeper accepts writes", l.v.Snapshot.Writable); ok && !writable {
		l.bad("", "ZooKeeper does not accept writes")
	}
	members, ok := use(l, "ZooKeeper's servers", l.v.Snapshot.Ensemble)
	if !ok {
		return
	}
	if len(members) == 0 {
		l.unsure("no ZooKeeper server is configured")
		return
	}
	var serving, unclear int
	var not []string
	for _, m := range members {
		switch {
		case m.Serving == nil:
			unclear++
			not = append(not, sanitize.Line(m.Address)+" returned an unrecognized response "+sanitize.Line(m.Why))
		case *m.Serving:
			serving++
		default:
			not = append(not, sanitize.Line(m.Address)+" is not serving requests "+sanitize.Line(m.Why))
		}
	}
	majority := len(members)/2 + 1
	switch {
	case serving >= majority:
	case serving+unclear >= majority:
		l.unsure("%d of %d servers are known to be serving, and the majority is %d: %s", serving, len(members), majority, listed(not, "; "))
	default:
		l.bad("", "%d of %d servers are serving, but the majority is %d: %s", serving, len(members), majority, listed(not, "; "))
	}
	l.pass("%d of %d servers are serving, and ZooKeeper accepts writes", serving, len(members))
	if len(not) > 0 {
		l.note("%s", listed(not, "; "))
	}
}

const EnsembleWhole = "zookeeper-whole" // every configured server serves

var ensembleWholeGate = availability(EnsembleWhole, "MIG187", "Every configured ZooKeeper server is serving requests.",
	"A ZooKeeper server is down.", judgeEnsembleWhole, Ensemble)

// judgeEnsembleWhole holds the soak while ZooKeeper has only a majority: one
// more lost server would stop dual write and every way back.
func judgeEnsembleWhole(l *look) {
	l.todo = advice{"ZooKeeper is still available, but another failure could cost it its quorum. The soak clock is paused.",
		"Bring the named servers back."}
	members, ok := use(l, "ZooKeeper's servers", l.v.Snapshot.Ensemble)
	if !ok {
		return
	}
	if len(members) == 0 {
		l.unsure("no ZooKeeper server is configured")
		return
	}
	for _, m := range members {
		switch {
		case m.Serving == nil:
			l.note("%s returned an unrecognized response and is not counted", sanitize.Line(m.Address))
		case !*m.Serving:
			l.bad(sanitize.Line(m.Address), "%s is not serving requests %s", sanitize.Line(m.Address), sanitize.Line(m.Why))
		}
	}
	l.pass("%s configured, and none is known to be down", humanize.Count(len(members), "server is", "servers are"))
}

const SameLeader = "no-unplanned-election"

var sameLeaderGate = safety(SameLeader, "MIG167", "The active controller has not changed since the soak started.",
	"The active controller changed unexpectedly.", judgeSameLeader).
	with(Profile{Summary: "the quorum elected a leader outside a drill"})

func judgeSameLeader(l *look) {
	l.todo = advice{"An unplanned election means that a controller crashed, paused or lost its network connection.",
		"Check the server log of the previous active controller for the cause."}
	if !l.v.Soak.HasLeader {
		l.unsure("the active controller at the start of the soak")
		return
	}
	leader, ok := l.leader()
	if !ok {
		return
	}
	if leader.ID != l.v.Soak.Leader || leader.Epoch != l.v.Soak.LeaderEpoch {
		l.bad("", "controller %d is the leader at epoch %d; the soak started with controller %d at epoch %d", leader.ID, leader.Epoch, l.v.Soak.Leader, l.v.Soak.LeaderEpoch)
	}
	l.pass("controller %d is still the leader at epoch %d", leader.ID, leader.Epoch)
}

// BrokersSteady: no broker restarted since the soak's present span began: Soak.Incarnations
// equals the image's. ISRWhole: every partition's ISR is full (v.Short excepted) or has been
// short for less than a minute (Memory).
const BrokersSteady = "no-broker-restart"

var brokersSteadyGate = safety(BrokersSteady, "MIG168", "No broker restarted during the soak.",
	"A broker restarted unexpectedly.", judgeBrokersSteady)

func judgeBrokersSteady(l *look) {
	l.todo = advice{"A broker restarted outside any plan.",
		"Check the broker's server log for the cause."}
	if l.v.Soak.Incarnations == nil {
		l.unsure("the broker registrations at the start of the soak")
		return
	}
	lg, ok := use(l, "metadata log", l.v.Snapshot.Log)
	if !ok {
		return
	}
	for _, id := range keys(l.v.Soak.Incarnations) {
		reg, present := lg.Image.Brokers[id]
		switch {
		case !present:
			l.bad("", "broker %d is no longer registered", id)
		case reg.Incarnation != l.v.Soak.Incarnations[id]:
			l.bad("", "broker %d has restarted and registered again", id)
		}
	}
	l.pass("%s since the soak started", humanize.Count(len(l.v.Soak.Incarnations), "broker has not restarted", "brokers have not restarted"))
}
