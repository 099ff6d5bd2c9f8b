package gates

import (
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/plan"
)

const ClusterID = "cluster-id" // /cluster/id is the one this migration is bound to

var clusterIDGate = safety(ClusterID, "MIG101", "ZooKeeper contains the cluster that this migration is bound to.",
	"ZooKeeper contains a different cluster than before.", judgeClusterID)

func judgeClusterID(l *look) {
	l.todo = advice{"These znodes do not belong to the cluster that this migration started with, so further steps would affect the wrong cluster.",
		"Correct zookeeper.connect (host, port and chroot) in migrations.yaml."}
	id, ok := use(l, "/cluster/id", l.v.Snapshot.ClusterID)
	want := l.v.Settings.ClusterID
	switch {
	case !ok:
	case id == "":
		l.bad("", "/cluster/id is empty")
	case want == "":
		l.pass("cluster %s, to which this migration will be bound", sanitize.Line(id))
	case id != want:
		l.bad("", "/cluster/id is %s, but this migration is bound to %s", sanitize.Line(id), want)
	default:
		l.pass("cluster %s", sanitize.Line(id))
	}
}

const OneDriver = "one-driver" // this service alone drives the cluster

var oneDriverGate = safety(OneDriver, "MIG102", "No other migrator service manages the cluster.",
	"Another migrator service manages this cluster.", judgeOneDriver).
	with(Profile{Traits: Served | HoldsHandover})

func judgeOneDriver(l *look) {
	l.todo = otherDriverAction
	if l.v.Onward && l.zooKeeperEnded() {
		l.pass("ZooKeeper is stopped, so the lock no longer exists")
		return
	}
	d, ok := use(l, "the driver lock", l.v.Snapshot.Driver)
	switch {
	case !ok:
	case d.Held:
		l.pass("this service holds the driver lock")
	default:
		l.todo = advice{action: LockAction(d)}
		l.bad("", "%s", WithoutLock(d))
	}
}

var otherDriverAction = advice{"Two services that manage one cluster could restart nodes at the same time.",
	"Stop the other one if this service should run the migration. The lock of a dead service is released when its ZooKeeper session expires, after about 10 seconds."}

// StaleJournalAction tells the operator what to do about an out-of-date data directory.
const StaleJournalAction = "Stop this service and use the newest data directory. If that directory is lost, start the service with an empty data directory to adopt the cluster."

// WithoutLock explains why a service does not hold the driver lock.
func WithoutLock(d facts.Driver) string {
	switch {
	case d.Stale != "" && d.Owner != "":
		return "the cluster is managed by " + sanitize.Line(d.Owner) + ", and this data directory is out of date: " + d.Stale
	case d.Stale != "":
		return "this data directory is out of date: " + d.Stale
	case d.Owner != "":
		return "the cluster is managed by " + sanitize.Line(d.Owner)
	default:
		return "this service does not hold the driver lock"
	}
}

// LockAction tells the operator of a service without the driver lock what to do.
func LockAction(d facts.Driver) string {
	if d.Stale != "" {
		return StaleJournalAction
	}
	return otherDriverAction.String()
}

const Inventory = "inventory" // registered nodes are those of migrations.yaml

var inventoryGate = safety(Inventory, "MIG103", "The registered nodes match migrations.yaml.",
	"The registered nodes do not match migrations.yaml.", judgeInventory).
	with(Profile{Traits: FailsWithNode})

func judgeInventory(l *look) {
	l.todo = advice{"No plan would restart a node that is missing from migrations.yaml.",
		"List the node in migrations.yaml and reload the service. If it does not belong to this cluster, stop and unregister it."}
	inv := l.v.Settings.Inventory
	brokers, controllers := cluster.IDs(slices.Concat(l.brokers(), inv.Lost)), cluster.IDs(inv.Controllers)
	if ids, ok := l.registered(); ok {
		extra, _ := compareIDs(keys(ids), brokers)
		_, missing := compareIDs(keys(ids), cluster.IDs(inv.Brokers))
		if len(extra) > 0 {
			l.bad("", "registered in /brokers/ids but not in migrations.yaml: %s", idList(extra))
		}
		// Later a broker may be down for its restart, or in KRaft mode; a way back
		// begins with the brokers that are down.
		rolls := l.v.Step != nil && l.v.Step.Kind == plan.Roll
		if !l.v.Revert && !rolls && l.v.Phase == cluster.Initial && l.v.Plan.Index() <= cluster.Initial.Index() && len(missing) > 0 {
			l.todo = advice{"Kafka waits indefinitely for an absent broker that has replicas assigned.", "Start the broker, or correct migrations.yaml and reload the service."}
			l.bad("", "in migrations.yaml but not in /brokers/ids: %s", idList(missing))
			l.headline("A broker is not registered in ZooKeeper.")
		}
	}
	lg, ok := peek(l, l.v.Snapshot.Log)
	// The way back from a copy that halted the controllers needs no quorum, and
	// must not wait for one.
	if !ok && l.quorumInUse() && l.v.Plan != cluster.Initial {
		lg, ok = use(l, "metadata log", l.v.Snapshot.Log)
	}
	if ok {
		l.strangeBrokers(lg.Image.Brokers, brokers)
		l.strangeControllers(keys(lg.Image.Controllers), controllers)
	}
	l.pass("every registered node is in migrations.yaml: brokers %s, controllers %s", idList(brokers), idList(controllers))
}

// strangeBrokers: registered is not alive. Of a broker that was taken out for good
// the registration stays, fenced, until somebody removes it.
func (l *look) strangeBrokers(registered map[int32]kraftlog.Broker, known []int32) {
	extra, _ := compareIDs(keys(registered), known)
	var alive []int32
	for _, id := range extra {
		if !registered[id].Fenced {
			alive = append(alive, id)
			continue
		}
		l.note("broker %[1]d is still registered but not running; if it is permanently gone, run: kafka-cluster.sh unregister --bootstrap-server HOST:PORT --id %[1]d", id)
	}
	if len(alive) > 0 {
		l.bad("", "brokers registered in the metadata log but not in migrations.yaml: %s", idList(alive))
	}
}

// strangeControllers: Kafka 3.9 knows no way to take a controller's registration
// back. That of one which is stopped again stays in this quorum's log for good
// and does no harm; it must not bar the way back.
func (l *look) strangeControllers(registered, known []int32) {
	extra, _ := compareIDs(registered, known)
	if len(extra) == 0 {
		return
	}
	leader, ok := l.leader()
	if !ok {
		return
	}
	var following []int32
	for _, id := range extra {
		if !InQuorum(leader, id) {
			l.note("controller %d is registered but no longer follows the quorum", id)
			continue
		}
		following = append(following, id)
	}
	if len(following) > 0 {
		l.bad("", "controllers registered in the metadata log but not in migrations.yaml: %s", idList(following))
	}
}

const FilesOurs = "files" // every file has the content we know

var filesOursGate = safety(FilesOurs, "MIG104", "Every node's properties file has the expected content.",
	"A node's properties file was modified outside migrator.", judgeFilesOurs).
	with(Profile{Traits: ForbidsStops, Remedy: AcceptEdit})

func judgeFilesOurs(l *look) {
	l.todo = advice{"Another tool, such as configuration management, changed the file, so the node could restart in the wrong mode.",
		"Disable that tool and restore the content (" + cmdline.For(l.migration(), "migrator node file --node ID").Code() + " prints it). If the edit does not affect the migration, accept it with " + cmdline.For(l.migration(), "migrator node accept").Code() + "."}
	count := 0
	for _, n := range l.v.Settings.Inventory.Nodes() {
		want, ok := l.v.Expected[n.ID]
		if !ok || (l.inBatch(n.ID) && l.v.Step.Opened) {
			continue // the open batch's files are being written
		}
		if l.v.Member != nil && n.Role == cluster.Broker {
			if running, known := peek(l, l.v.Snapshot.Running[n.ID]); known && !running {
				continue // it may be the next one to replace
			}
		}
		count++
		l.sameFile(n, want)
	}
	if l.harmless > 0 && l.harmless == len(l.problems) {
		l.todo = acceptEdits(l.migration())
	}
	if count == 0 {
		l.pass("no file content has been recorded yet")
		return
	}
	l.pass("%s unchanged", humanize.Count(count, "file is", "files are"))
}

// MissingFile is the headline for a properties file that is gone, as after a host was reinstalled.
const MissingFile = "A node's properties file is missing."

// sameFile compares a node's file with a hash; an empty one means that there is no file.
func (l *look) sameFile(n cluster.Node, want string) {
	f, ok := on(l, n, n.Name()+"'s properties file", l.v.Snapshot.Files)
	if !ok {
		return
	}
	have := f.SHA256
	if !f.Exists {
		have = ""
	}
	if have != want {
		l.bad("", "the properties file of %s has hash %s, expected %s", n.Name(), short(have), short(want))
		if !f.Exists {
			l.headline(MissingFile)
		}
		if l.v.Edits[n.ID].Harmless {
			l.harmless++
		}
	}
}

const FlagGuard = "flag-guard" // no controller without the migration flag while it must have it

var flagGuardGate = safety(FlagGuard, "MIG105", "No controller can finalize the migration by accident.",
	"A controller has migration disabled.", judgeFlagGuard).
	with(Profile{Traits: ForbidsStops | ForbidsControllerStarts, Remedy: EnableMigration})

// judgeFlagGuard watches the one thing that can end a migration by accident:
// the first controller without the flag that becomes active writes
// POST_MIGRATION, with brokers still on ZooKeeper or not (KIP-866, KAFKA-20960).
func judgeFlagGuard(l *look) {
	l.todo = advice{action: "Do not restart or fail over any controller now. If a controller without zookeeper.metadata.migration.enable becomes active, it finalizes the migration permanently: brokers that still use ZooKeeper are cut off, and no revert is possible. First restore the property in the file of each named controller. Then restart each one that is running without it, but never the active controller."}
	state, known := migrationState(l.v)
	switch {
	case l.v.Plan == cluster.Finalize:
		l.pass("the plan finalize disables migration on purpose")
		return
	case l.v.Step != nil && l.v.Step.Kind == plan.FlagBack:
		l.pass("the running plan enables migration again on the affected controllers")
		return
	case known && state == cluster.StatePostMigration:
		_, _ = peek(l, l.v.Snapshot.Log)
		l.pass("the state is POST_MIGRATION, so the property has no effect")
		return
	case l.v.Unadopted && known && state == cluster.StatePreMigration:
		l.pass("no metadata has been migrated yet, and the plan adopt enables migration on every controller")
		return
	case l.noQuorumYet():
		l.pass("no controller is running yet")
		return
	}
	guarded := 0
	for _, n := range l.controllers() {
		if slices.Contains(l.v.Stopped, n.ID) {
			l.note("%s is stopped by the plan", n.Name())
			continue
		}
		guarded++
		l.guardFlag(n)
	}
	if ids := FlagOnlyInFile(l.v.Snapshot, l.controllers()); len(ids) > 0 && len(ids) == len(l.problems) && state == cluster.StateMigration {
		l.restart = &ids[0]
		l.todo = advice{"If it becomes active, it finalizes the migration permanently. Its properties file has migration enabled.",
			fmt.Sprintf("Restart %s %s%s, and no other controller.", humanize.Plural(len(ids), "controller", "controllers"), humanize.Numbers(ids), humanize.Plural(len(ids), "", " one at a time"))}
	}
	l.pass("%s migration enabled, both at runtime and in the properties file", humanize.Count(guarded, "controller has", "controllers have"))
}

// FlagOnlyInFile returns the followers that run with migration disabled, and would restart with it enabled.
func FlagOnlyInFile(snap facts.Snapshot, controllers []cluster.Node) (ids []int32) {
	leader, known := snap.Leader(controllers).Get()
	for _, n := range controllers {
		mode, _ := snap.Mode(n).Get()
		file, _ := snap.Files[n.ID].Get()
		if known && n.ID != leader.ID && mode == cluster.KRaft && file.Mode == cluster.KRaftMigrating {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// noQuorumYet holds in initial while every controller is known not to run.
func (l *look) noQuorumYet() bool {
	if l.v.Phase != cluster.Initial {
		return false
	}
	for _, n := range l.v.Settings.Inventory.Controllers {
		if running, ok := peek(l, l.v.Snapshot.Running[n.ID]); !ok || running {
			return false
		}
	}
	return true
}

func (l *look) guardFlag(n cluster.Node) {
	mode, answers := peek(l, l.v.Snapshot.Mode(n))
	if answers && mode != cluster.KRaftMigrating {
		l.bad("", "%s is running with migration disabled", n.Name())
	}
	f, ok := on(l, n, n.Name()+"'s properties file", l.v.Snapshot.Files)
	switch {
	case !ok && !answers:
		l.unsure("%s's mode: %s", n.Name(), sanitize.Cause(fresh(l.v, l.v.Snapshot.Mode(n)).Cause()))
	case !ok:
	case !f.Exists || f.Mode != cluster.KRaftMigrating:
		l.bad("", "the properties file of %s has migration disabled, which takes effect at its next start", n.Name())
	case !answers:
		l.note("%s has not reported its current mode, so only its properties file was checked", n.Name())
	}
}
