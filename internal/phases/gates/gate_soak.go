package gates

import (
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// canarySilence is how long the canary may go without an acknowledged record;
// a configured max_unavailable above it counts instead.
const canarySilence = 10 * time.Second

// WriteLimit is how long our own client may wait for an acknowledged write.
func WriteLimit(maxUnavailable time.Duration) time.Duration {
	return max(canarySilence, maxUnavailable)
}

const AllKRaft = "all-brokers-kraft"

var allKRaftGate = availability(AllKRaft, "MIG161", "Every broker runs in KRaft mode.",
	"Not every broker runs in KRaft mode.", judgeAllKRaft)

func judgeAllKRaft(l *look) {
	l.todo = "A broker that still depends on ZooKeeper is cut off when the migration ends; Kafka itself does not check (KAFKA-20960). Roll it to KRaft; one that died for good must be unregistered first."
	lg, okLog := use(l, "metadata log", l.v.Snapshot.Log)
	for _, n := range l.brokers() {
		reg, present := lg.Image.Brokers[n.ID]
		if okLog && l.deadAndGone(n, present && reg.MigratingZK) {
			l.bad(n.Name(), "%s does not run", n.Name())
			continue
		}
		switch {
		case !okLog:
		case !present:
			l.bad("", "%s is not registered in the metadata log", n.Name())
		case reg.MigratingZK:
			l.bad("", "%s is registered as ZooKeeper broker", n.Name())
		case reg.Fenced:
			l.bad("", "%s is registered but fenced", n.Name())
		}
		if mode, ok := l.mode(n); ok && mode != cluster.KRaft {
			l.bad("", "%s runs in mode %s", n.Name(), mode)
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
	l.todo = "These brokers still run on ZooKeeper and would be cut off when the migration ends. Roll them to KRaft."
	if ids, ok := l.registered(); ok {
		if len(ids) > 0 {
			l.bad("", "still in /brokers/ids: %s", idList(keys(ids)))
		}
		l.pass("/brokers/ids is empty")
	}
}

const FlagOn = "flag-on"

var flagOnGate = safety(FlagOn, "MIG163", "Every controller has the migration flag.",
	"A controller lacks the migration flag.", judgeFlagOn)

func judgeFlagOn(l *look) {
	l.todo = "A controller without the migration flag that becomes active ends the migration for good. Put the flag back in its file first, then restart it if it is not the active one; until then cause no failover."
	l.flags(cluster.KRaftMigrating)
	l.pass("%s the migration flag, running and in the file", humanize.Count(len(l.v.Settings.Inventory.Controllers), "controller has", "controllers have"))
}

const FlagOff = "flag-off"

var flagOffGate = safety(FlagOff, "MIG176", "No controller has the migration flag.",
	"A controller still has the migration flag.", judgeFlagOff)

func judgeFlagOff(l *look) {
	l.todo = "After the end of the migration the flag only makes noise and keeps the ZooKeeper client alive; 4.x refuses it. Restart the named controllers with the finalized file."
	l.flags(cluster.KRaft)
	l.pass("no controller has the migration flag, running or in the file")
}

// flags wants each controller's own answer and its file in one mode.
func (l *look) flags(want cluster.Mode) {
	for _, n := range l.controllers() {
		if mode, ok := l.mode(n); ok && mode != want {
			l.bad("", "%s runs in mode %s", n.Name(), mode)
		}
		f, ok := on(l, n, n.Name()+"'s file", l.v.Snapshot.Files)
		switch {
		case !ok:
		case !f.Exists:
			l.bad("", "%s has no file", n.Name())
		case f.Mode == "":
			l.bad("", "%s's file does not say a mode", n.Name())
		case f.Mode != want:
			l.bad("", "%s's file says mode %s", n.Name(), f.Mode)
		}
	}
}

const Ensemble = "zookeeper-ensemble" // majority and writable

var ensembleGate = safety(Ensemble, "MIG164", "A majority of ZooKeeper serves and takes writes.",
	"ZooKeeper has no majority.", judgeEnsemble)

func judgeEnsemble(l *look) {
	l.todo = "Until the migration is finalized ZooKeeper must take writes: dual write and every way back depend on it. Bring the named servers back."
	if writable, ok := use(l, "whether ZooKeeper takes writes", l.v.Snapshot.Writable); ok && !writable {
		l.bad("", "ZooKeeper takes no writes")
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
			not = append(not, sanitize.Line(m.Address)+" gives no answer that can be read "+sanitize.Line(m.Why))
		case *m.Serving:
			serving++
		default:
			not = append(not, sanitize.Line(m.Address)+" does not serve "+sanitize.Line(m.Why))
		}
	}
	majority := len(members)/2 + 1
	switch {
	case serving >= majority:
	case serving+unclear >= majority:
		l.unsure("%d of %d servers are known to serve, a majority is %d: %s", serving, len(members), majority, listed(not, "; "))
	default:
		l.bad("", "%d of %d servers serve, a majority is %d: %s", serving, len(members), majority, listed(not, "; "))
	}
	l.pass("%d of %d servers serve and ZooKeeper takes writes", serving, len(members))
	if len(not) > 0 {
		l.note("%s", listed(not, "; "))
	}
}

const EnsembleWhole = "zookeeper-whole" // every configured server serves

var ensembleWholeGate = availability(EnsembleWhole, "MIG187", "Every configured ZooKeeper server serves.",
	"A ZooKeeper server is down.", judgeEnsembleWhole, Ensemble)

// judgeEnsembleWhole holds the soak while ZooKeeper has only a majority: one
// more lost server would stop dual write and every way back.
func judgeEnsembleWhole(l *look) {
	l.todo = "ZooKeeper still serves, but the next lost server would end that. The soak's clock waits; bring the named servers back."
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
			l.note("%s gives no answer that can be read: it is not counted", sanitize.Line(m.Address))
		case !*m.Serving:
			l.bad(sanitize.Line(m.Address), "%s does not serve %s", sanitize.Line(m.Address), sanitize.Line(m.Why))
		}
	}
	l.pass("%s configured, none is known to be away", humanize.Count(len(members), "server is", "servers are"))
}

// client is what the canary measured; not ok: the verdict is given already.
func (l *look) client() (c facts.Canary, ok bool) {
	if l.v.Settings.CanaryOff {
		l.pass("the canary is switched off in migrations.yaml: not measured")
		return facts.Canary{}, false
	}
	return use(l, "the canary", l.v.Snapshot.CanaryStats)
}

const CanaryHealthy = "canary"

var canaryHealthyGate = served(safety(CanaryHealthy, "MIG166", "Our own client loses nothing and is served.",
	"Our own client is not served well.", judgeCanaryHealthy))

func judgeCanaryHealthy(l *look) {
	l.todo = "Clients feel this. Look for partitions without a leader and brokers that do not answer before the next step."
	c, ok := l.client()
	if !ok {
		return
	}
	limit := WriteLimit(l.v.Settings.MaxUnavailable)
	if c.Lost > 0 {
		l.bad("", "%s acknowledged and then lost", humanize.Count(int(c.Lost), "record was", "records were"))
	}
	if c.LastAck.IsZero() {
		l.unsure("no record of the canary was acknowledged yet")
		return
	}
	age := max(0, l.v.Snapshot.CanaryStats.Begun().Sub(c.LastAck))
	if age > limit {
		l.bad("", "the last acknowledged record is %s old, the limit is %s", humanize.Duration(age), humanize.Duration(limit))
	}
	l.pass("%d records acknowledged, 0 lost, the last one %s ago", c.Acked, humanize.Duration(age))
}

const ClientsServed = "clients-served" // our own client can write now

var clientsServedGate = served(availability(ClientsServed, "MIG149", "Clients can write.",
	"Clients cannot write.", judgeClientsServed))

// judgeClientsServed holds what only goes forward: a way back or a start may be the cure.
func judgeClientsServed(l *look) {
	l.todo = "Clients wait already, and a restart more makes it worse. Look for partitions without a leader or with fewer replicas in sync than they need, and for brokers that do not answer."
	c, ok := l.client()
	if !ok {
		return
	}
	limit := WriteLimit(l.v.Settings.MaxUnavailable)
	if c.Stall > limit {
		l.bad("", "our own client has not been able to write for %s, the limit is %s", humanize.Duration(c.Stall), humanize.Duration(limit))
	}
	if c.LastAck.IsZero() {
		l.unsure("no record of the canary was acknowledged yet")
		return
	}
	l.pass("our own client writes")
}

const SameLeader = "no-unplanned-election"

var sameLeaderGate = safety(SameLeader, "MIG167", "The active controller is the one of the soak's begin.",
	"The active controller changed by itself.", judgeSameLeader)

func judgeSameLeader(l *look) {
	l.todo = "An election that nobody asked for: a controller crashed, paused or lost its network. The soak begins again; find the cause in the old leader's log."
	if !l.v.Soak.HasLeader {
		l.unsure("the active controller as the soak began")
		return
	}
	leader, ok := l.leader()
	if !ok {
		return
	}
	if leader.ID != l.v.Soak.Leader || leader.Epoch != l.v.Soak.LeaderEpoch {
		l.bad("", "controller %d leads at epoch %d; it was %d at epoch %d", leader.ID, leader.Epoch, l.v.Soak.Leader, l.v.Soak.LeaderEpoch)
	}
	l.pass("controller %d still leads at epoch %d", leader.ID, leader.Epoch)
}

// BrokersSteady: no broker restarted since the soak's present span began: Soak.Incarnations
// equals the image's. ISRWhole: every partition's ISR is full (v.Short excepted) or has been
// short for less than a minute (Memory).
const BrokersSteady = "no-broker-restart"

var brokersSteadyGate = safety(BrokersSteady, "MIG168", "No broker restarted during the soak.",
	"A broker restarted by itself.", judgeBrokersSteady)

func judgeBrokersSteady(l *look) {
	l.todo = "A broker restarted that no plan of ours touched. The soak begins again; find the cause in its log."
	if l.v.Soak.Incarnations == nil {
		l.unsure("the brokers' registrations as the soak began")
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
			l.bad("", "broker %d has registered again: it restarted", id)
		}
	}
	l.pass("%s since the soak began", humanize.Count(len(l.v.Soak.Incarnations), "broker runs unchanged", "brokers run unchanged"))
}

const SoakWhole = "soak-whole"

var soakWholeGate = safety(SoakWhole, "MIG171", "The soak is whole.",
	"The soak is not over.", judgeSoakWhole)

func judgeSoakWhole(l *look) {
	l.todo = "The required healthy time is what shows that dual write lasts. Wait; the page says what stops the clock."
	s := l.v.Soak
	switch {
	case s.Required <= 0 && l.v.Phase == cluster.Load:
		l.pass("migrations.yaml asks for no soak in load")
	case s.Required <= 0:
		l.unsure("how long the soak must be")
	case s.Elapsed < s.Required:
		l.bad("", "%s of %s healthy", humanize.Duration(s.Elapsed), humanize.Duration(s.Required))
	default:
		l.pass("%s healthy, %s required", humanize.Duration(s.Elapsed), humanize.Duration(s.Required))
	}
}

const DrillPassed = "drill-passed"

var drillPassedGate = safety(DrillPassed, "MIG172", "Every wanted drill passed.",
	"A drill has not passed.", judgeDrillPassed)

func judgeDrillPassed(l *look) {
	l.todo = "A controller failover must have been proven before there is no way back. Let the drill run, or start it with migrator drill."
	wanted := l.v.DrillsWanted
	if len(wanted) == 0 {
		l.unsure("which drills are wanted; at least one must be")
		return
	}
	for _, kind := range slices.Sorted(slices.Values(wanted)) {
		if !slices.Contains(l.v.DrillsPassed, kind) {
			l.bad("", "drill %s has not passed in this attempt", sanitize.Line(kind))
		}
	}
	l.pass("%s passed in this attempt", humanize.Count(len(wanted), "drill", "drills"))
}

const WayBack = "way-back"

var wayBackGate = safety(WayBack, "MIG173", "A way back exists.",
	"The way back is closed.", judgeWayBack)

// judgeWayBack looks for what would make a revert crash: a broker's folder
// formatted during the migration (KAFKA-20762), or no epoch to build on.
func judgeWayBack(l *look) {
	l.todo = "A broker whose folder was formatted during the migration has meta.properties version 1 and dies in plain ZooKeeper mode (KAFKA-20762). Rewrite the file as version 0 with broker.id, cluster.id and directory.id while the broker is down, one broker at a time."
	for _, n := range l.brokers() {
		dirs, ok := l.folders(n)
		for _, d := range dirs {
			switch {
			case !ok:
			case !d.Exists:
				l.bad("", "revert unsafe on %s: folder %s has no meta.properties", n.Name(), sanitize.Line(d.Dir))
			case d.Version != 0:
				l.bad("", "revert unsafe on %s: folder %s has meta.properties version %d", n.Name(), sanitize.Line(d.Dir), d.Version)
			}
		}
	}
	if e, ok := use(l, "/controller_epoch", l.v.Snapshot.ZKEpoch); ok {
		if !e.Present {
			l.bad("", "/controller_epoch is absent: a ZooKeeper controller would begin again at an epoch that brokers refuse")
		}
		l.pass("every broker's meta.properties is version 0, /controller_epoch is %d", e.Value)
	}
	l.mayGoBack()
	l.listsNotices()
}

const (
	// tooManyNotices: Kafka's ZooKeeper client takes answers of 4 MB, which the names
	// of 149,796 notices fill. A broker that starts in ZooKeeper mode lists them, and
	// loses its session every time. Nobody else deletes any while all run in KRaft mode.
	tooManyNotices = 100_000
	manyNotices    = 20_000
)

// listsNotices: a way back ends where brokers cannot read what changed.
func (l *look) listsNotices() {
	n, ok := peek(l, l.v.Snapshot.Notices)
	switch {
	case ok && n > tooManyNotices:
		if len(l.problems) == 0 {
			l.todo = "Somebody changes settings again and again: find that client and stop it. Then delete the notices that are older than a quarter of an hour, one by one, with zookeeper-shell.sh: nobody reads them any more."
		}
		l.bad("", "/config/changes has %d notices: from 150,000 on no broker can start in ZooKeeper mode", n)
	case ok && n > manyNotices:
		l.note("/config/changes has %d notices that others left, and from 150,000 on no broker can start in ZooKeeper mode: find who changes settings so often", n)
	}
}

// refusedMaxAge is how long an answer to what ZooKeeper refuses counts: it is asked
// seldom, since each question is a write for the ensemble.
const refusedMaxAge = 5 * time.Minute

// mayGoBack wants the right to write Kafka's own znodes. Whoever changes ACLs or our
// login in the middle of a migration would learn it with all controllers stopped.
func (l *look) mayGoBack() {
	writes, ok := useAged(l, "whether ZooKeeper lets a way back write", l.v.Snapshot.Refused, ageRule{limit: refusedMaxAge})
	if !ok || len(writes) == 0 {
		return
	}
	if len(l.problems) == 0 {
		l.todo = "A way back would find it out with all controllers stopped. Give migrator the brokers' ZooKeeper login, or its own the rights with setAcl: to write what is set, and to delete in the parent of what is deleted."
	}
	l.bad("", "ZooKeeper refuses what a way back writes: %s", sanitize.Line(listed(writes, ", ")))
}

const PostMigration = "state-post-migration"

var postMigrationGate = safety(PostMigration, "MIG174", "The migration state is POST_MIGRATION.",
	"The migration has not ended.", judgePostMigration)

func judgePostMigration(l *look) {
	l.todo = "The first controller without the flag that becomes active ends the migration. If all are restarted and the state is still MIGRATION, the active one still has the flag: look at its file."
	if state, ok := l.state(); ok && state != cluster.StatePostMigration {
		l.bad("", "state is %s in the metadata log", state)
	}
	l.lastLines(func(s cluster.MigrationState) bool { return s == cluster.StatePostMigration })
	l.pass("state is POST_MIGRATION in the metadata log")
}
