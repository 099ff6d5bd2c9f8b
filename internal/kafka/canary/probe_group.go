package canary

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/kafka/facts"
)

// groupProbe consumes the topic in a group and commits offsets. The coordinator must still have
// every acknowledged commit at the next check.
func groupProbe(topic string) *probe {
	acked := map[int32]int64{}
	return &probe{name: "consumer groups", internalTopic: "__consumer_offsets", permission: "Read on the group " + topic,
		// A static member replaces the one of a killed service without waiting for its session to expire.
		options: []kgo.Opt{kgo.ConsumerGroup(topic), kgo.InstanceID("canary"), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), kgo.FetchMaxWait(500 * time.Millisecond)},
		count: func(p *facts.Probes) { p.OffsetCommits++ },
		check: func(ctx context.Context, client *kgo.Client) error {
			if err := checkOffsets(ctx, client, topic, acked); err != nil {
				return err
			}
			fetches := client.PollFetches(ctx)
			if err := fetches.Err(); err != nil {
				return fmt.Errorf("consume in group %s: %w", topic, err)
			}
			last := map[int32]*kgo.Record{}
			fetches.EachRecord(func(r *kgo.Record) { last[r.Partition] = r })
			if len(last) == 0 {
				return fmt.Errorf("group %s received no records", topic)
			}
			// A commit with an unknown outcome must not make a later check expect too much.
			for partition, r := range last {
				if r.Offset < acked[partition] {
					delete(acked, partition)
				}
			}
			if err := client.CommitRecords(ctx, fetches.Records()...); err != nil {
				return fmt.Errorf("commit offsets of group %s: %w", topic, err)
			}
			for partition, r := range last {
				acked[partition] = r.Offset + 1
			}
			return nil
		}}
}

func checkOffsets(ctx context.Context, client *kgo.Client, topic string, acked map[int32]int64) error {
	stored, err := kadm.NewClient(client).FetchOffsets(ctx, topic)
	if err = errors.Join(err, stored.Error()); err != nil {
		return fmt.Errorf("fetch offsets of group %s: %w", topic, err)
	}
	for partition, want := range acked {
		if got, ok := stored.Lookup(topic, partition); !ok || got.At < want {
			clear(acked) // report it once
			return violated("group %s lost its committed offset %d of %s-%d", topic, want, topic, partition)
		}
	}
	return nil
}
