package lab_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/base/sleep"
	"migrator/internal/rehearse/lab"
)

type timeSpan struct{ from, to time.Time }

type sentRecord struct {
	at         time.Time
	wait       time.Duration
	leaderOnly bool // acks=1
	lost       bool
}

// producers write five records a second to each partition of a sample, with acks=all and with acks=1.
type producers struct {
	sample  map[string]map[int32]kgo.Offset
	clients []*kgo.Client
	stop    func()
	mu      sync.Mutex
	acked   map[string]*sentRecord
}

func startProducers(t *testing.T, c *lab.Cluster, sample map[string]map[int32]kgo.Offset) *producers {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	p := &producers{sample: sample, acked: map[string]*sentRecord{}, stop: func() { cancel(); running.Wait() }}
	for _, leaderOnly := range []bool{false, true} {
		// The backoff is that of the Java producer.
		options := []kgo.Opt{kgo.SeedBrokers(c.Bootstrap()...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MaxBufferedRecords(1 << 20), kgo.UnknownTopicRetries(-1),
			kgo.MetadataMinAge(100 * time.Millisecond), kgo.RetryBackoffFn(func(int) time.Duration { return 100 * time.Millisecond })}
		if leaderOnly {
			options = append(options, kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite())
		}
		client, err := kgo.NewClient(options...)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(client.Close)
		p.clients = append(p.clients, client)
		running.Go(func() {
			for round := 0; sleep.For(ctx, 200*time.Millisecond) == nil; round++ {
				p.send(t.Context(), client, strconv.Itoa(round), leaderOnly)
			}
		})
	}
	return p
}

func (p *producers) send(ctx context.Context, client *kgo.Client, round string, leaderOnly bool) {
	for topic, partitions := range p.sample {
		for partition := range partitions {
			id, at := fmt.Sprintln(topic, partition, round, leaderOnly), time.Now()
			client.Produce(ctx, &kgo.Record{Topic: topic, Partition: partition, Value: []byte(id)}, func(_ *kgo.Record, err error) {
				p.mu.Lock()
				defer p.mu.Unlock()
				p.acked[id] = &sentRecord{at: at, wait: time.Since(at), leaderOnly: leaderOnly, lost: err == nil} // until it is read back
			})
		}
	}
}

// finish reads every record back.
func (p *producers) finish(t *testing.T, c *lab.Cluster) {
	p.stop()
	ctx, cancel := within(t.Context(), 2*time.Minute)
	defer cancel()
	flushed := p.clients[1].Flush(ctx)
	p.send(ctx, p.clients[0], "last", false) // commits the records with acks=1
	reader, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...), kgo.ConsumePartitions(p.sample), kgo.FetchMaxWait(200*time.Millisecond))
	if err := errors.Join(err, flushed, p.clients[0].Flush(ctx)); err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	for missing := 1; missing > 0; {
		reader.PollFetches(ctx).EachRecord(func(r *kgo.Record) { p.acked[string(r.Value)].lost = false })
		missing = 0
		for _, r := range p.acked {
			if r.lost && !r.leaderOnly {
				missing++
			}
		}
		if ctx.Err() != nil {
			t.Fatalf("%d records with acks=all are lost", missing)
		}
	}
}

// during returns the longest wait with acks=all in seconds, and the number of lost records.
func (p *producers) during(when timeSpan) (wait, lost float64) {
	for _, r := range p.acked {
		switch {
		case r.at.Before(when.from) || r.at.After(when.to):
		case r.lost:
			lost++
		case !r.leaderOnly:
			wait = max(wait, r.wait.Seconds())
		}
	}
	return wait, lost
}
