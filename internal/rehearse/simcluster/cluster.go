// Package simcluster is a Kafka cluster in memory that keeps the rules a
// migration relies on: a ZooKeeper tree, a metadata quorum with elections and
// epochs, the copy, asynchronous dual write, registrations, in sync replicas
// and restart times. It is no Kafka: it moves no records. It answers through
// the interfaces that the orchestrator observes and acts through, and lives in
// the time of package time, so that testing/synctest makes hours pass at once.
package simcluster

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/plan"
)

// Options describe the cluster. The zero Options are three brokers and three
// controllers with a few topics, as fast as they were measured.
type Options struct {
	Name            string        // of the migration
	ClusterID       string        // empty: the same for all clusters
	Domain          string        // appended to each host name, so that clusters share no host
	Brokers         int           // 0: three
	Controllers     int           // 0: three
	Topics          []Topic       // nil: some
	Soak            time.Duration // in dual-write; 0: thirty seconds
	Hooks           bool          // with hooks around plans and nodes
	LogCommands     bool          // a command brings each node's log: what it said before a life of the service is lost
	NoLogs          bool          // every node has `logs: none`
	FailedElections int32         // before the quorum's first leader; they put its epoch ahead of /controller_epoch
	Manager         Manager
	AcksOne         string          // a topic that has a producer with acks=1
	Tiered          bool            // the brokers have tiered storage
	Notices         bool            // each change of the canary leaves a notification in ZooKeeper
	Manual          []int32         // nodes that a person drives
	ByRack          bool            // the brokers of a rack restart together
	Roll            config.Roll     // replaces the default
	Spread          float64         // the standard deviation of the logarithm of Restart
	Racks           int             // 0: three
	From            string          // the version at the beginning of a journey to 4.x; empty: none
	To              string          // the version at its end; empty: the newest
	Route           string          // of it
	Procedure       string          // empty: tuned
	DrillPhases     []cluster.Phase // nil: dual-write
	Restart         time.Duration   // from a broker's stop until it serves again; 0: some seconds
	Seed            uint64          // of all durations and choices
	Speed           float64         // how many times faster the nodes are; 0: once
	CopyTime        time.Duration   // of the metadata migration; 0: under a second
	Size            facts.ZKSize    // gives the metadata migration and each full sync the time of the cost model; Topics is ignored
	HookTime        time.Duration   // of each hook; 0: under a second
	Reading         time.Duration   // what one round of reading takes; 0: twenty milliseconds
}

// Topic is one topic of the cluster at its beginning.
type Topic struct {
	Name       string
	Partitions int
	Replicas   int
	MinISR     int // 0: as in the brokers' files
	Step       int // between the brokers of a partition; 0: they are neighbors
}

// Cluster is the whole world outside the service.
type Cluster struct {
	spread float64 // see Options

	mu                 sync.Mutex
	cfg                config.Migration
	id                 string
	speed              float64
	slow               time.Duration // a round of reading
	restart            time.Duration // as Options has it
	copyTime, hookTime time.Duration
	size               facts.ZKSize
	source             *rand.PCG
	rng                *rand.Rand
	now                time.Time
	agenda             []due

	nodes  map[int32]*node
	byRole map[cluster.Role][]*node // in order of id
	zk     zookeeper
	quorum quorum
	driver migrating
	topics map[string]*topic
	client client
	// dynamic are the znodes below /config/brokers.
	dynamic        map[string]map[string]*string
	configs        brokerConfigs
	tiered         bool
	startsUnlogged bool
	secretive      bool // brokers do not say what they run with
	own            func([]int32) (int, string)
	app            application
	rules          rules
	audit          audit
	env            environment
	hooks          hooks
	faults         []fault
	preflight      facts.Preflight

	serial   int // of processes
	minted   int // ids of topics
	planned  int // entries of the agenda so far
	changes  int // to topics so far
	mirrored int // of them, those that ZooKeeper holds
	recent   kraftlog.Changes
	names    []string
	catching map[follower]bool
	ruled    ruled
	told     described
	archived *kraftlog.Image // the metadata log when a directory was last moved aside

	manager    Manager
	notices    bool
	encodedLog encodedLog
	sessions   int64 // with ZooKeeper so far
	// activeStore is the data directory of the newest service. The rules check only its journal.
	activeStore *Store

	requestsLogged time.Time // since when; zero while the request logger is at WARN
	oldClients     []string
	rejected       []plan.ActionKind
}

// New is a cluster of brokers in ZooKeeper mode that serve; the controllers do
// not exist yet. It begins at the present.
func New(o Options) *Cluster {
	o = o.withDefaults()
	source := rand.NewPCG(o.Seed, 1)
	c := &Cluster{cfg: o.migration(), id: cmp.Or(o.ClusterID, defaultClusterID), speed: o.Speed, slow: o.Reading, restart: o.Restart, source: source, rng: rand.New(source), now: time.Now(),
		nodes: map[int32]*node{}, topics: map[string]*topic{}, catching: map[follower]bool{}, recent: kraftlog.Changes{Tracked: true},
		hooks: hooks{aside: map[int32]bool{}, fails: map[string]int{}}}
	c.size, c.spread, c.manager, c.notices = o.Size, o.Spread, o.Manager, o.Notices
	c.copyTime, c.hookTime = cmp.Or(o.CopyTime, copyTime), cmp.Or(o.HookTime, hookTime)
	c.configs.acksOne, c.tiered = o.AcksOne, o.Tiered
	c.zk = newZooKeeper()
	c.quorum = newQuorum()
	c.quorum.epoch = o.FailedElections
	for _, n := range c.cfg.Nodes {
		c.nodes[n.ID] = c.newNode(n)
	}
	c.sort()
	for _, t := range o.Topics {
		c.makeTopic(t)
	}
	for _, n := range c.brokers() {
		n.launch(c)
		n.proc.ready = true
		n.proc.booted = true
		n.say(c, lineStarted, "started")
		c.registerZK(n)
	}
	c.takeController()
	c.mirror(true)
	c.in(0, (*Cluster).beat)
	return c
}

func (o Options) withDefaults() Options {
	if o.Name == "" {
		o.Name = "simulated"
	}
	if o.Brokers == 0 {
		o.Brokers = 3
	}
	if o.Controllers == 0 {
		o.Controllers = 3
	}
	if o.Racks == 0 {
		o.Racks = 3
	}
	if o.Topics == nil {
		o.Topics = []Topic{{Name: "orders", Partitions: 6, Replicas: 3, MinISR: 2}, {Name: "payments", Partitions: 3, Replicas: 3, MinISR: 2}, {Name: "scratch", Partitions: 1, Replicas: 1, MinISR: 1}}
	}
	if o.Soak == 0 {
		o.Soak = 30 * time.Second
	}
	if o.Speed == 0 {
		o.Speed = 1
	}
	if o.Reading == 0 {
		o.Reading = 20 * time.Millisecond
	}
	return o
}

// beat is what happens twice a second: the quorum writes, the driver writes
// both stores, our client sends.
func (c *Cluster) beat() {
	if c.quorum.leader != 0 {
		c.quorum.highWatermark++
	}
	c.dualWrite()
	c.clientBeat()
	c.rules.watch(c)
	// Not scaled: it is the pace of looking, not of the nodes.
	c.in(time.Duration(float64(tick)*c.speed), (*Cluster).beat)
}

// Migration is the configuration that describes this cluster.
func (c *Cluster) Migration() config.Migration { return c.cfg }

// brokers and controllers in order of id.
func (c *Cluster) brokers() []*node     { return c.byRole[cluster.Broker] }
func (c *Cluster) controllers() []*node { return c.byRole[cluster.Controller] }

// sort lists the nodes by role once all are there.
func (c *Cluster) sort() {
	c.byRole = map[cluster.Role][]*node{}
	for _, n := range c.cfg.Nodes {
		c.byRole[n.Role] = append(c.byRole[n.Role], c.nodes[n.ID])
	}
}

// pick draws one of the nodes; nil when there is none.
func (c *Cluster) pick(nodes []*node) *node {
	if len(nodes) == 0 {
		return nil
	}
	return nodes[c.rng.IntN(len(nodes))]
}

func (c *Cluster) mint() string {
	c.minted++
	return fmt.Sprintf("topic%016dA", c.minted) // 16 bytes, as Kafka writes them
}
