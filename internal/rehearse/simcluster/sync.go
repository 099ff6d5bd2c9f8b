package simcluster

import (
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/zksync"
)

// SyncFault is a way in which Kafka's full sync never ends.
type SyncFault int

const (
	SyncHangs   SyncFault = iota + 1
	SyncRepeats           // it throws an exception after some writes, and begins again
)

// fullSync is the active controller's work between its claim and dual write.
type fullSync struct {
	epoch     int32 // of the controller that syncs; 0: none does
	slowdown  float64
	fault     SyncFault
	stateless string // a topic without state znodes, at which every sync fails
}

// ImpairSync makes Kafka slower than the cost model by a factor, and sets or clears a fault.
func (c *Cluster) ImpairSync(slowdown float64, fault SyncFault) {
	defer c.hold()()
	c.driver.sync.slowdown, c.driver.sync.fault = slowdown, fault
}

// LoseStates leaves a topic as a controller does that dies between the topic's znode and those of its
// partitions. It returns that controller for the caller to crash, or 0 without dual write.
func (c *Cluster) LoseStates(topic string) int32 {
	defer c.hold()()
	if _, exists := c.zk.topics[topic]; !exists || c.quorum.leader == 0 || c.quorum.state != cluster.StateMigration || c.zk.migration == nil {
		return 0
	}
	c.driver.sync.stateless = topic
	c.recent = c.recent.With(c.quorum.highWatermark, kraftlog.TopicSubject(topic)) // /migration lacks this offset
	return c.quorum.leader
}

func (c *Cluster) cost() zksync.Cost {
	cost := zksync.Cost{ZKSize: c.size}
	for _, t := range c.topics {
		cost.Topics, cost.Partitions = cost.Topics+1, cost.Partitions+len(t.partitions)
	}
	return cost
}

// silentReads is the time in which Kafka only reads ZooKeeper, here as long as a metadata migration. Without a round trip, it takes none.
func (c *Cluster) silentReads() time.Duration {
	if c.size.Read == 0 {
		return 0
	}
	return c.cost().Migration()
}

// beginSync reads, and then spreads its writes over the rest of the time.
func (c *Cluster) beginSync() {
	c.zk.staleQuota, c.zk.direct = false, directConfig{}
	c.zk.syncs++
	if c.silentReads() == 0 && c.driver.sync.stateless == "" {
		return
	}
	cost, epoch := c.cost(), c.quorum.epoch
	seconds := max(int((cost.Sync()-c.silentReads()).Seconds()*max(c.driver.sync.slowdown, 1)), 1)
	c.driver.sync.epoch = epoch
	c.in(c.silentReads(), func(c *Cluster) { c.continueSync(epoch, cost.Writes(), cost.Writes()/seconds+1) })
}

func (c *Cluster) continueSync(epoch int32, left, perSecond int) {
	switch fault := c.driver.sync.fault; {
	case c.quorum.epoch != epoch || c.quorum.leader == 0 || c.zk.migration == nil:
		return
	case fault == SyncHangs || c.driver.sync.stateless != "" || !c.zk.writable():
	case left <= 0 && fault != SyncRepeats:
		c.driver.sync.epoch = 0
		return
	default:
		c.zk.migration.version, left = c.zk.migration.version+int32(perSecond), left-perSecond
	}
	c.in(time.Second, func(c *Cluster) { c.continueSync(epoch, left, perSecond) })
}

func (c *Cluster) syncing() bool {
	return c.quorum.leader != 0 && c.driver.sync.epoch == c.quorum.epoch
}

// syncHoldsBrokers reports that ZooKeeper-mode brokers get no requests from the controller.
func (c *Cluster) syncHoldsBrokers() bool {
	return c.syncing() && slices.ContainsFunc(c.brokers(), func(n *node) bool { return n.inMode(cluster.ZKMigrating) })
}

// electDuringSync moves the leaders of fenced brokers. The controller does that whether or not it
// can notify the other brokers.
func (c *Cluster) electDuringSync() {
	if !c.syncHoldsBrokers() {
		return
	}
	for _, name := range c.topicNames() {
		for _, p := range c.topics[name].partitions {
			c.leadOne(c.topics[name], p, byQuorum)
		}
	}
}
