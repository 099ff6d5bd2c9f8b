// Package observe runs the readers with deadlines and turns their answers into
// one snapshot. A reader that fails, hangs or cannot connect yields unknown
// facts with the cause, never an error for the whole round.
package observe

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote/startcheck"
)

// Limits of one reader. A round never waits longer than readLimit for a read, or
// a longer one of these, however many of them hang: one that hangs is not asked
// again meanwhile.
const (
	readLimit = 2 * time.Second
	// A busy broker takes seconds to tell of every partition, which is no failure.
	// One that cannot be reached at all is given up sooner, by the connection.
	brokerLimit = 6 * time.Second
	farLimit    = 6 * time.Second  // of a read on another machine
	scanLimit   = 30 * time.Second // of a whole reading of the topics in ZooKeeper
	closeWait   = 5 * time.Second
)

// Deps is what a round shows but does not read by itself. Nil functions leave
// their facts unknown.
type Deps struct {
	// Canary gives what our own client has seen; false while it does not run.
	Canary func() (canary.Stats, bool)
	// Preflight says what would make the migration stall, fail or lose data.
	Preflight func(context.Context, config.Migration, facts.Snapshot) (facts.Preflight, error)
	// Monitoring probes the metrics endpoints of the nodes.
	Monitoring func(context.Context, config.Migration, facts.Snapshot) []facts.NodeMetrics
	// SetRequestLogging turns the brokers' request loggers on or off during the watch for old clients.
	// It is the executor's: only the reader of a log notices in time that it grows too fast.
	SetRequestLogging func(ctx context.Context, on bool, brokers []int32) error

	Log *slog.Logger     // nil discards
	Now func() time.Time // nil is time.Now
}

// Want says what a round reads beyond what every round reads.
type Want struct {
	Files       bool    // every node's properties file, and the brokers' dynamic settings
	Meta        bool    // every node's meta.properties
	Topics      bool    // the last whole reading of the topics in ZooKeeper
	TopicsSoon  bool    // as Topics, and a new reading each second instead of every ten
	Size        bool    // the size of the metadata in ZooKeeper, at most some minutes old
	Quorum      bool    // DescribeQuorum and ApiVersions of each controller
	Log         bool    // the metadata log; implies Quorum. Without it what was read is forgotten: the quorum is gone
	WayBack     bool    // what a way back needs of ZooKeeper, at most a minute old
	Preflight   bool    // the findings of preflight, at most some minutes old
	Logins      bool    // whether the controllers can log in and the metrics endpoints answer, at most some minutes old
	MinISR      bool    // effective min.insync.replicas, at most a minute old
	CatchUp     bool    // how far out-of-sync replicas are behind, at most some seconds old
	Sessions    bool    // who else is connected to ZooKeeper
	Placeholder bool    // whether the takeover's placeholder topic exists
	Guards      bool    // whether ZooKeeper has the SCRAM guard users
	OldClients  bool    // which clients use requests that Kafka 4.x rejects
	Console     []int32 // nodes whose own output is read if their server log is silent
	Named       bool    // whom each broker takes for the controller
	Settings    []int32 // brokers that are asked what they run with
	Lines       []int32 // nodes whose logs are followed from their mark on
	Kept        []int32 // nodes whose copies of earlier files are read
	Own         []int32 // the batch that the operator's own command is asked about
	// OwnEnv is the environment of that command, which runs if it is set. A soak has no batch.
	OwnEnv []string
	// Offsets samples the applications' progress, and ZKCommits the offsets that are stored in ZooKeeper.
	Offsets, ZKCommits bool
	// Writes samples which partitions have producers that are not idempotent.
	Writes bool
	// Restarts times the brokers' last restarts by their server logs.
	Restarts bool
	// CompleteScan reads every znode in each scan, not only those that have changed.
	CompleteScan bool
	// Idle is set while no node is about to be stopped.
	Idle bool
	// Batch are the nodes of the open step, whose remote log metadata a gate may be waiting for.
	Batch []int32
	// Probes compares each broker with a sample of the cluster's metadata.
	Probes bool
	// Errors are the nodes whose server logs are searched for errors.
	Errors []int32
	// Machines are the nodes whose machine is looked at again (running command,
	// files); the others keep what an earlier round saw, with its time. Nil: all.
	Machines []int32
	// Rest: a node's running command need not be run for
	// an answer that is known otherwise, or a few seconds old.
	Rest bool
	// Restarting are the nodes to which Rest does not apply.
	Restarting []int32
	// Headless: the cluster has no controller, on purpose and for as short as can
	// be. What brokers hand on to one is not asked: they would let the round wait.
	Headless bool
	// Yield: Kafka is working through ZooKeeper, so reads that grow with the cluster keep their last answer.
	Yield bool
	// Resume are those of Lines whose log command is started again if it was ended, and whose log
	// files are followed even without a mark. The earlier lines stay missing.
	Resume []int32
}

// Observer reads one cluster. It opens what it needs when it needs it and
// opens it again when that failed. Its methods may be called concurrently.
type Observer struct {
	m          config.Migration
	deps       Deps
	sources    sources
	limit      time.Duration // of one ordinary read
	rounds     chan struct{} // held by the one round that runs
	running    inFlight
	turns      chan struct{} // bounds how many nodes are read at once
	asked      chan struct{} // and of how many brokers something is asked
	machines   sync.Map      // of remote.Node by node id
	book       addressBook
	topics     kept[facts.ZKTopics]
	minISR     kept[minISRs]
	dynamic    kept[map[string]map[string]*string]
	size       kept[facts.ZKSize]
	notices    kept[int]
	restarts   kept[[]time.Duration]
	offsets    offsetSampler
	writes     writeSampler
	remoteLogs kept[facts.RemoteLogs]
	zkCommits  kept[facts.ZKCommits]
	refused    kept[[]string]
	finding    kept[facts.Preflight]
	own        kept[facts.Own]
	catchUp    *kept[facts.CatchUp]        // nil while no replica is behind; belongs to the round whose turn it is
	logins     *loginChecks                // nil unless wanted; belongs to the round whose turn it is
	monitoring *monitoringChecks           // likewise
	checker    startcheck.LoginChecker     // outlives logins, so that it remembers the rejected keytabs
	oldClients atomic.Pointer[clientWatch] // nil unless wanted
	logs       map[int32]*nodeLog          // one for each node of the inventory
	streams    streams                     // those whose log commands run
	marking    chan struct{}               // bounds how many of them are begun at once
	answers    map[int32]*lastAnswer
	// These belong to the round whose turn it is.
	newTopics newTopics
	prober    prober
	errors    map[int32]*loggedErrors
	seen      facts.Snapshot // machine facts of earlier rounds
	// ownAbout is the batch that the operator's own command was asked about.
	ownAbout []int32
	ownEnv   []string
	absent   map[string]time.Time // since when brokers do not know a topic that exists
	deleted  map[topicKey]bool    // topics that remain only in a broker's metadata cache
}

// New describes the cluster to read and waits for no connection: a cluster that
// is down is unknown facts. It fails only for addresses that make no sense.
func New(m config.Migration, deps Deps) (*Observer, error) {
	if m.ZooKeeper.Connect == "" || len(m.Kafka.Bootstrap) == 0 {
		return nil, fmt.Errorf("observe %s: zookeeper.connect and kafka.bootstrap are required", m.Name)
	}
	s, err := open(m)
	if err != nil {
		return nil, fmt.Errorf("observe %s: %w", m.Name, err)
	}
	return newObserver(m, deps, s), nil
}

func newObserver(m config.Migration, deps Deps, s sources) *Observer {
	if deps.Now == nil {
		deps.Now = time.Now
	}
	if deps.Log == nil {
		deps.Log = slog.New(slog.DiscardHandler)
	}
	o := &Observer{
		m: m, deps: deps, sources: s, limit: readLimit,
		rounds: make(chan struct{}, 1), turns: make(chan struct{}, nodesAtOnce), asked: make(chan struct{}, brokersAtOnce), marking: make(chan struct{}, nodesAtOnce),
		logs: make(map[int32]*nodeLog, len(m.Nodes)), answers: make(map[int32]*lastAnswer, len(m.Nodes)),
	}
	for _, n := range m.Nodes {
		o.logs[n.ID], o.answers[n.ID] = newNodeLog(n), &lastAnswer{}
	}
	return o
}

// Close ends what still runs and closes all connections. A read that does not
// end in closeWait is named in the error.
func (o *Observer) Close() error {
	var hung error
	if names := o.running.stop(closeWait); len(names) > 0 {
		hung = fmt.Errorf("observe %s: still running: %v", o.m.Name, names)
	}
	if w := o.oldClients.Swap(nil); w != nil {
		ctx, cancel := context.WithTimeout(context.Background(), closeWait)
		defer cancel()
		if err := o.setRequestLogging(ctx, false, cluster.IDs(o.m.Inventory().Brokers)...); err != nil {
			o.deps.Log.Warn("request loggers not turned off", "error", err)
		}
		if hung == nil {
			w.close()
		}
	}
	return errors.Join(hung, o.endStreams(), o.endMachines(), o.sources.close())
}

// Round reads everything that want asks for at once and returns when the last
// read has answered or run out of time. Rounds take turns; one that gets none
// before ctx ends knows nothing.
func (o *Observer) Round(ctx context.Context, want Want) facts.Snapshot {
	select {
	case o.rounds <- struct{}{}:
		defer func() { <-o.rounds }()
	case <-ctx.Done():
		return facts.Snapshot{Begun: o.deps.Now()}
	}
	want.Quorum = want.Quorum || want.Log
	want.Topics = want.Topics || want.TopicsSoon
	if !want.Log {
		o.sources.controllers.forget()
	}
	o.endUnheard(ctx, want)
	s := facts.Snapshot{Begun: o.deps.Now()}
	r := newRound(len(o.m.Inventory().Controllers))

	o.collect(ctx, &s, slices.Concat(
		o.zookeeperReads(want),
		o.brokerReads(r, want),
		o.apiReads(r, want),
		o.quorumReads(r, want),
		o.nodeReads(want),
		o.keptCopyReads(want),
		o.lineReads(want),
		o.keptReads(ctx, want),
		o.gateCommandReads(ctx, want),
		[]read{o.namesRead(r)},
	))
	o.keepMachines(&s, want)
	o.canary(&s)
	if want.Log {
		s.Log = logOfLeader(s, o.m.Inventory().Controllers)
	}
	o.dropDeletedTopics(ctx, &s, r)
	o.probeBrokers(ctx, &s, r, want)
	o.readMinISR(ctx, &s, r, want)
	o.wholeMetadata(ctx, &s, r)
	o.learnTopics(ctx, &s, r.minISR)
	o.dateDeletions(ctx, &s)
	markReassignments(&s)
	s.KeepPartitions()
	o.readRestarts(ctx, &s, want)
	o.sampleOffsets(ctx, &s, want)
	o.sampleWrites(ctx, &s, want)
	o.sampleRemoteLogs(ctx, &s, want)
	o.measureCatchUp(ctx, &s, want)
	o.watchClients(ctx, &s, want)
	o.mayGoBack(ctx, &s, want)
	o.preflight(ctx, &s, want)
	o.checkLogins(ctx, &s, want)
	o.checkMonitoring(ctx, &s, want)
	o.readErrors(ctx, &s, want)
	return s
}

// canary copies what our own client has seen; that needs no waiting.
func (o *Observer) canary(s *facts.Snapshot) {
	const source = "canary"
	if o.deps.Canary == nil {
		s.CanaryStats = facts.Unknown[facts.Canary]("the canary is not running", source, s.Begun)
		return
	}
	begun := o.deps.Now()
	stats, ok := o.deps.Canary()
	if !ok {
		s.CanaryStats = facts.Unknown[facts.Canary]("the canary has not started yet", source, begun)
		return
	}
	s.CanaryStats = facts.Known(canaryFact(stats), source, begun)
}
