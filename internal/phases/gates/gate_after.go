package gates

import (
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

const Running = "running"

var runningGate = aboutBatch("node", safety(Running, "MIG151", "The processes of the batch are running.",
	"is not running.", judgeRunning))

func judgeRunning(l *look) {
	l.todo = advice{"It has not been started yet, or its process has exited.",
		"If it was started, check its server log; the previous properties file is kept next to the new one. Fix the cause and run " + cmdline.For(l.migration(), "migrator retry").Code() + " to start the node again, or revert."}
	if !l.needStep() {
		return
	}
	for _, n := range l.batch() {
		if running, ok := on(l, n, "whether "+n.Name()+" is running", l.v.Snapshot.Running); ok && !running {
			l.bad("", "%s is not running", n.Name())
			if slices.Contains(l.v.Settings.Pods, n.ID) {
				l.todo = advice{"Its pod is pending, as during a node drain, or its container has exited.",
					"Check the pod with `kubectl describe pod`. Once it runs, run " + cmdline.For(l.migration(), "migrator retry").Code() + " if the plan is blocked."}
			}
		}
	}
	l.pass("%s", running(l.v.Step.Batch))
}

func running(ids []int32) string {
	if len(ids) == 1 {
		return fmt.Sprintf("node %d is running", ids[0])
	}
	return "nodes " + idList(ids) + " are running"
}

const Restarted = "restarted"

var restartedGate = aboutBatch("node", safety(Restarted, "MIG152", "The nodes of the batch have restarted and registered.",
	"has not registered yet.", judgeRestarted, Running, NoControllerFault)).
	with(Profile{Traits: ProvesRejoin})

// judgeRestarted takes nobody's word: a new registration and the node's own
// start line say that the process is a new one.
func judgeRestarted(l *look) {
	l.todo = advice{"The start command finished, but no new process has joined the cluster.",
		"Wait for the node to register. If it does not, check its server log."}
	if !l.needStep() {
		return
	}
	for _, n := range l.batch() {
		switch {
		case n.Role == cluster.Controller:
			l.newController(n)
		case l.v.Step.Mode == cluster.KRaft:
			l.newKRaftBroker(n)
		case l.v.Step.Mode == cluster.ZK || l.v.Step.Mode == cluster.ZKMigrating:
			l.newZKBroker(n)
		default:
			l.unsure("the expected mode of %s", n.Name())
		}
		l.startLine(n)
	}
	l.pass("%s with a new registration", running(l.v.Step.Batch))
}

// startLine wants the node's own start line. Without readable logs two other
// signals must agree: its registration, and that it answers itself; and there
// must have been an earlier registration to tell the new one from. A controller is
// restarted to gain or to lose the migration flag, and each process says by itself
// which it has: with the wanted one it is not the earlier process.
func (l *look) startLine(n cluster.Node) {
	lines, ok := on(l, n, n.Name()+"'s server log", l.v.Snapshot.Lines)
	switch {
	case !ok || lines.Started:
	case lines.Silent && !lines.Unsupported && l.responds(n):
		l.note("%s responds, but has written nothing to its server log since its start: check its logging configuration", n.Name())
		l.loglessStart(n, lines)
	case lines.Console != "" && !lines.Unsupported:
		l.bad("", "%s has not logged a startup since it was stopped; %s", n.Name(), lines.Console)
	case !lines.Unsupported:
		l.bad("", "%s has not logged a startup since it was stopped", n.Name())
	default:
		l.loglessStart(n, lines)
	}
}

func (l *look) responds(n cluster.Node) bool {
	_, ok := peek(l, l.v.Snapshot.API[n.ID])
	return ok
}

func (l *look) loglessStart(n cluster.Node, lines facts.Lines) {
	switch {
	case n.Role == cluster.Controller:
		if mode, ok := l.mode(n); ok && mode == l.v.Step.Mode {
			l.note("%s %s, but it responds in mode %s", n.Name(), logless(lines), mode)
		}
	default:
		_, _ = use(l, n.Name()+"'s ApiVersions", l.v.Snapshot.API[n.ID])
		_, hadCzxid := l.v.Step.Baseline.Czxid[n.ID]
		_, hadIncarnation := l.v.Step.Baseline.Incarnation[n.ID]
		if !hadCzxid && !hadIncarnation && l.v.Member == nil {
			l.unsure("%s %s, and there is no earlier registration to compare with", n.Name(), logless(lines))
		}
	}
}

// logless says why a node's silence proves nothing.
func logless(lines facts.Lines) string {
	if lines.Silent && !lines.Unsupported {
		return "has a silent server log"
	}
	if lines.Why == "" {
		return "has no readable server log"
	}
	return "has an incomplete server log (" + sanitize.Line(lines.Why) + ")"
}

func (l *look) newZKBroker(n cluster.Node) {
	ids, ok := l.registered()
	if ok {
		reg, present := ids[n.ID]
		before, was := l.v.Step.Baseline.Czxid[n.ID]
		switch {
		case !present:
			l.bad("", "%s is not in /brokers/ids", n.Name())
		case was && reg.Czxid <= before:
			l.bad("", "%s's entry in /brokers/ids is from its previous process (czxid %d)", n.Name(), reg.Czxid)
		}
	}
	if l.v.Step.Mode != cluster.ZKMigrating || !l.quorumInUse() {
		return
	}
	if reg, ok := l.newBrokerRecord(n); ok && !reg.migrating {
		l.bad("", "%s is registered as a KRaft broker", n.Name())
	}
}

func (l *look) newKRaftBroker(n cluster.Node) {
	if ids, ok := l.registered(); ok {
		if _, present := ids[n.ID]; present {
			l.bad("", "%s is still in /brokers/ids", n.Name())
		}
	}
	if reg, ok := l.newBrokerRecord(n); ok && reg.migrating {
		l.bad("", "%s is registered as a ZooKeeper broker", n.Name())
	}
}

type brokerRecord struct{ migrating bool }

// newBrokerRecord finds a registration in the metadata log that is new and unfenced.
func (l *look) newBrokerRecord(n cluster.Node) (brokerRecord, bool) {
	lg, ok := use(l, "metadata log", l.v.Snapshot.Log)
	if !ok {
		return brokerRecord{}, false
	}
	reg, present := lg.Image.Brokers[n.ID]
	before, was := l.v.Step.Baseline.Incarnation[n.ID]
	switch {
	case !present:
		l.bad("", "%s is not registered in the metadata log%s", n.Name(), l.refused(n))
	case was && reg.Incarnation == before:
		l.bad("", "%s's registration in the metadata log is from its previous process%s", n.Name(), l.refused(n))
	case reg.Fenced:
		l.bad("", "%s is registered but fenced", n.Name())
	default:
		return brokerRecord{migrating: reg.MigratingZK}, true
	}
	return brokerRecord{}, false
}

func (l *look) newController(n cluster.Node) {
	lg, ok := use(l, "metadata log", l.v.Snapshot.Log)
	if !ok {
		return
	}
	reg, present := lg.Image.Controllers[n.ID]
	before, was := l.v.Step.Baseline.Incarnation[n.ID]
	wantFlag := l.v.Step.Mode == cluster.KRaftMigrating
	switch {
	case l.v.Step.Mode != cluster.KRaft && !wantFlag:
		l.unsure("the expected mode of %s", n.Name())
	case !registersControllers(lg):
		l.unregisteredController(n)
	case !present:
		l.bad("", "%s is not registered in the metadata log", n.Name())
	case was && reg.Incarnation == before:
		l.bad("", "%s's registration in the metadata log is from its previous process", n.Name())
	case reg.ZkMigrationReady != wantFlag:
		l.bad("", "%s registered with zkMigrationReady=%t, expected %t", n.Name(), reg.ZkMigrationReady, wantFlag)
	}
}

// unregisteredController: at an old metadata.version what it says itself must do.
func (l *look) unregisteredController(n cluster.Node) {
	if mode, ok := l.mode(n); ok && mode != l.v.Step.Mode {
		l.bad("", "%s is running in mode %s, expected %s", n.Name(), mode, l.v.Step.Mode)
	}
}

const ModeReached = "mode-reached"

var modeReachedGate = aboutBatch("node", safety(ModeReached, "MIG153", "The batch is running in the planned mode.",
	"is running in the wrong mode.", judgeModeReached, Running)).
	with(Profile{Traits: ProvesRejoin})

func judgeModeReached(l *look) {
	l.todo = advice{"The node did not start with the properties file that migrator wrote.",
		"Check whether its start command reads a different file, or whether another tool rewrote the file before the start."}
	if !l.needStep() {
		return
	}
	if l.v.Step.Mode == "" {
		l.unsure("the expected mode of the batch")
		return
	}
	for _, n := range l.batch() {
		if mode, ok := l.mode(n); ok && mode != l.v.Step.Mode {
			l.bad("", "%s is running in mode %s, expected %s", n.Name(), mode, l.v.Step.Mode)
		}
	}
	l.pass("%s in mode %s", running(l.v.Step.Batch), l.v.Step.Mode)
}

const CaughtUp = "caught-up"

var caughtUpGate = aboutBatch("node", safety(CaughtUp, "MIG154", "The batch has caught up with the metadata log.",
	"has not caught up with the metadata log.", judgeCaughtUp, Running, NoControllerFault, Restarted)).
	with(Profile{Summary: "it has not fetched all committed metadata records"})

func judgeCaughtUp(l *look) {
	l.todo = advice{"The node is behind the metadata log and uses outdated metadata.",
		"Wait for it to catch up. If it makes no progress, check its connection to the active controller."}
	if !l.needStep() {
		return
	}
	mark := l.v.Step.Baseline.HighWatermark
	switch {
	case mark == nil:
		l.pass("no metadata log was in use when the step started, so there is nothing to catch up with")
		return
	case l.v.Step.Mode == cluster.ZK:
		l.pass("brokers in ZooKeeper mode do not follow a metadata log")
		return
	}
	leader, ok := l.leader()
	if !ok {
		return
	}
	voters, observers := byID(leader.Voters), byID(leader.Observers)
	for _, n := range l.batch() {
		followers := observers
		if n.Role == cluster.Controller {
			followers = voters
		}
		l.reached(n, followers, leader, *mark)
	}
	l.pass("%s, caught up with the metadata log past offset %d", running(l.v.Step.Batch), *mark)
}

func (l *look) reached(n cluster.Node, followers map[int32]facts.Replica, leader facts.LeaderView, mark int64) {
	r, ok := followers[n.ID]
	switch {
	case !ok:
		l.bad("", "%s is not fetching from the quorum", n.Name())
	case silent(leader, r) > fetchSilence:
		l.bad("", "%s last fetched the metadata log %s ago", n.Name(), humanize.Duration(silent(leader, r)))
	case r.LogEndOffset < mark:
		l.bad("", "%s is at offset %d of the metadata log; offset %d was committed when the step started", n.Name(), r.LogEndOffset, mark)
	}
}

const Elections = "elections"

var electionsGate = safety(Elections, "MIG156", "The partitions that the batch led have elected new leaders.",
	"Partition leaders have not moved yet.", judgeElections, Running, NoControllerFault, Restarted)

// judgeElections proves that leaders can still be elected: with a bad epoch
// metadata showed full ISRs while no election succeeded (KAFKA-20488).
func judgeElections(l *look) {
	l.todo = advice{"The partitions that the batch led have had no leader election since the restart.",
		"If their leader epoch does not change, the controller's elections are being rejected: do not restart more nodes, and search the controller's log for 'Aborted leader election' (KAFKA-20488). If there is no such line and the controller changed during the restart, no controller was available to run the elections: restart the brokers of the batch again with " + cmdline.For(l.migration(), "migrator node restart --node ID").Code() + ", and the step continues."}
	if !l.needStep() {
		return
	}
	led := 0
	for _, p := range l.v.Step.Baseline.Led {
		if l.inBatch(p.Node) {
			led++
		}
	}
	if led == 0 {
		l.pass("the batch led no partitions when the step started")
		return
	}
	partitions, ok := l.partitions()
	if !ok {
		return
	}
	l.compareEpochs(partitions, led)
}

func (l *look) compareEpochs(partitions []facts.Partition, led int) {
	const maxNamed = 5
	type id struct {
		topic  string
		number int32
	}
	before := map[id]Led{}
	for _, p := range l.v.Step.Baseline.Led {
		if l.inBatch(p.Node) {
			before[id{p.Topic, p.Partition}] = p
		}
	}
	var behind []string
	found := 0
	for _, p := range partitions {
		old, sampled := before[id{p.Topic, p.Partition}]
		switch {
		case !sampled, old.TopicID != "" && p.ID() != "" && old.TopicID != p.ID(): // deleted and created again
			continue
		case p.LeaderEpoch <= old.Epoch:
			behind = append(behind, fmt.Sprintf("%s (epoch %d)", partitionName(p.Topic, p.Partition), p.LeaderEpoch))
		}
		found++
	}
	if len(behind) > 0 {
		l.bad("", "%d of %d sampled partitions have had no leader election: %s", len(behind), led, listed(behind[:min(maxNamed, len(behind))], ", "))
	}
	if found == 0 {
		l.pass("none of the %d sampled partitions exists anymore", led)
		return
	}
	l.pass("%s that the batch led had a leader election", humanize.Count(found, "sampled partition", "sampled partitions"))
	if found < led {
		l.note("%d no longer exist", led-found)
	}
}

const NoFatal = "no-fatal-line"

var noFatalGate = aboutBatch("node", safety(NoFatal, "MIG157", "The batch has logged no fatal error.",
	"logged a fatal error.", judgeNoFatal))

func judgeNoFatal(l *look) {
	l.todo = advice{"A node does not recover from this error automatically.",
		"Read the server log around this line before you restart another node."}
	if !l.needStep() {
		return
	}
	for _, n := range l.batch() {
		lines, ok := on(l, n, n.Name()+"'s server log", l.v.Snapshot.Lines)
		switch {
		case !ok:
		case n.Role == cluster.Broker && lines.Dropped != "":
			l.bad("", "%s discarded its dynamic configs: %q", n.Name(), sanitize.Line(lines.Dropped))
		case n.Role == cluster.Broker && lines.Unapplied != "":
			l.todo = advice{"The broker keeps its previous configs while it runs, but at its next start it would discard all dynamic configs, including retention. The next lines of its server log name the config that Kafka rejected.",
				fmt.Sprintf("Correct or delete it with kafka-configs.sh. Only then run %s, and the step continues.", cmdline.For(l.migration(), "migrator node restart --node %v", n.ID).Code())}
			l.bad("", "%s rejected a dynamic config change: %q", n.Name(), sanitize.Line(lines.Unapplied))
		case len(lines.Fatal) > 0: // also when other lines are missing
			l.bad("", "%s logged %q (%s in total)", n.Name(), sanitize.Line(lines.Fatal[len(lines.Fatal)-1]), humanize.Count(len(lines.Fatal), "line", "lines"))
		case lines.Unsupported:
			// Without logs, that it runs and answers must do.
			if running, ok := on(l, n, "whether "+n.Name()+" runs", l.v.Snapshot.Running); ok && !running {
				l.bad("", "%s %s and is not running", n.Name(), logless(lines))
			}
			_, _ = use(l, n.Name()+"'s ApiVersions", l.v.Snapshot.API[n.ID])
			l.note("%s %s, but it is running and responds", n.Name(), logless(lines))
		}
	}
	l.pass("no fatal error since the step started")
}
