package gates

import (
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
)

const SoakWhole = "soak-whole"

var soakWholeGate = safety(SoakWhole, "MIG171", "The soak is complete.",
	"The soak is not complete.", judgeSoakWhole)

func judgeSoakWhole(l *look) {
	l.todo = advice{"The soak shows that dual write is stable over time.",
		"Wait for it to complete. " + cmdline.For(l.migration(), "migrator status").Code() + " shows anything that pauses the clock."}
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
		"Wait for the planned drill, or start one with " + cmdline.For(l.migration(), "migrator migration drill").Code() + "."}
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
	"A revert is not safe.", judgeWayBack).
	with(Profile{Traits: RepairedByJoin, Remedy: RejoinBroker})

// judgeWayBack checks for conditions that would make a revert fail, such as a broker log directory
// that was formatted during the migration (KAFKA-20762) or a missing /controller_epoch.
func judgeWayBack(l *look) {
	l.todo = advice{"A broker whose log directory was formatted during the migration has meta.properties version 1 and cannot start in ZooKeeper mode (KAFKA-20762).",
		"Run " + cmdline.For(l.migration(), "migrator node add --node ID").Code() + " for each named broker. It rewrites the file as version 0, with broker.id, cluster.id and directory.id."}
	for _, n := range l.brokers() {
		dirs, ok := l.folders(n)
		for _, d := range dirs {
			switch {
			case !ok:
			case !d.Exists:
				if len(l.nodes) == 0 {
					l.todo = advice{"A revert would start this broker without its data.", "Check that its volumes are mounted. If a disk was replaced, run " + cmdline.For(l.migration(), "migrator node replace --node ID").Code() + "."}
					if slices.Contains(l.v.Settings.NoNodePlan, n.ID) {
						l.todo.action = "Check that its volumes are mounted. If a disk was replaced, create version 0 of meta.properties on it, and start the broker only when each of its partitions has another leader."
					}
				}
				l.bad("", "revert unsafe on %s: directory %s has no meta.properties", n.Name(), sanitize.Line(d.Dir))
			case d.Version != 0:
				if slices.Contains(l.v.Settings.NoNodePlan, n.ID) {
					l.todo.action = "In each named meta.properties, set version=0 and rename node.id to broker.id. Keep cluster.id and directory.id."
				}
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
	l.checkRevertPermissions()
	l.checkChangeNotifications()
	l.checkKRaftOnlyConfigs()
}

const (
	// Kafka's ZooKeeper client accepts responses of up to 4 MB, which the names of 149,796 change
	// notifications fill. A broker that starts in ZooKeeper mode lists them and then loses its
	// session on every attempt. Kafka does not delete them while all brokers are in KRaft mode.
	notificationFailThreshold = 100_000
	notificationWarnThreshold = 20_000
)

// checkChangeNotifications verifies that brokers can still list /config/changes, which a revert
// requires.
func (l *look) checkChangeNotifications() {
	n, ok := peek(l, l.v.Snapshot.Notices)
	switch {
	case ok && n > notificationFailThreshold:
		if len(l.problems) == 0 {
			l.todo = advice{"migrator deletes change notifications after it has seen them for 15 minutes.",
				"If their number does not fall, grant it delete permission on /config/changes, or delete the old ones with zookeeper-shell.sh; they are no longer read."}
		}
		l.bad("", "/config/changes has %d change notifications; at 150,000 or more, no broker can start in ZooKeeper mode", n)
	case ok && n > notificationWarnThreshold:
		l.note("/config/changes has %d change notifications from other clients; at 150,000 or more, no broker can start in ZooKeeper mode. Find the client that changes configs so often", n)
	}
}

// writeProbeMaxAge is how long the result of the ZooKeeper permission check stays valid. The check
// runs rarely, because each probe is a write for the ensemble.
const writeProbeMaxAge = 5 * time.Minute

// DeniedWritesRemedy rules out setAcl, which would clear the check although a revert still fails.
const DeniedWritesRemedy = "Give migrator the brokers' ZooKeeper credentials, or those of a ZooKeeper super user. " +
	"Do not use setAcl instead: the listed znodes are only a sample, and Kafka gives its own ACL to each znode that it creates."

// checkRevertPermissions requires permission to write Kafka's znodes. Otherwise, a change to the
// ACLs or to migrator's credentials during the migration would surface only after a revert has
// stopped all controllers.
func (l *look) checkRevertPermissions() {
	writes, ok := useAged(l, "whether ZooKeeper permits the writes of a revert", l.v.Snapshot.Refused, ageRule{limit: writeProbeMaxAge})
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
