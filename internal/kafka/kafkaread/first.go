package kafkaread

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/facts"
)

// callTimeout bounds a call, even if its context has no deadline.
const callTimeout = 10 * time.Second

// hedgeDivisor divides a call's timeout into the interval after which the request is also sent to
// another broker. A healthy broker can take seconds to describe many topics, so earlier requests
// stay in flight and the first response wins.
const hedgeDivisor = 4

// reply is one broker's response to a request that any broker can serve.
type reply[T any] struct {
	addr   string
	answer T
	err    error
}

// first sends a hedged request and returns the first successful response. Every attempt may run
// until the call's deadline, because splitting the time among the brokers of a large cluster would
// leave too little for each. A failed attempt starts the next one immediately.
func first[T any](ctx context.Context, b *Brokers, request func(context.Context, *node) (T, error)) (T, error) {
	var zero T
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	deadline, _ := ctx.Deadline()
	hedge := time.NewTicker(max(time.Until(deadline)/hedgeDivisor, time.Millisecond))
	defer hedge.Stop()

	untried := b.candidates()
	replies := make(chan reply[T], len(untried)) // buffered so that late replies do not block
	var waiting []string
	tryNext := func() {
		if len(untried) == 0 {
			return
		}
		addr := untried[0]
		untried, waiting = untried[1:], append(waiting, addr)
		// Canceling a request closes its connection and fails other requests on it. Let slower
		// attempts finish, and discard their responses.
		ctx, cancel := context.WithDeadline(context.WithoutCancel(ctx), deadline)
		go func() {
			defer panics.Contain(ctx)
			defer cancel()
			answer, err := request(ctx, b.node(addr))
			replies <- reply[T]{addr, answer, err}
		}()
	}
	tryNext()
	var errs []error
	for len(waiting) > 0 {
		select {
		case r := <-replies:
			if r.err == nil {
				b.markResponsive(r.addr)
				return r.answer, nil
			}
			if ctx.Err() == nil { // otherwise the broker counts as unresponsive
				errs = append(errs, r.err)
				waiting = slices.DeleteFunc(waiting, func(addr string) bool { return addr == r.addr })
				tryNext()
			}
		case <-hedge.C:
			tryNext()
		case <-ctx.Done():
			b.markUnresponsive(waiting)
			for _, addr := range waiting {
				errs = append(errs, fmt.Errorf("%s has not responded: %w", addr, ctx.Err()))
			}
			return zero, errors.Join(errs...)
		}
	}
	return zero, errors.Join(errs...)
}

// candidates lists the addresses to try: the last one that responded, the seeds, then all other
// known addresses. Addresses that timed out come last, so that many dead brokers cannot permanently
// starve the live ones.
func (b *Brokers) candidates() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	var out, silent []string
	seen := map[string]bool{"": true}
	for _, addr := range slices.Concat([]string{b.good}, b.seeds, b.known) {
		switch {
		case seen[addr]:
		case b.silent[addr]:
			silent = append(silent, addr)
		default:
			out = append(out, addr)
		}
		seen[addr] = true
	}
	if len(out) == 0 {
		clear(b.silent) // every address has timed out, so start over
	}
	return append(out, silent...)
}

func (b *Brokers) markResponsive(addr string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.good = addr
	delete(b.silent, addr)
}

func (b *Brokers) markUnresponsive(addrs []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, addr := range addrs {
		b.silent[addr] = true
	}
}

// manyPartitions is the size from which a Metadata response takes a noticeable share of a broker's CPU.
const manyPartitions = 10_000

// spareController directs later requests to a broker other than the controller. A ZooKeeper-mode
// controller already scans all partitions whenever it lists reassignments. addrs are the addresses
// of md.Brokers.
func (b *Brokers) spareController(md facts.Metadata, addrs []string) {
	if len(md.Partitions) < manyPartitions {
		return
	}
	var others []string
	for i, broker := range md.Brokers {
		if broker.ID != md.Controller {
			others = append(others, addrs[i])
		}
	}
	if len(others) > 0 && !slices.Contains(others, md.From) {
		b.markResponsive(others[rand.IntN(len(others))]) // at random, because the first may be unreachable
	}
}
