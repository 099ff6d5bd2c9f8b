package canary

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/base/panics"
)

// maxBuffered bounds the records in flight; beyond it a record fails at once.
const maxBuffered = 20_000

func newProducer(opts Options, hooks ...kgo.Hook) (*kgo.Client, error) {
	return kgo.NewClient(append(opts.Cluster.ClientOptions(),
		kgo.WithHooks(hooks...),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.RecordDeliveryTimeout(opts.DeliveryTimeout),
		kgo.UnknownTopicRetries(-1), // a broker that just started may not know the topic yet
		kgo.ProducerLinger(0),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.MaxBufferedRecords(maxBuffered),
	)...)
}

func newConsumer(cluster Cluster, from map[string]map[int32]int64) (*kgo.Client, error) {
	at := make(map[string]map[int32]kgo.Offset, len(from))
	wait := 500 * time.Millisecond
	for topic, partitions := range from {
		wait = max(wait, time.Duration(len(partitions))*5*time.Millisecond) // bounds the empty fetches from many brokers
		at[topic] = make(map[int32]kgo.Offset, len(partitions))
		for p, offset := range partitions {
			at[topic][p] = kgo.NewOffset().At(offset)
		}
	}
	return kgo.NewClient(append(cluster.ClientOptions(),
		kgo.ConsumePartitions(at),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.FetchMaxWait(wait),
	)...)
}

// produce writes to the partitions of each topic in turn, one or a few in each interval.
func (c *Canary) produce(ctx context.Context) {
	topics := c.book.topics()
	parts := make(map[string][]int32, len(topics))
	for _, topic := range topics {
		parts[topic] = c.book.partitions(topic)
	}
	for turn, last := 0, time.Now(); ; turn, last = turn+1, time.Now() {
		for _, topic := range topics {
			all := parts[topic]
			for i := turn % min(len(all), maxTurns); i < len(all); i += maxTurns {
				c.send(ctx, topicPartition{topic, all[i]})
			}
		}
		if !c.pause(ctx, last, nil, func(p pace) time.Duration { return p.records }) {
			return
		}
	}
}

func (c *Canary) send(ctx context.Context, tp topicPartition) {
	now := time.Now()
	c.mu.Lock()
	seq := c.book.send(tp, now)
	c.mu.Unlock()
	value := record{run: c.run, seq: seq, sent: now}.encode(tp.topic, tp.partition)
	r := &kgo.Record{Topic: tp.topic, Partition: tp.partition, Value: value}
	// Not the loop's ctx: Stop waits for records in flight.
	c.producer.TryProduce(context.WithoutCancel(ctx), r, func(r *kgo.Record, err error) {
		c.outcome(tp, seq, r.Offset, err)
	})
}

func (c *Canary) outcome(tp topicPartition, seq, offset int64, err error) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.book.waits[tp].denied = errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.ClusterAuthorizationFailed)
	switch {
	case err == nil:
		c.book.ack(tp, seq, offset, now)
	case errors.Is(err, kgo.ErrClientClosed):
		// Cut off by Stop: neither acknowledged nor failed.
	default:
		c.book.fail(tp, seq)
		c.book.fault(fmt.Errorf("produce to %s/%d: %w", tp.topic, tp.partition, err), now)
	}
}

func (c *Canary) consume(ctx context.Context) {
	for {
		fetches := c.consumer.PollFetches(ctx)
		if ctx.Err() != nil || fetches.IsClientClosed() {
			return
		}
		c.take(fetches)
	}
}

func (c *Canary) take(fetches kgo.Fetches) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	fetches.EachPartition(func(f kgo.FetchTopicPartition) {
		if f.Err != nil {
			c.book.fault(fmt.Errorf("consume %s/%d: %w", f.Topic, f.Partition, f.Err), now)
		}
		tp := topicPartition{f.Topic, f.Partition}
		for _, r := range f.Records {
			rec, whole := decodeRecord(r.Topic, r.Partition, r.Value)
			c.book.consume(tp, r.Offset, rec, whole && rec.run == c.run, f.LogStartOffset, now)
		}
	})
}

// writeMetadata begins attempts whatever became of the ones before: a hanging one
// must not hide that a later one is accepted. One that is accepted late counts too.
func (c *Canary) writeMetadata(ctx context.Context) {
	var attempts sync.WaitGroup
	defer attempts.Wait()
	var unanswered atomic.Int32
	answered := make(chan struct{}, 1)
	for last := time.Now(); ; last = time.Now() {
		if !c.quiet() {
			unanswered.Add(1)
			attempts.Go(func() {
				defer panics.Contain(ctx)
				c.attempt(ctx)
				unanswered.Add(-1)
				select {
				case answered <- struct{}{}:
				default:
				}
			})
		}
		if !c.pause(ctx, last, answered, func(p pace) time.Duration {
			return gap(afterFailure(p.metadata, c.book.metadataFrom, last), unanswered.Load())
		}) {
			return
		}
	}
}

func (c *Canary) attempt(ctx context.Context) {
	const metadataWriteTimeout = 10 * time.Second
	limited, cancel := context.WithTimeout(ctx, metadataWriteTimeout)
	defer cancel()
	if err := c.WriteMetadata(limited); err != nil && ctx.Err() == nil {
		now := time.Now()
		c.mu.Lock()
		defer c.mu.Unlock()
		c.book.fault(err, now)
	}
}

// WriteMetadata makes one independent metadata write, bounded by ctx, and
// counts it. Any number may run side by side.
func (c *Canary) WriteMetadata(ctx context.Context) error {
	begun := time.Now()
	c.mu.Lock()
	c.book.metadataBegun(begun)
	c.mu.Unlock()
	m, err := c.writer.Write(ctx)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.book.metadataAccepted(m)
	return nil
}
