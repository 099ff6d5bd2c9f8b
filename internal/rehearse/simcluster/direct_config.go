package simcluster

import (
	"context"
	"maps"
	"time"

	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/phases/gates"
	"migrator/internal/zkread"
)

// directConfig is a topic config that only ZooKeeper has, until Kafka rewrites the znode.
type directConfig struct {
	topic, key, value string
	at                time.Time
}

// directConfigNotice is how long before a stop a direct change must have been made to be seen.
const directConfigNotice = 5 * time.Second

// SetTopicInZooKeeper changes a config as kafka-configs.sh --zookeeper does. It reports false without dual write.
func (c *Cluster) SetTopicInZooKeeper(topic, key, value string) bool {
	defer c.hold()()
	if !c.writesBoth() {
		return false
	}
	c.zk.direct = directConfig{topic, key, value, c.now}
	return true
}

// TopicConfig returns a config's value in the metadata log and in ZooKeeper.
func (c *Cluster) TopicConfig(topic, key string) (inLog, inZooKeeper string) {
	defer c.hold()()
	return c.topics[topic].settings[key], c.zk.topicConfig(topic)[key]
}

func (z *zookeeper) topicConfig(name string) map[string]string {
	if z.direct.topic != name {
		return z.topics[name].settings
	}
	config := map[string]string{}
	maps.Copy(config, z.topics[name].settings)
	config[z.direct.key] = z.direct.value
	return config
}

// auditFailover checks the stop of a serving node.
func (c *Cluster) auditFailover(n *node, what string) {
	direct := c.zk.direct
	wasVisible := direct.topic != "" && c.now.Sub(direct.at) > directConfigNotice
	if wasVisible && n.ID == c.quorum.leader && !c.audit.orders.DiscardsDirectChanges {
		c.violate(RuleMetadata, "%s discards %s of topic %s, which only ZooKeeper has", what, direct.key, direct.topic)
	}
}

// Config reads the configs of a topic or a broker.
func (r znodeReader) Config(ctx context.Context, kind, name string) (map[string]string, bool, error) {
	config, err := readZnodes(ctx, r, "config", func(z *zookeeper) map[string]string {
		if kind == zkread.TopicConfigs {
			return z.topicConfig(name)
		}
		values := map[string]string{}
		for key, value := range r.l.c.dynamic[name] {
			values[key] = *value
		}
		return values
	})
	return config, true, err
}

// AlterConfigs only sets configs of topics.
func (a admin) AlterConfigs(ctx context.Context, change kafkaadmin.ConfigChange) error {
	return a.forward(ctx, "alter-configs", a.anyBroker, func(c *Cluster) {
		for key, value := range change.Values {
			c.setTopic(c.topics[change.Name], key, *value)
		}
	})
}

// ApplyConfigs repeats direct changes through the brokers.
func (l *Life) ApplyConfigs(ctx context.Context, all []gates.DirectConfigs) error {
	return l.executor().ApplyConfigs(ctx, all)
}
