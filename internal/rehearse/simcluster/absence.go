package simcluster

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
)

// absence describes a broker that Restore does not bring back.
type absence struct {
	off   bool // until SwitchOn
	lost  bool // the operator does not expect it to run, until it serves again
	blank bool // its disk was replaced
}

// excluded reports that a broker is down on purpose.
func (n *node) excluded() bool { return n.proc == nil && (n.removed || n.absence.off) }

// SwitchOff kills a broker, which stays down until SwitchOn or a start command.
func (c *Cluster) SwitchOff(id int32) {
	defer c.hold()()
	n := c.nodes[id]
	c.crash(n, false)
	n.crashed, n.absence.off = false, true
}

// SwitchOn starts a broker that is switched off, and reports whether it was.
func (c *Cluster) SwitchOn(id int32) bool {
	defer c.hold()()
	n := c.nodes[id]
	if n == nil || !n.absence.off {
		return false
	}
	n.absence.off = false
	n.startCommand(c)
	return true
}

// DeclareLost tells the audit whether the operator has given up a broker.
func (c *Cluster) DeclareLost(id int32, lost bool) {
	defer c.still()()
	c.nodes[id].absence.lost = lost
}

// ReplaceDisk kills a broker and gives it an empty disk. Restore does not start it.
func (c *Cluster) ReplaceDisk(id int32) {
	defer c.hold()()
	n := c.nodes[id]
	c.crash(n, false)
	n.crashed, n.meta, n.absence.blank = false, nil, true
}

// StartReplaced gives the disk of ReplaceDisk a meta.properties, and starts the broker. It reports
// whether the broker was waiting for that.
func (c *Cluster) StartReplaced(id int32) bool {
	defer c.hold()()
	n := c.nodes[id]
	if n == nil || !n.absence.blank || n.proc != nil {
		return false
	}
	n.meta = &meta{clusterID: c.id, nodeID: n.ID}
	n.startCommand(c)
	return true
}

// ConfigureLike gives a broker the properties file of a peer, with its own ID and host.
func (c *Cluster) ConfigureLike(id, peer int32) {
	defer c.hold()()
	n, p := c.nodes[id], c.nodes[peer]
	own := strings.NewReplacer(fmt.Sprintf(".id=%d\n", peer), fmt.Sprintf(".id=%d\n", id), p.Host, n.Host)
	n.file = newContent([]byte(own.Replace(string(p.file.data))), n.Role)
}

// endAbsence is called when a node begins to serve. A ZooKeeper-mode broker formats an empty disk itself.
func (c *Cluster) endAbsence(n *node) {
	if n.absence.blank && n.meta == nil {
		n.meta = &meta{clusterID: c.id, nodeID: n.ID}
	}
	n.absence = absence{}
}

// BrokersServeIn reports whether all brokers serve in a mode, except the excluded ones.
func (c *Cluster) BrokersServeIn(mode cluster.Mode) bool {
	defer c.still()()
	return !slices.ContainsFunc(c.brokers(), func(n *node) bool { return !n.excluded() && !n.inMode(mode) })
}

// stranded reports that a KRaft-mode broker has outlived its quorum. The ZooKeeper-mode controller
// cannot see it, so it keeps leading the partitions that it led.
func (c *Cluster) stranded(n *node) bool {
	return n.inMode(cluster.KRaft) && c.acting() == byZooKeeper
}

// auditElection checks a partition that is about to get another leader.
func (c *Cluster) auditElection(t *topic, p *partition, next int32) {
	if c.audit.on && p.leader != 0 && c.stranded(c.nodes[p.leader]) {
		c.violate(RuleLeaders, "%s-%d has two leaders: broker %d in KRaft mode, and broker %d", t.name, slices.Index(t.partitions, p), p.leader, next)
	}
}
