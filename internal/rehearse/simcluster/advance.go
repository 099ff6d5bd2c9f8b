package simcluster

import (
	"fmt"

	"migrator/internal/kafka/cluster"
)

// Advance restarts all nodes instantly with migration enabled. The metadata migration then
// completes within two seconds, regardless of the number of brokers.
func (c *Cluster) Advance() {
	defer c.hold()()
	for _, n := range c.controllers() {
		n.file = newContent(fmt.Appendf(nil, "process.roles=controller\nnode.id=%d\nzookeeper.connect=%s\nzookeeper.metadata.migration.enable=true\n", n.ID, zooKeeperAddress), n.Role)
		n.format(c.id, c.brokers()[0].file.level)
		n.bootInstantly(c)
	}
	for _, n := range c.brokers() {
		data := fmt.Appendf(firstFile(n.Node), "zookeeper.metadata.migration.enable=true\ncontroller.quorum.voters=3001@controller1:9093\ncontroller.listener.names=CONTROLLER\n")
		n.file = newContent(data, cluster.Broker)
		n.end(c, true)
		n.bootInstantly(c)
	}
}

// AdvanceBrokers follows Advance, once the metadata is migrated: it restarts all brokers at once in KRaft mode.
func (c *Cluster) AdvanceBrokers() {
	defer c.hold()()
	for _, n := range c.brokers() {
		n.file = newContent(fmt.Appendf(nil, "process.roles=broker\nnode.id=%d\ncontroller.quorum.voters=3001@controller1:9093\ncontroller.listener.names=CONTROLLER\n", n.ID), cluster.Broker)
		n.end(c, true)
		n.bootInstantly(c)
	}
}

// bootInstantly starts a process without a startup delay.
func (n *node) bootInstantly(c *Cluster) {
	n.launch(c)
	n.proc.booted = true
}
