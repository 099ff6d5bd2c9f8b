package hosts_test

import (
	"context"
	"net"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

type dialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// workload produces numbered records throughout a test, and remembers those that were acknowledged.
type workload struct {
	t       testing.TB
	options []kgo.Opt
	stop    func()
	acked   []string
}

const workloadTopic = "workload"

// minAcked is how many records make a workload meaningful.
const minAcked = 1000

// startWorkload waits until three brokers serve.
func (e *engine) startWorkload(dial dialFunc, options ...kgo.Opt) *workload {
	e.t.Helper()
	w := &workload{t: e.t, options: append(options, kgo.Dialer(dial), kgo.MetadataMinAge(time.Second))}
	client := w.client(kgo.DefaultProduceTopic(workloadTopic), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
	e.until("three brokers serve", 4*time.Minute, func() bool {
		ctx, cancel := context.WithTimeout(e.t.Context(), 5*time.Second)
		defer cancel()
		_, _ = kadm.NewClient(client).CreateTopic(ctx, 6, 3, nil, workloadTopic) // ListTopics checks the result
		topics, err := kadm.NewClient(client).ListTopics(ctx)
		return err == nil && topics.Has(workloadTopic)
	})
	ctx, cancel := context.WithCancel(e.t.Context())
	var producing sync.WaitGroup
	producing.Go(func() {
		tick := time.NewTicker(50 * time.Millisecond)
		defer tick.Stop()
		for i := 0; ctx.Err() == nil; i++ {
			if value := strconv.Itoa(i); client.ProduceSync(ctx, kgo.StringRecord(value)).FirstErr() == nil {
				w.acked = append(w.acked, value)
			}
			<-tick.C
		}
	})
	w.stop = func() { cancel(); client.Close(); producing.Wait() }
	e.t.Cleanup(w.stop)
	return w
}

func (w *workload) client(more ...kgo.Opt) *kgo.Client {
	w.t.Helper()
	client, err := kgo.NewClient(append(more, w.options...)...)
	if err != nil {
		w.t.Fatal(err)
	}
	return client
}

// replicated reports whether every partition has three replicas in its ISR.
func (w *workload) replicated() bool {
	client := w.client()
	defer client.Close()
	ctx, cancel := context.WithTimeout(w.t.Context(), 5*time.Second)
	defer cancel()
	topics, err := kadm.NewClient(client).ListTopics(ctx, workloadTopic)
	partitions := topics[workloadTopic].Partitions.Sorted()
	return err == nil && len(partitions) > 0 && !slices.ContainsFunc(partitions, func(p kadm.PartitionDetail) bool { return len(p.ISR) < 3 })
}

// stored is the number of records in the topic, or less while a leader is unreachable.
func (w *workload) stored() (records int64) {
	client := w.client()
	defer client.Close()
	ctx, cancel := context.WithTimeout(w.t.Context(), 5*time.Second)
	defer cancel()
	ends, _ := kadm.NewClient(client).ListEndOffsets(ctx, workloadTopic)
	ends.Each(func(end kadm.ListedOffset) { records += max(end.Offset, 0) })
	return records
}

// verify stops producing and reads every acknowledged record back.
func (w *workload) verify() {
	w.t.Helper()
	w.stop()
	missing := map[string]bool{}
	for _, value := range w.acked {
		missing[value] = true
	}
	client := w.client(kgo.ConsumeTopics(workloadTopic))
	defer client.Close()
	ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Minute)
	defer cancel()
	for len(missing) > 0 && ctx.Err() == nil {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { delete(missing, string(r.Value)) })
	}
	if len(missing) > 0 || len(w.acked) < minAcked {
		w.t.Fatalf("%d of %d acknowledged records were not read back", len(missing), len(w.acked))
	}
	w.t.Logf("all %d acknowledged records were read back", len(w.acked))
}
