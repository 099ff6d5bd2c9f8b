package simcluster

import (
	"context"
	"errors"

	"migrator/internal/engine/execute"
)

// LoseTopicID removes a topic's ID from its znode, as an old admin tool does. The brokers keep it.
func (c *Cluster) LoseTopicID(topic string) {
	defer c.hold()()
	c.zk.withoutID = topic
}

// RestoreTopicIDs undoes LoseTopicID, if the task names that topic and its ID.
func (l *Life) RestoreTopicIDs(_ context.Context, t execute.Task) error {
	return l.within(func() error {
		if !l.c.zk.writable() {
			return errors.New("ZooKeeper accepts no write")
		}
		for _, topic := range t.TopicIDs {
			if id, _ := topic.Lost(); topic.Topic == l.c.zk.withoutID && id == l.c.zk.topics[topic.Topic].id {
				l.c.zk.withoutID = ""
			}
		}
		return nil
	})
}
