package canary

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/kafka/facts"
)

// transactionProbe aborts one transaction and commits the next, on each partition in turn. A
// read_committed consumer must see only the second.
func transactionProbe(topic, run string, partitions []int32) *probe {
	turn := 0
	return &probe{name: "transactions", internalTopic: "__transaction_state", permission: "Write on the transactional ID " + topic,
		options: []kgo.Opt{kgo.TransactionalID(topic), kgo.TransactionTimeout(probeLimit), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0),
			kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxWait(500 * time.Millisecond)},
		count: func(p *facts.Probes) { p.Transactions++ },
		check: func(ctx context.Context, client *kgo.Client) error {
			turn++
			record := func(outcome string) *kgo.Record {
				return &kgo.Record{Topic: topic, Partition: partitions[turn%len(partitions)], Value: fmt.Appendf(nil, "%s %s %d", outcome, run, turn)}
			}
			aborted, committed := record("aborted"), record("committed")
			if err := transact(ctx, client, aborted, kgo.TryAbort); err != nil {
				return err
			}
			if err := transact(ctx, client, committed, kgo.TryCommit); err != nil {
				return err
			}
			return readCommitted(ctx, client, aborted, committed)
		}}
}

func transact(ctx context.Context, client *kgo.Client, r *kgo.Record, outcome kgo.TransactionEndTry) error {
	if err := client.BeginTransaction(); err != nil {
		return fmt.Errorf("begin a transaction: %w", err)
	}
	if err := client.ProduceSync(ctx, r).FirstErr(); err != nil {
		return fmt.Errorf("produce to %s-%d in a transaction: %w", r.Topic, r.Partition, err)
	}
	if err := client.EndTransaction(ctx, outcome); err != nil {
		return fmt.Errorf("end a transaction: %w", err)
	}
	// A broker that acknowledges a retry as a duplicate need not return the offset.
	if r.Offset < 0 {
		return fmt.Errorf("the offset of the record in %s-%d is unknown", r.Topic, r.Partition)
	}
	return nil
}

func readCommitted(ctx context.Context, client *kgo.Client, aborted, committed *kgo.Record) error {
	topic, partition := committed.Topic, committed.Partition
	client.AddConsumePartitions(map[string]map[int32]kgo.Offset{topic: {partition: kgo.NewOffset().At(aborted.Offset)}})
	defer client.RemoveConsumePartitions(map[string][]int32{topic: {partition}})
	for {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("read offset %d of %s-%d with read_committed: %w", committed.Offset, topic, partition, err)
		}
		if done, err := checkIsolation(fetches.Records(), aborted, committed); done {
			return err
		}
	}
}

// checkIsolation is done at the first record that decides the check.
func checkIsolation(read []*kgo.Record, aborted, committed *kgo.Record) (done bool, err error) {
	for _, r := range read {
		switch {
		case r.Partition != committed.Partition:
		case bytes.Equal(r.Value, aborted.Value):
			return true, violated("a read_committed consumer received the aborted record at offset %d of %s-%d", r.Offset, r.Topic, r.Partition)
		case bytes.Equal(r.Value, committed.Value):
			return true, nil
		case r.Offset >= committed.Offset:
			return true, violated("a read_committed consumer did not receive the committed record at offset %d of %s-%d", committed.Offset, r.Topic, r.Partition)
		}
	}
	return false, nil
}
