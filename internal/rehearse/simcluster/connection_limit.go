package simcluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// RuleAcksOne: no leader moves from a ZooKeeper-mode broker to a KRaft-mode one while it takes records with acks=1.
// RuleLimit: no broker starts with a connection limit, or stops with one that holds its shutdown.
const (
	RuleAcksOne Rule = "acks-one"
	RuleLimit   Rule = "limit"
)

// brokerConfigs are the dynamic configs of single brokers in the metadata log. Its maps are replaced, never modified.
type brokerConfigs struct {
	byID    map[int32]map[string]string
	drained []int32 // have had max.connections=0 in their current limit; with 1, a client stays connected
	written bool    // dual write has copied them to ZooKeeper
	refusal string  // of every change
	acksOne string  // the topic with such a producer
}

// RefuseBrokerConfigs makes a policy reject every change of a broker's configs, or none if why is empty.
func (c *Cluster) RefuseBrokerConfigs(why string) {
	defer c.hold()()
	c.configs.refusal = why
}

// AlterBroker changes a broker's dynamic configs as another client would.
func (c *Cluster) AlterBroker(id int32, change map[string]*string) {
	defer c.hold()()
	c.alterBroker(id, change)
}

// BrokerConfigs returns a broker's dynamic configs in the metadata log.
func (c *Cluster) BrokerConfigs(id int32) map[string]string {
	defer c.still()()
	return c.configs.byID[id]
}

// Limited lists the brokers that have a connection limit in either store.
func (c *Cluster) Limited() []int32 {
	defer c.still()()
	return slices.DeleteFunc(cluster.IDs(c.cfg.Inventory().Brokers), func(id int32) bool {
		return !c.limitedIn(cluster.KRaft, id) && !c.limitedIn(cluster.ZKMigrating, id)
	})
}

// limitedIn looks at the store that a broker in this mode reads.
func (c *Cluster) limitedIn(mode cluster.Mode, id int32) bool {
	if mode == cluster.KRaft {
		return c.configs.byID[id][cluster.LimitMarkKey] == cluster.LimitMark
	}
	return cluster.HasConnectionLimit(c.dynamic[strconv.Itoa(int(id))])
}

func (c *Cluster) alterBroker(id int32, change map[string]*string) {
	own, all := map[string]string{}, map[int32]map[string]string{}
	maps.Copy(own, c.configs.byID[id])
	maps.Copy(all, c.configs.byID)
	for key, value := range change {
		if delete(own, key); value != nil {
			own[key] = *value
		}
	}
	if all[id] = own; own["max.connections"] == "0" {
		c.configs.drained = append(slices.Clip(c.configs.drained), id)
	} else if own[cluster.LimitMarkKey] == "" {
		c.configs.drained = lists.Without(c.configs.drained, []int32{id})
	}
	c.configs.byID, c.configs.written = all, false
	c.quorum.record()
}

func (c *Cluster) mirrorBrokerConfigs() {
	if c.configs.written || c.configs.byID == nil {
		return
	}
	znodes := map[string]map[string]*string{}
	maps.Copy(znodes, c.dynamic)
	for id, own := range c.configs.byID {
		znode := map[string]*string{}
		for key, value := range own {
			znode[key] = &value
		}
		znodes[strconv.Itoa(int(id))] = znode
	}
	c.dynamic, c.configs.written = znodes, true
}

// refusesClients reports that a broker closes migrator's connections too.
func (c *Cluster) refusesClients(n *node) bool { return n.serves() && c.limitedIn(n.proc.mode, n.ID) }

func (c *Cluster) writeFact(begun time.Time) facts.Fact[facts.Writes] {
	writes := facts.Writes{Idempotent: map[facts.PartitionKey]bool{}, LimitRefused: c.configs.refusal}
	for _, p := range c.describe().partitions {
		writes.Idempotent[p.Key()] = p.Topic != c.configs.acksOne
	}
	return facts.Known(writes, "DescribeProducers", begun)
}

// auditMove checks a leader change that migrator causes. On real Kafka, the former leader
// acknowledges records until dual write has told it, and then truncates them.
func (c *Cluster) auditMove(topic string, from *node, successors ...int32) {
	inKRaftMode := func(id int32) bool { return c.nodes[id].serves() && c.nodes[id].proc.mode == cluster.KRaft }
	if topic != c.configs.acksOne || from == nil {
		return
	}
	acknowledges := from.serves() && (!c.refusesClients(from) || !slices.Contains(c.configs.drained, from.ID))
	if acknowledges && !inKRaftMode(from.ID) && slices.ContainsFunc(successors, inKRaftMode) {
		c.violate(RuleAcksOne, "%s acknowledges records of %s that its successor no longer fetches", from.Name(), topic)
	}
}

func (c *Cluster) auditStopOfLeader(n *node, step plan.Step) {
	if c.configs.byID[n.ID]["max.connections"] == "0" {
		c.violate(RuleLimit, "%s cannot shut down with max.connections=0", n.Name())
	}
	for _, p := range c.describe().partitions {
		if !p.HasLeader || p.Leader != n.ID {
			continue
		}
		if c.auditRemoteLogs(p.ISR...); !step.RisksAcksOne {
			c.auditMove(p.Topic, n, p.ISR...)
		}
	}
}

func (a admin) AlterBroker(ctx context.Context, leader config.Node, broker int32, change map[string]*string) error {
	// The rules count a stop from its command, which may never follow the limit.
	ctx = context.WithValue(ctx, callKey{}, &call{Task: callOf(ctx).Task, audit: func() error { return nil }})
	return a.toLeader(ctx, fmt.Sprint("alter-broker-", broker), leader, func(c *Cluster) error {
		if c.configs.refusal != "" {
			return errors.New(c.configs.refusal)
		}
		if c.alterBroker(broker, change); cluster.HasConnectionLimit(change) {
			a.l.disrupts(callOf(ctx).Task, nil)
		}
		return nil
	})
}

// LogEnds never change, because the simulator moves no records.
func (a admin) LogEnds(ctx context.Context, _ string, _ []*facts.Partition) (map[facts.PartitionKey]int64, error) {
	return nil, a.l.send(ctx, request{name: "list-offsets"}, func() error { return nil })
}

// RemoveLimit restores a broker's dynamic configs.
func (l *Life) RemoveLimit(ctx context.Context, broker int32, undo map[string]*string) error {
	return l.executor().RemoveLimit(ctx, broker, undo)
}
