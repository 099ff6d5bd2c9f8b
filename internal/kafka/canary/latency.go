package canary

import (
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	latencySamples = 5
	// latencyMaxAge is longer than a pass over all partitions takes at rest.
	latencyMaxAge = 2 * maxTurns * idleInterval
)

// latencies is a client hook that keeps the last produce round trips to each broker.
type latencies struct {
	mu       sync.Mutex
	byBroker map[int32]roundTrips
}

type roundTrips struct {
	took []time.Duration
	last time.Time
}

func (l *latencies) OnBrokerE2E(broker kgo.BrokerMetadata, key int16, e2e kgo.BrokerE2E) {
	if key != kmsg.Produce.Int16() || e2e.Err() != nil { // a failure shows as a stall
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byBroker == nil {
		l.byBroker = map[int32]roundTrips{}
	}
	took := append(l.byBroker[broker.NodeID].took, e2e.DurationE2E())
	l.byBroker[broker.NodeID] = roundTrips{took[max(len(took)-latencySamples, 0):], time.Now()}
}

func (l *latencies) medians(now time.Time) map[int32]time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	out := make(map[int32]time.Duration, len(l.byBroker))
	for id, r := range l.byBroker {
		if now.Sub(r.last) <= latencyMaxAge {
			out[id] = slices.Sorted(slices.Values(r.took))[(len(r.took)-1)/2]
		}
	}
	return out
}
