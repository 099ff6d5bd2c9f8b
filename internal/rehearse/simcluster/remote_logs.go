package simcluster

import (
	"time"

	"migrator/internal/kafka/facts"
)

// RuleRemoteLog: migrator makes no broker a leader before it has loaded its remote log metadata.
const RuleRemoteLog Rule = "remote-log"

// remoteLogTime is Kafka's remote.log.manager.task.interval.ms.
const remoteLogTime = 30 * time.Second

// FailRemoteLogManager keeps the next process of a broker from loading its remote log metadata.
func (c *Cluster) FailRemoteLogManager(id int32) {
	defer c.hold()()
	c.nodes[id].remoteLogFailsAt = c.nodes[id].starts + 1
}

// lacksRemoteLog assumes that every partition of a tiered cluster has remote segments.
func (c *Cluster) lacksRemoteLog(n *node) bool {
	if !c.tiered || !n.serves() {
		return false
	}
	return n.remoteLogFailsAt == n.starts || n.starts > 1 && c.now.Sub(n.proc.launched) < remoteLogTime
}

func (c *Cluster) remoteLogFacts(s *facts.Snapshot, begun time.Time) {
	if !c.tiered {
		return
	}
	loaded := facts.RemoteLogs{}
	for _, p := range c.describe().partitions {
		for _, id := range p.ISR {
			loaded[facts.ReplicaKey{PartitionKey: p.Key(), Broker: id}] = !c.lacksRemoteLog(c.nodes[id])
		}
	}
	s.RemoteLogs = facts.Known(loaded, "ListOffsets", begun)
}

// auditRemoteLogs checks the brokers that an election or a stop can make leaders.
func (c *Cluster) auditRemoteLogs(successors ...int32) {
	for _, id := range successors {
		if c.lacksRemoteLog(c.nodes[id]) {
			c.violate(RuleRemoteLog, "broker %d can become a leader without its remote log metadata", id)
		}
	}
}
