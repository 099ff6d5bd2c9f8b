package canary

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/base/sleep"
)

// A topic is ours when both of these are set on the topic itself. The odd
// values are the mark: it is made together with the topic, by one request,
// survives the copy to KRaft and the way back, and nobody sets both by chance.
// Retention bounds the disk a long soak takes to a day of records.
const (
	markRetention = "86400866" // retention.ms
	markSegment   = "3600866"  // segment.ms
)

const topicPoll = 200 * time.Millisecond

// ErrForeignTopic is wrapped when a topic of the wanted name is not ours. It
// is never written to and never deleted.
var ErrForeignTopic = errors.New("the topic was not created by migrator")

// ErrDeletionDisabled is a cluster with delete.topic.enable=false.
var ErrDeletionDisabled error = kerr.TopicDeletionDisabled

func foreign(topic string) error {
	return fmt.Errorf("topic %q: %w (its retention.ms and segment.ms do not have migrator's marker values): choose a different canary topic", topic, ErrForeignTopic)
}

type admin struct {
	*kadm.Client
	client *kgo.Client
}

func newAdmin(cluster Cluster) (admin, error) {
	client, err := cluster.NewClient()
	if err != nil {
		return admin{}, err
	}
	return admin{Client: kadm.NewClient(client), client: client}, nil
}

// CreateTopic makes a topic of ours and waits until each partition has a
// leader. A topic of ours that exists is fine as it is; another's topic of
// that name is refused with ErrForeignTopic. With as many partitions as
// brokers, every broker leads one.
func CreateTopic(ctx context.Context, cluster Cluster, topic string, partitions int32, rf int16, minISR int) error {
	admin, err := newAdmin(cluster)
	if err != nil {
		return err
	}
	defer admin.Close()
	text := func(s string) *string { return &s }
	configs := map[string]*string{
		"retention.ms":        text(markRetention),
		"segment.ms":          text(markSegment),
		"cleanup.policy":      text("delete"),
		"min.insync.replicas": text(strconv.Itoa(minISR)),
	}
	if inheritsOldFormat(ctx, admin, topic, partitions, rf, configs) {
		configs[formatKey] = text("0.11.0")
	}
	for range sleep.Poll(ctx, topicPoll) {
		_, err = admin.CreateTopic(ctx, partitions, rf, configs, topic)
		if err == nil || errors.Is(err, kerr.TopicAlreadyExists) {
			return awaitTopic(ctx, admin, topic)
		}
		// A controller that has just begun does not know every broker yet.
		if !errors.Is(err, kerr.InvalidReplicationFactor) {
			break
		}
	}
	return fmt.Errorf("create topic %q: %w", topic, err)
}

const formatKey = "message.format.version"

// inheritsOldFormat reports that a new topic would reject idempotent producers. The config is set
// only then, because Kafka 4 rejects it.
func inheritsOldFormat(ctx context.Context, admin admin, topic string, partitions int32, rf int16, configs map[string]*string) bool {
	answers, _ := admin.ValidateCreateTopics(ctx, partitions, rf, configs, topic) // the creation reports any error
	format := answers[topic].Configs[formatKey]
	return strings.HasPrefix(format.MaybeValue(), "0.") && !strings.HasPrefix(format.MaybeValue(), "0.11")
}

// awaitTopic waits until the topic is there, ours and led everywhere; brokers
// learn of a new topic one after the other.
func awaitTopic(ctx context.Context, admin admin, topic string) (err error) {
	for range sleep.Poll(ctx, topicPoll) {
		var exists, ours bool
		exists, ours, err = lookTopic(ctx, admin, topic)
		switch {
		case err == nil && exists && !ours:
			return foreign(topic)
		case err == nil && exists:
			if err = leaderless(ctx, admin, topic); err == nil {
				return nil
			}
		case err == nil:
			err = errors.New("the brokers do not report it yet")
		}
	}
	return fmt.Errorf("wait for topic %q: %w", topic, errors.Join(ctx.Err(), err))
}

// leaderless is an error while a partition of the topic has no leader.
func leaderless(ctx context.Context, admin admin, topic string) error {
	topics, err := admin.ListTopics(ctx, topic)
	if err != nil {
		return err
	}
	for _, p := range topics[topic].Partitions.Sorted() {
		if p.Err != nil || p.Leader < 0 {
			return fmt.Errorf("partition %d has no leader: %w", p.Partition, errors.Join(p.Err))
		}
	}
	return nil
}

// TopicExists says whether the topic exists, and whether it is ours.
func TopicExists(ctx context.Context, cluster Cluster, topic string) (exists, ours bool, err error) {
	admin, err := newAdmin(cluster)
	if err != nil {
		return false, false, err
	}
	defer admin.Close()
	return lookTopic(ctx, admin, topic)
}

func lookTopic(ctx context.Context, admin admin, topic string) (exists, ours bool, err error) {
	topics, err := admin.ListTopics(ctx, topic)
	if err != nil {
		return false, false, fmt.Errorf("check for topic %q: %w", topic, err)
	}
	found, ok := topics[topic]
	switch {
	case !ok || errors.Is(found.Err, kerr.UnknownTopicOrPartition):
		return false, false, nil
	case found.Err != nil:
		return false, false, fmt.Errorf("check for topic %q: %w", topic, found.Err)
	}
	answers, err := admin.DescribeTopicConfigs(ctx, topic)
	if err != nil {
		return true, false, fmt.Errorf("read configs of topic %q: %w", topic, err)
	}
	answer, err := answers.On(topic, nil)
	if err = errors.Join(err, answer.Err); err != nil {
		return true, false, fmt.Errorf("read configs of topic %q: %w", topic, err)
	}
	return true, marked(answer.Configs), nil
}

func marked(configs []kadm.Config) bool {
	want := map[string]string{"retention.ms": markRetention, "segment.ms": markSegment}
	for _, c := range configs {
		if c.Source == kmsg.ConfigSourceDynamicTopicConfig && c.Value != nil && want[c.Key] == *c.Value {
			delete(want, c.Key)
		}
	}
	return len(want) == 0
}

// DeleteTopic deletes a topic of ours and waits until brokers no longer know
// it. A missing topic is fine; another's is refused with ErrForeignTopic.
func DeleteTopic(ctx context.Context, cluster Cluster, topic string) error {
	admin, err := newAdmin(cluster)
	if err != nil {
		return err
	}
	defer admin.Close()
	exists, ours, err := lookTopic(ctx, admin, topic)
	switch {
	case err != nil:
		return err
	case !exists:
		return nil
	case !ours:
		return fmt.Errorf("delete %w", foreign(topic))
	}
	answers, err := admin.DeleteTopics(ctx, topic)
	if err = errors.Join(err, answers.Error()); err != nil && !errors.Is(err, kerr.UnknownTopicOrPartition) {
		return fmt.Errorf("delete topic %q: %w", topic, err)
	}
	for range sleep.Poll(ctx, topicPoll) {
		var topics kadm.TopicDetails
		if topics, err = admin.ListTopics(ctx, topic); err == nil && topics[topic].Err != nil {
			return nil
		}
	}
	return fmt.Errorf("wait for the deletion of topic %q: %w", topic, errors.Join(ctx.Err(), err))
}
