package simwire

import (
	"testing"
	"time"

	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/remote/connect"
)

func TestCanary_ReadsBackRecordsAndConfigChanges(t *testing.T) {
	c, m := serveCluster(t, simcluster.Options{Topics: []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: 3, MinISR: 2}}})
	target, topic := connect.Canary(m.Kafka), m.Canary.Topic
	if err := canary.CreateTopic(t.Context(), target, topic, 3, 3, 2); err != nil {
		t.Fatal(err)
	}
	client, err := canary.Start(t.Context(), canary.Options{Cluster: target, Topic: topic, Interval: 5 * time.Millisecond, MetadataInterval: 20 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	for limit := time.Now().Add(30 * time.Second); client.Stats().Acked < 50 || client.Stats().MetadataAccepted < 3; {
		if time.Now().After(limit) {
			t.Fatalf("timed out waiting for the canary's writes: %+v", client.Stats())
		}
		time.Sleep(10 * time.Millisecond)
	}
	if err := client.Stop(t.Context()); err != nil {
		t.Error(err)
	}
	v, err := client.Verify(t.Context())
	if err != nil || v.Lost > 0 || v.ReadBack < 50 {
		t.Errorf("%+v, %v", v, err)
	}
	marker := client.Stats().LastMetadataWrite
	if got := c.Topics().Configs[topic][marker.Key]; got < marker.Value {
		t.Errorf("%s is %q, but the last accepted value was %q", marker.Key, got, marker.Value)
	}
	if e, err := kafkaadmin.ElectPreferred(t.Context(), target, nil); err != nil || e.Elected != 0 {
		t.Errorf("want no leader changes from the preferred leader election, got %+v, %v", e, err)
	}
	if err := canary.DeleteTopic(t.Context(), target, topic); err != nil || len(c.Topics().Topics) != 1 {
		t.Errorf("%v; %d topics remain, want 1", err, len(c.Topics().Topics))
	}
}
