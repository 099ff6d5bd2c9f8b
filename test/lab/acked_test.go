package lab_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/rehearse/lab"
)

// ackedRecords writes to partition 0 of topics, and remembers what Kafka acknowledged.
type ackedRecords struct {
	c      *lab.Cluster
	values map[string]map[int64]string // by topic and offset
}

func newAckedRecords(c *lab.Cluster) *ackedRecords {
	return &ackedRecords{c: c, values: map[string]map[int64]string{}}
}

// client has no metadata from before a restart.
func (a *ackedRecords) client(t *testing.T, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(a.c.Bootstrap()...), kgo.MetadataMinAge(100*time.Millisecond))...)
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func (a *ackedRecords) create(ctx context.Context, t *testing.T, topic string, replicas int16) {
	t.Helper()
	client := a.client(t)
	defer client.Close()
	makeTopic(ctx, t, kadm.NewClient(client), 1, replicas, nil, topic)
	a.write(ctx, t, topic)
}

// write waits for the acknowledgment of all in-sync replicas.
func (a *ackedRecords) write(ctx context.Context, t *testing.T, topic string) {
	t.Helper()
	client := a.client(t, kgo.DisableIdempotentWrite(), kgo.UnknownTopicRetries(-1), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer client.Close()
	if a.values[topic] == nil {
		a.values[topic] = map[int64]string{}
	}
	record := &kgo.Record{Topic: topic, Value: fmt.Appendf(nil, "%s %d", topic, len(a.values[topic]))}
	if err := client.ProduceSync(ctx, record).FirstErr(); err != nil {
		t.Fatalf("write to %s: %v", topic, err)
	}
	if earlier, taken := a.values[topic][record.Offset]; taken {
		t.Fatalf("offset %d of %s was acknowledged for %q before", record.Offset, topic, earlier)
	}
	a.values[topic][record.Offset] = string(record.Value)
}

// verify writes to each topic once more, and reads every acknowledged record at its offset.
func (a *ackedRecords) verify(ctx context.Context, t *testing.T) {
	t.Helper()
	topics := slices.Sorted(maps.Keys(a.values))
	missing := map[string]bool{}
	for _, topic := range topics {
		a.write(ctx, t, topic)
		for offset, value := range a.values[topic] {
			missing[fmt.Sprintf("%s@%d=%s", topic, offset, value)] = true
		}
	}
	client := a.client(t, kgo.ConsumeTopics(topics...), kgo.FetchMaxWait(100*time.Millisecond))
	defer client.Close()
	for len(missing) > 0 {
		if ctx.Err() != nil {
			t.Fatalf("acknowledged records are lost: %v", slices.Sorted(maps.Keys(missing)))
		}
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { delete(missing, fmt.Sprintf("%s@%d=%s", r.Topic, r.Offset, r.Value)) })
	}
}
