// Package canary is a client of our own: a producer, a consumer and metadata
// writes that show what clients of the cluster feel.
//
// The producer is idempotent with acks=all, so an acknowledged record that
// cannot be read back is a lost record and nothing else. The consumer checks
// continuously, Verify reads everything once more.
package canary

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/base/panics"
	"migrator/internal/base/sleep"
	"migrator/internal/kafka/kafkaadmin"
)

// Cluster is where clients connect and how they get in.
type Cluster = kafkaadmin.Cluster

// Options configure a Canary. Zero durations take the defaults named here.
type Options struct {
	Cluster          Cluster
	Topic            string        // the canary's own topic, made by CreateTopic
	Topics           []string      // further topics of ours to produce to and consume, such as a rehearsal's workload
	Interval         time.Duration // between two records of one topic; default 100 ms
	MetadataInterval time.Duration // between the begins of two metadata writes; default 1 s
	Probing          Probing       // of transactions and a consumer group, both named as Topic
	Steady           bool          // Interval holds at rest too, see Pace
	DeliveryTimeout  time.Duration // after which a record counts as failed; default 2 min, as clients have it
}

func (o Options) withDefaults() (Options, error) {
	o.Interval = cmp.Or(o.Interval, 100*time.Millisecond)
	o.MetadataInterval = cmp.Or(o.MetadataInterval, time.Second)
	o.DeliveryTimeout = cmp.Or(o.DeliveryTimeout, 2*time.Minute)
	switch {
	case len(o.Cluster.Bootstrap) == 0:
		return o, errors.New("canary: no bootstrap address")
	case o.Topic == "":
		return o, errors.New("canary: no topic")
	case o.Interval < 0 || o.MetadataInterval < 0 || o.DeliveryTimeout < 0:
		return o, errors.New("canary: a negative duration")
	}
	return o, nil
}

// Canary is a running client. Make it with Start and end it with Stop.
type Canary struct {
	opts     Options
	run      string
	producer *kgo.Client
	consumer *kgo.Client
	writer   *MetadataWriter
	cancel   context.CancelFunc
	loops    sync.WaitGroup
	stopOnce sync.Once
	stopErr  error
	latency  latencies

	mu    sync.Mutex
	book  book
	pace  pace
	paced chan struct{} // closed when pace changes
}

// Quiet stops or resumes the metadata writes; records go on.
func (c *Canary) Quiet(on bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.book.hold(on, time.Now())
}

func (c *Canary) quiet() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.book.held
}

// Start begins to produce, consume and write metadata. The topics must exist
// and be ours; ctx bounds only the start. An unreachable cluster or partition
// is an error: try again.
func Start(ctx context.Context, opts Options) (*Canary, error) {
	opts, err := opts.withDefaults()
	if err != nil {
		return nil, err
	}
	var ends map[string]map[int32]int64
	// Brokers learn of a new topic one after the other.
	for try := range sleep.Poll(ctx, topicPoll) {
		if ends, err = startOffsets(ctx, opts); try == 10 || !errors.Is(err, kerr.UnknownTopicOrPartition) {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	c := &Canary{opts: opts, run: newRunID(), writer: NewMetadataWriter(opts.Cluster, opts.Topic),
		pace: pace{records: opts.Interval, metadata: opts.MetadataInterval}, paced: make(chan struct{})}
	c.book = newBook(ends, time.Now())
	if c.producer, err = newProducer(opts, &c.latency); err != nil {
		return nil, fmt.Errorf("canary: create a producer: %w", err)
	}
	if c.consumer, err = newConsumer(opts.Cluster, ends); err != nil {
		c.producer.Close()
		return nil, fmt.Errorf("canary: create a consumer: %w", err)
	}
	running, cancel := context.WithCancel(context.WithoutCancel(ctx))
	c.cancel = cancel
	c.loops.Go(func() {
		defer panics.Contain(ctx)
		c.produce(running)
	})
	c.loops.Go(func() {
		defer panics.Contain(ctx)
		c.consume(running)
	})
	c.loops.Go(func() {
		defer panics.Contain(ctx)
		c.writeMetadata(running)
	})
	c.startProbes(running)
	return c, nil
}

func newRunID() string {
	var id [8]byte
	rand.Read(id[:]) // never fails, says its documentation
	return hex.EncodeToString(id[:])
}

// startOffsets finds where each partition ends now: the consumer begins there.
func startOffsets(ctx context.Context, opts Options) (map[string]map[int32]int64, error) {
	admin, err := newAdmin(opts.Cluster)
	if err != nil {
		return nil, err
	}
	defer admin.Close()
	topics := append([]string{opts.Topic}, opts.Topics...)
	for _, topic := range topics {
		exists, ours, err := lookTopic(ctx, admin, topic)
		if err != nil {
			return nil, err
		}
		if !exists {
			return nil, missingTopic(topic)
		}
		if !ours {
			return nil, fmt.Errorf("start canary: %w", foreign(topic))
		}
	}
	listed, err := listOffsets(ctx, admin.ListEndOffsets, topics)
	if err != nil {
		return nil, fmt.Errorf("start canary: list end offsets of %v: %w", topics, err)
	}
	return offsetMap(listed), nil
}

type missingTopic string

func (t missingTopic) Error() string {
	return fmt.Sprintf("start canary: topic %q does not exist", string(t))
}

func (missingTopic) Unwrap() error { return kerr.UnknownTopicOrPartition }

// listOffsets asks again while a partition's leader is new: it tells no offset until its
// followers have fetched from it (KIP-207).
func listOffsets(ctx context.Context, list func(context.Context, ...string) (kadm.ListedOffsets, error), topics []string) (kadm.ListedOffsets, error) {
	var listed kadm.ListedOffsets
	var err error
	for range sleep.PollFor(ctx, topicPoll, verifyPatience) {
		listed, err = list(ctx, topics...)
		err = errors.Join(err, listed.Error())
		if moving := kerr.IsRetriable(err) && !errors.Is(err, kerr.UnknownTopicOrPartition); !moving {
			break
		}
	}
	return listed, err
}

func offsetMap(listed kadm.ListedOffsets) map[string]map[int32]int64 {
	out := make(map[string]map[int32]int64)
	listed.Each(func(l kadm.ListedOffset) {
		if out[l.Topic] == nil {
			out[l.Topic] = make(map[int32]int64)
		}
		out[l.Topic][l.Partition] = l.Offset
	})
	return out
}

// Stop ends the canary: it waits for records in flight until ctx ends, then
// for all goroutines. Records without an outcome by then stay Unknown. It may
// be called twice; Stats and Verify go on working.
func (c *Canary) Stop(ctx context.Context) error {
	c.stopOnce.Do(func() { c.stopErr = c.stop(ctx) })
	return c.stopErr
}

func (c *Canary) stop(ctx context.Context) error {
	c.cancel()
	c.loops.Wait()
	err := c.producer.Flush(ctx)
	c.producer.Close()
	c.consumer.Close()
	c.writer.Close()
	if err != nil {
		return fmt.Errorf("stop canary: wait for records in flight: %w", err)
	}
	return nil
}

// Stats returns a copy of what was seen so far; cheap, safe at any time.
func (c *Canary) Stats() Stats {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	s := c.book.stats(now)
	s.MetadataEvery, s.Latency = c.pace.metadata, c.latency.medians(now)
	return s
}

// Window measures the longest stalls from its creation on, such as within one step.
type Window struct {
	canary *Canary
	since  time.Time
}

// Window begins a window now. It needs no closing.
func (c *Canary) Window() Window { return Window{canary: c, since: time.Now()} }

// Longest returns the longest produce and metadata stall since the window's
// creation; one that began earlier counts from the creation, one that still
// lasts counts until now.
func (w Window) Longest() (produce, metadata time.Duration) {
	if w.canary == nil {
		return 0, 0
	}
	now := time.Now()
	w.canary.mu.Lock()
	defer w.canary.mu.Unlock()
	return w.canary.book.longestSince(w.since, now)
}

// RunID names this run; every record of it carries the name.
func (c *Canary) RunID() string { return c.run }
