package simcluster

import (
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
)

// Truth is the state of the cluster from a moment until the next change, whatever the facts show.
type Truth struct {
	At    time.Time
	Nodes []NodeTruth
	Outages
}

// Outages are the faults of the whole cluster.
type Outages struct {
	Offline       int // partitions without a leader
	NoQuorum      bool
	NoZooKeeper   bool
	FactsAreFalse bool // a fault hides facts, or keeps them as they were
}

// NodeTruth is the state of one node.
type NodeTruth struct {
	ID       int32
	Process  int // its serial number, or 0
	Stopping bool
	Lags     bool         // it is out of the ISR of a partition that has a leader
	Offline  bool         // it has a replica of a partition without a leader
	Mode     cluster.Mode // empty unless it serves
}

// Node returns the zero value for an unknown node.
func (t Truth) Node(id int32) NodeTruth {
	found, _ := lists.Find(t.Nodes, func(n NodeTruth) bool { return n.ID == id })
	return found
}

// History lists the changes since Audit, oldest first.
func (c *Cluster) History() []Truth {
	defer c.still()()
	return slices.Clip(c.audit.history)
}

func (c *Cluster) recordTruth() {
	if !c.audit.on {
		return
	}
	t := Truth{At: c.now, Outages: Outages{NoQuorum: c.quorum.leader == 0, NoZooKeeper: !c.zk.writable(), FactsAreFalse: len(c.faults) > 0}}
	var lagging, offline []int32
	for _, topic := range c.topics {
		for _, p := range topic.partitions {
			if p.leader == 0 {
				t.Offline++
				offline = append(offline, p.replicas...)
			} else if len(p.isr) < len(p.replicas) {
				lagging = append(lagging, lists.Without(p.replicas, p.isr)...)
			}
		}
	}
	for _, cfg := range c.cfg.Nodes {
		t.Nodes = append(t.Nodes, c.nodes[cfg.ID].truth(slices.Contains(lagging, cfg.ID), slices.Contains(offline, cfg.ID)))
	}
	if n := len(c.audit.history); n == 0 || c.audit.history[n-1].Outages != t.Outages || !slices.Equal(c.audit.history[n-1].Nodes, t.Nodes) {
		c.audit.history = append(c.audit.history, t)
	}
}

func (n *node) truth(lags, offline bool) NodeTruth {
	t := NodeTruth{ID: n.ID, Lags: lags, Offline: offline}
	if n.proc != nil {
		t.Process, t.Stopping = n.proc.serial, n.proc.stopping
	}
	if n.serves() {
		t.Mode = n.proc.mode
	}
	return t
}
