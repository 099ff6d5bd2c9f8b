package simcluster

import (
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

const staleQuotaZnode = "/config/clients/batch"

// RemoveLastQuota leaves the quota of a client ID in ZooKeeper until the next full sync, as
// Kafka 3.9 does. It reports false without dual write.
func (c *Cluster) RemoveLastQuota() bool {
	defer c.hold()()
	if !c.writesBoth() {
		return false
	}
	c.quorum.record()
	c.zk.staleQuota = true
	c.nodes[c.quorum.leader].say(c, lineQuotaFault, "Encountered zk migration fault")
	return true
}

// HasStaleQuota reports whether ZooKeeper still has that quota.
func (c *Cluster) HasStaleQuota() bool {
	defer c.hold()()
	return c.zk.staleQuota
}

func (c *Cluster) addSettings(scan *facts.ZKTopics) {
	settings, _ := scan.Settings.Get()
	for name := range c.zk.topics { // without the canary's marker, which parity leaves out
		if config := c.zk.topicConfig(name); len(config) > 0 {
			settings[kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: name}] = config
		}
	}
	if c.addOversizedConfig(settings); c.zk.staleQuota {
		of := kraftlog.QuotaOf(map[string]*string{"client-id": new("batch")})
		settings[of], scan.ClientQuotas = map[string]string{"producer_byte_rate": "1024"}, map[kraftlog.Entity]string{of: staleQuotaZnode}
	}
}
