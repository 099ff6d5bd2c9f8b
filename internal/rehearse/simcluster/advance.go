package simcluster

import (
	"errors"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// Advance restarts all nodes instantly with migration enabled. The metadata migration then
// completes within two seconds, regardless of the number of brokers.
func (c *Cluster) Advance() {
	defer c.hold()()
	for _, n := range c.controllers() {
		c.render(n, cluster.KRaftMigrating, nil)
		n.format(c.id, c.brokers()[0].file.level)
		n.bootInstantly(c)
	}
	for _, n := range c.brokers() {
		c.render(n, cluster.ZKMigrating, firstFile(n.Node))
		n.end(c, true)
		n.bootInstantly(c)
	}
}

// AdvanceBrokers follows Advance, once the metadata is migrated: it restarts all brokers at once in KRaft mode.
func (c *Cluster) AdvanceBrokers() {
	defer c.hold()()
	for _, n := range c.brokers() {
		c.render(n, cluster.KRaft, n.file.data)
		n.end(c, true)
		n.bootInstantly(c)
	}
}

// render gives a node the file that a plan would write, so that an adoption has nothing to correct.
func (c *Cluster) render(n *node, mode cluster.Mode, current []byte) {
	interBroker, readErr := configgen.FromBroker(firstFile(c.brokers()[0].Node))
	q := c.cfg.Quorum
	settings := configgen.Settings{
		Quorum:           configgen.Quorum{Mode: q.Mode, ListenerName: q.Listener.Name, ListenerProtocol: q.Listener.Protocol, Voters: c.cfg.Inventory().Controllers},
		ZooKeeperConnect: zooKeeperAddress, KafkaVersion: kafkaVersion, MetadataVersion: cluster.Bridge, InterBroker: interBroker,
	}
	var extra []configgen.Setting
	for _, s := range n.Settings {
		extra = append(extra, configgen.Setting{Key: s.Key, Value: s.Value})
	}
	rendered, err := configgen.Render(n.Node.Node, mode, current, settings, extra)
	if err := errors.Join(readErr, err); err != nil {
		panic(err) // the inputs are the simulator's own
	}
	n.file = newContent(rendered.File, n.Role)
}

// bootInstantly starts a process without a startup delay.
func (n *node) bootInstantly(c *Cluster) {
	n.launch(c)
	n.proc.booted = true
}
