package lab_test

import (
	"context"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// awaitNewTopics is for producers with a short MetadataMinAge. They use up the default
// four retries before a busy broker has learned of a new topic.
var awaitNewTopics = kgo.UnknownTopicRetries(100)

func adminAt(t *testing.T, seeds ...string) *kadm.Client {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(seeds...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return kadm.NewClient(client)
}

// makeTopic creates a topic. It retries while the controller of a newly started cluster does not
// know every broker yet.
func makeTopic(ctx context.Context, t *testing.T, admin *kadm.Client, partitions int32, replicas int16, configs map[string]*string, topic string) {
	t.Helper()
	poll(ctx, t, "enough brokers are registered to create topic "+topic, func() bool {
		_, err := admin.CreateTopic(ctx, partitions, replicas, configs, topic)
		if err != nil && !errors.Is(err, kerr.InvalidReplicationFactor) {
			t.Fatal(err)
		}
		return err == nil
	})
}

// assignedTopic describes a new topic by the replicas of each partition.
func assignedTopic(name string, assignment ...[]int32) kmsg.CreateTopicsRequestTopic {
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
	for i, replicas := range assignment {
		topic.ReplicaAssignment = append(topic.ReplicaAssignment, kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i), Replicas: replicas})
	}
	return topic
}
