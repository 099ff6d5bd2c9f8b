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

var allKRaftGate = availability(AllKRaft, "MIG161", "Every broker is running in KRaft mode.",
	"Not every broker is running in KRaft mode.", judgeAllKRaft)

func judgeAllKRaft(l *look) {
	l.todo = advice{"A broker that still depends on ZooKeeper is cut off when the migration is finalized, and Kafka does not check this (KAFKA-20960).",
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
	l.todo = advice{action: "If a controller without zookeeper.metadata.migration.enable=true becomes active, it finalizes the migration permanently. First restore the property in its file, then restart it unless it is the active controller. Do not cause a failover until then."}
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

// client is what the canary measured; not ok: the verdict is given already.
func (l *look) client() (c facts.Canary, ok bool) {
	if l.v.Settings.CanaryOff {
		l.pass("not measured: the canary is disabled in migrations.yaml")
		return facts.Canary{}, false
	}
	return use(l, "the canary", l.v.Snapshot.CanaryStats)
}

const CanaryHealthy = "canary"

var canaryHealthyGate = served(safety(CanaryHealthy, "MIG166", "The canary can produce and has lost no records.",
	"The canary is stalled or has lost records.", judgeCanaryHealthy))

func judgeCanaryHealthy(l *look) {
	l.todo = advice{"Other clients are probably affected too.",
		"Check for offline partitions and unreachable brokers before the next step."}
	c, ok := l.client()
	if !ok {
		return
	}
	limit := WriteLimit(l.v.Settings.MaxUnavailable)
	if c.Lost > 0 {
		l.bad("", "%s acknowledged and then lost", humanize.Count(int(c.Lost), "record was", "records were"))
	}
	l.checkViolations(c)
	if c.LastAck.IsZero() {
		l.unsure("no canary record has been acknowledged yet")
		return
	}
	age := max(0, l.v.Snapshot.CanaryStats.Begun().Sub(c.LastAck))
	if age > limit {
		l.bad("", "the last record was acknowledged %s ago; the limit is %s", humanize.Duration(age), humanize.Duration(limit))
	}
	l.pass("%d records acknowledged, 0 lost, the last one %s ago", c.Acked, humanize.Duration(age))
}

const ClientsServed = "clients-served" // our own client can write now

var clientsServedGate = served(availability(ClientsServed, "MIG149", "Producers can write.",
	"Producers cannot write.", judgeClientsServed))

// judgeClientsServed holds what only goes forward: a way back or a start may be the cure.
func judgeClientsServed(l *look) {
	l.todo = advice{"Clients are already affected, and another restart would make it worse.",
		"Check for offline partitions, partitions below min.insync.replicas, and unreachable brokers."}
	c, ok := l.client()
	if !ok {
		return
	}
	limit := WriteLimit(l.v.Settings.MaxUnavailable)
	if c.Stall > limit {
		l.bad("", "the canary has been unable to write for %s; the limit is %s", humanize.Duration(c.Stall), humanize.Duration(limit))
	}
	if c.LastAck.IsZero() {
		l.unsure("no canary record has been acknowledged yet")
		return
	}
	l.checkProbesWork(c, limit)
	l.pass("the canary can write")
}

const SameLeader = "no-unplanned-election"

var sameLeaderGate = safety(SameLeader, "MIG167", "The active controller has not changed since the soak started.",
	"The active controller changed unexpectedly.", judgeSameLeader)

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

const SoakWhole = "soak-whole"

var soakWholeGate = safety(SoakWhole, "MIG171", "The soak is complete.",
	"The soak is not complete.", judgeSoakWhole)

func judgeSoakWhole(l *look) {
	l.todo = advice{"The soak shows that dual write is stable over time.",
		"Wait for it to complete. `migrator status` shows anything that pauses the clock."}
	s := l.v.Soak
	switch {
	case s.Required <= 0 && l.v.Phase == cluster.Load:
		l.pass("migrations.yaml requires no soak in phase load")
	case s.Required <= 0:
		l.unsure("the required soak time")
	case s.Elapsed < s.Required:
		l.bad("", "healthy for %s of the required %s", humanize.Duration(s.Elapsed), humanize.Duration(s.Required))
	default:
		l.pass("healthy for %s; %s required", humanize.Duration(s.Elapsed), humanize.Duration(s.Required))
	}
}

const DrillPassed = "drill-passed"

var drillPassedGate = safety(DrillPassed, "MIG172", "Every configured drill has passed.",
	"A drill has not passed.", judgeDrillPassed)

func judgeDrillPassed(l *look) {
	l.todo = advice{"A controller failover must succeed before the migration becomes irreversible.",
		"Wait for the planned drill, or start one with `migrator drill`."}
	wanted := l.v.DrillsWanted
	if len(wanted) == 0 {
		l.unsure("the configured drills; at least one is required")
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

var wayBackGate = safety(WayBack, "MIG173", "The migration can be reverted.",
	"A revert is not safe.", judgeWayBack)

// judgeWayBack looks for what would make a revert crash: a broker's folder
// formatted during the migration (KAFKA-20762), or no epoch to build on.
func judgeWayBack(l *look) {
	l.todo = advice{"A broker whose log directory was formatted during the migration has meta.properties version 1 and cannot start in ZooKeeper mode (KAFKA-20762).",
		"Run `migrator node add --node ID` for each named broker. It rewrites the file as version 0, with broker.id, cluster.id and directory.id."}
	for _, n := range l.brokers() {
		dirs, ok := l.folders(n)
		for _, d := range dirs {
			switch {
			case !ok:
			case !d.Exists:
				if len(l.nodes) == 0 {
					l.todo = advice{"A revert would start this broker without its data.", "Check that its volumes are mounted. If a disk was replaced, run `migrator node replace --node ID`."}
				}
				l.bad("", "revert unsafe on %s: directory %s has no meta.properties", n.Name(), sanitize.Line(d.Dir))
			case d.Version != 0:
				l.nodes = append(l.nodes, n.ID)
				l.bad("", "revert unsafe on %s: directory %s has meta.properties version %d", n.Name(), sanitize.Line(d.Dir), d.Version)
			}
		}
	}
	if e, ok := use(l, "/controller_epoch", l.v.Snapshot.ZKEpoch); ok {
		if !e.Present {
			l.bad("", "/controller_epoch is absent: a ZooKeeper-mode controller would start at an epoch that the brokers reject")
		}
		l.pass("every broker's meta.properties is version 0, and /controller_epoch is %d", e.Value)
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
			l.todo = advice{"migrator deletes change notifications after it has seen them for 15 minutes.",
				"If their number does not fall, grant it delete permission on /config/changes, or delete the old ones with zookeeper-shell.sh; they are no longer read."}
		}
		l.bad("", "/config/changes has %d change notifications; at 150,000 or more, no broker can start in ZooKeeper mode", n)
	case ok && n > manyNotices:
		l.note("/config/changes has %d change notifications from other clients; at 150,000 or more, no broker can start in ZooKeeper mode. Find the client that changes configs so often", n)
	}
}

// refusedMaxAge is how long an answer to what ZooKeeper refuses counts: it is asked
// seldom, since each question is a write for the ensemble.
const refusedMaxAge = 5 * time.Minute

// DeniedWritesRemedy rules out setAcl, which would clear the check although a revert still fails.
const DeniedWritesRemedy = "Give migrator the brokers' ZooKeeper credentials, or those of a ZooKeeper super user. " +
	"Do not use setAcl instead: the listed znodes are only a sample, and Kafka gives its own ACL to each znode that it creates."

// mayGoBack wants the right to write Kafka's own znodes. Whoever changes ACLs or our
// login in the middle of a migration would learn it with all controllers stopped.
func (l *look) mayGoBack() {
	writes, ok := useAged(l, "whether ZooKeeper permits the writes of a revert", l.v.Snapshot.Refused, ageRule{limit: refusedMaxAge})
	if !ok || len(writes) == 0 {
		return
	}
	if len(l.problems) == 0 {
		l.todo = advice{"A revert would fail after all controllers have been stopped.", DeniedWritesRemedy}
	}
	l.bad("", "ZooKeeper rejects the writes that a revert needs: %s", sanitize.Line(listed(writes, ", ")))
}

const PostMigration = "state-post-migration"

var postMigrationGate = safety(PostMigration, "MIG174", "ZkMigrationState is POST_MIGRATION.",
	"The migration is not finalized.", judgePostMigration)

func judgePostMigration(l *look) {
	l.todo = advice{"The migration is finalized when a controller with migration disabled becomes active.",
		"If all controllers have restarted and the state is still MIGRATION, the active controller still has migration enabled: check its properties file."}
	if state, ok := l.state(); ok && state != cluster.StatePostMigration {
		l.bad("", "the state in the metadata log is %s", state)
	}
	l.lastLines(func(s cluster.MigrationState) bool { return s == cluster.StatePostMigration })
	l.pass("the state in the metadata log is POST_MIGRATION")
}
