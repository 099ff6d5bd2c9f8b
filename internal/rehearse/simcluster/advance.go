package simcluster

import (
	"fmt"

	"migrator/internal/kafka/cluster"
)

// Advance gives all nodes the files of dual-write and new processes that are up
// at once: within two seconds the copy is done, however many brokers there are.
func (c *Cluster) Advance() {
	defer c.hold()()
	for _, n := range c.controllers() {
		n.file = newContent(fmt.Appendf(nil, "process.roles=controller\nnode.id=%d\nzookeeper.connect=%s\nzookeeper.metadata.migration.enable=true\n", n.ID, zooKeeperAddress), n.Role)
		n.format(c.id, c.brokers()[0].file.level)
		n.up(c)
	}
	for _, n := range c.brokers() {
		data := fmt.Appendf(firstFile(n.Node), "zookeeper.metadata.migration.enable=true\ncontroller.quorum.voters=3001@controller1:9093\ncontroller.listener.names=CONTROLLER\n")
		n.file = newContent(data, cluster.Broker)
		n.end(c, true)
		n.up(c)
	}
}

// AdvanceBrokers follows Advance, once the metadata is migrated: it restarts all brokers at once in KRaft mode.
func (c *Cluster) AdvanceBrokers() {
	defer c.hold()()
	for _, n := range c.brokers() {
		n.file = newContent(fmt.Appendf(nil, "process.roles=broker\nnode.id=%d\ncontroller.quorum.voters=3001@controller1:9093\ncontroller.listener.names=CONTROLLER\n", n.ID), cluster.Broker)
		n.end(c, true)
		n.up(c)
	}
}

// up starts a process that needs no time for it.
func (n *node) up(c *Cluster) {
	n.launch(c)
	n.proc.booted = true
}
