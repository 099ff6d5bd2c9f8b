package simcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/execute"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaadmin"
)

// admin serves the executor's Kafka requests.
type admin struct{ l *Life }

var errNotController = errors.New("this is not the active controller")

func (admin) Close() {}

// forward sends a change that a broker keeps until a controller is active.
func (a admin) forward(ctx context.Context, name string, ready func() bool, change func(*Cluster)) error {
	c := a.l.c
	for done := false; !done; {
		if err := a.l.await(ctx, func() bool { return c.acting() != byNobody && ready() }); err != nil {
			return fmt.Errorf("%s: no controller has accepted the request: %w", name, err)
		}
		err := a.l.send(ctx, request{name: name, changes: true}, func() error {
			if done = c.acting() != byNobody && ready(); done { // it may have failed during a suspension
				change(c)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (a admin) anyBroker() bool { return slices.ContainsFunc(a.l.c.brokers(), (*node).serves) }

// toLeader sends a change straight to a controller.
func (a admin) toLeader(ctx context.Context, name string, leader config.Node, change func(*Cluster) error) error {
	return a.l.send(ctx, request{name: name, host: leader.ID, changes: true}, func() error {
		if a.l.c.quorum.leader != leader.ID {
			return errNotController
		}
		return change(a.l.c)
	})
}

func (a admin) Quorum(ctx context.Context, id int32) (answer facts.Quorum, err error) {
	c := a.l.c
	err = a.l.send(ctx, request{name: fmt.Sprint("describe-quorum-", id), host: id}, func() error {
		q, n := &c.quorum, c.nodes[id]
		if !n.serves() {
			return errors.New("connection refused")
		}
		if q.leader == id || q.leader == 0 && q.alone == n.proc.serial && c.now.Before(q.aloneUntil) {
			c.follow()
			answer = facts.Quorum{IsLeader: true, HasLeader: true, Leader: id, Epoch: q.epoch, HasHighWatermark: true, HighWatermark: q.highWatermark}
			answer.Voters, answer.Observers = c.followers()
		}
		return nil
	})
	return answer, err
}

func (a admin) WriteMetadata(ctx context.Context) (m canary.Marker, err error) {
	topic := a.l.c.cfg.Canary.Topic
	exists := func() bool { return a.anyBroker() && a.l.c.topics[topic] != nil }
	err = a.forward(ctx, "write-metadata", exists, func(c *Cluster) {
		c.writeMetadata()
		m = canary.Marker{Key: markerKey, Value: c.topics[topic].marker, At: c.now}
	})
	return m, err
}

func (a admin) CreateTopic(ctx context.Context, topic string, partitions int32, replicas int16, minISR int) error {
	placeable := func() bool {
		return a.l.c.topics[topic] != nil || !slices.ContainsFunc(a.l.c.brokers(), func(n *node) bool { return !n.serves() && !n.excluded() })
	}
	return a.forward(ctx, "create-topic", placeable, func(c *Cluster) {
		if c.topics[topic] == nil {
			c.makeTopic(Topic{Name: topic, Partitions: int(partitions), Replicas: int(replicas), MinISR: minISR})
		}
	})
}

func (a admin) DeleteTopic(ctx context.Context, topic string) error {
	return a.forward(ctx, "delete-topic", a.anyBroker, func(c *Cluster) { c.deleteTopic(topic) })
}

func (a admin) ElectPreferred(ctx context.Context, except []string) (done kafkaadmin.Election, err error) {
	err = a.forward(ctx, "elect-leaders", a.anyBroker, func(c *Cluster) {
		for _, name := range c.topicNames() {
			for i, p := range c.topics[name].partitions {
				if p.leader == p.replicas[0] || slices.Contains(except, fmt.Sprintf("%s-%d", name, i)) {
					continue
				}
				if former := c.nodes[p.leader]; c.electOne(c.topics[name], i) == Moved {
					c.auditMove(name, former, p.replicas[0])
					c.auditRemoteLogs(p.replicas[0])
					done.Elected++
				} else {
					done.Away++
				}
			}
		}
	})
	return done, err
}

func (a admin) ReturnLeaders(ctx context.Context, except []string) (kafkaadmin.Election, error) {
	return a.ElectPreferred(ctx, except)
}

// ReturnLeadersPaced elects all topics in one chunk.
func (a admin) ReturnLeadersPaced(ctx context.Context, except []string, drain func(context.Context) error) (kafkaadmin.Election, error) {
	if err := drain(ctx); err != nil {
		return kafkaadmin.Election{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return a.ElectPreferred(ctx, except)
}

func (a admin) ReserveProducerIDs(ctx context.Context, _ []int32) error {
	return a.l.send(ctx, request{name: "init-producer-id"}, func() error { return nil })
}

func (a admin) RaiseFeature(ctx context.Context, feature string, level int16) error {
	return a.l.send(ctx, request{name: "update-features", changes: true}, func() error {
		a.l.disrupts(callOf(ctx).Task, nil)
		return a.l.c.raiseFeature(feature, level)
	})
}

func (a admin) ValidateFeatures(ctx context.Context, levels map[string]int16) error {
	return a.l.send(ctx, request{name: "validate-features"}, func() (err error) {
		for feature, level := range levels {
			err = cmp.Or(err, a.l.c.checkFeature(feature, level))
		}
		return err
	})
}

func (a admin) RepeatRegistration(ctx context.Context, leader config.Node, _ string) error {
	return a.toLeader(ctx, "register-controller", leader, func(*Cluster) error { return nil })
}

func (a admin) UnregisterBroker(ctx context.Context, leader config.Node, id int32) error {
	return a.toLeader(ctx, "unregister-broker", leader, func(c *Cluster) error {
		delete(c.quorum.brokers, id)
		c.nodes[id].removed = true
		c.rules.cameBack(id)
		c.quorum.record()
		return nil
	})
}

func (a admin) CreateLockedUsers(ctx context.Context, leader config.Node, _ string, users []string) error {
	return a.toLeader(ctx, "alter-credentials", leader, func(c *Cluster) error { return c.createScramUsers(users) })
}

func (a admin) OpenLoggers() (execute.Loggers, error) { return a, nil }

// Level is the same on all brokers.
func (a admin) Level(ctx context.Context, broker int32) (level string, err error) {
	err = a.l.send(ctx, request{name: fmt.Sprint("describe-logger-", broker), host: broker}, func() error {
		if level = "INFO"; a.l.c.requestsLogged.IsZero() {
			level = "WARN"
		}
		return nil
	})
	return level, err
}

func (a admin) SetLevel(ctx context.Context, broker int32, level string) error {
	return a.l.send(ctx, request{name: fmt.Sprint("alter-logger-", broker), host: broker, changes: true}, func() error {
		c := a.l.c
		if c.requestsLogged = cmp.Or(c.requestsLogged, c.now); level != "INFO" {
			c.requestsLogged = time.Time{}
		}
		return nil
	})
}
