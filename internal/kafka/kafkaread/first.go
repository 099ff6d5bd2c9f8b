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

// callLimit bounds a call whose context has no deadline.
const callLimit = 10 * time.Second

// patience is the part of a call's time after which one more broker is asked
// beside those that have not answered yet. An answer about many topics takes a
// healthy broker seconds, so the first ones are asked on, and whoever answers
// first is heard.
const patience = 4

// reply is what one broker said to a question that any broker can answer.
type reply[T any] struct {
	addr   string
	answer T
	err    error
}

// first gives the answer of the first broker that has one. Each is asked until
// the call's time is over, however many there are: time shared among them would
// be too short for every one of a large cluster. One that fails makes room for
// the next at once.
func first[T any](ctx context.Context, b *Brokers, question func(context.Context, *node) (T, error)) (T, error) {
	var zero T
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	deadline, _ := ctx.Deadline()
	another := time.NewTicker(max(time.Until(deadline)/patience, time.Millisecond))
	defer another.Stop()

	left := b.candidates()
	replies := make(chan reply[T], len(left)) // room for those that nobody hears any more
	var waiting []string
	next := func() {
		if len(left) == 0 {
			return
		}
		addr := left[0]
		left, waiting = left[1:], append(waiting, addr)
		// A question that is called off ends its connection, and with it what else
		// is asked there; so the slower ones may answer unheard.
		ctx, cancel := context.WithDeadline(context.WithoutCancel(ctx), deadline)
		go func() {
			defer panics.Contain(ctx)
			defer cancel()
			answer, err := requestFrom(ctx, b, addr, question)
			replies <- reply[T]{addr, answer, err}
		}()
	}
	next()
	var problems []error
	for len(waiting) > 0 {
		select {
		case r := <-replies:
			if r.err == nil {
				b.answered(r.addr)
				return r.answer, nil
			}
			if ctx.Err() == nil { // else it is one of the silent ones
				problems = append(problems, r.err)
				waiting = slices.DeleteFunc(waiting, func(addr string) bool { return addr == r.addr })
				next()
			}
		case <-another.C:
			next()
		case <-ctx.Done():
			b.unanswered(waiting)
			for _, addr := range waiting {
				problems = append(problems, fmt.Errorf("%s has not responded: %w", addr, ctx.Err()))
			}
			return zero, errors.Join(problems...)
		}
	}
	return zero, errors.Join(problems...)
}

func requestFrom[T any](ctx context.Context, b *Brokers, addr string, question func(context.Context, *node) (T, error)) (T, error) {
	n, err := b.node(addr)
	if err != nil {
		var zero T
		return zero, err
	}
	return question(ctx, n)
}

// candidates lists the addresses to try: the one that answered last, the seeds,
// then the others that are known. Those that let a whole call pass come last, so
// that many dead ones cannot keep the others from being asked for ever.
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
		clear(b.silent) // all anew
	}
	return append(out, silent...)
}

func (b *Brokers) answered(addr string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.good = addr
	delete(b.silent, addr)
}

func (b *Brokers) unanswered(addrs []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, addr := range addrs {
		b.silent[addr] = true
	}
}

// manyPartitions is the size from which a Metadata response takes a noticeable share of a broker's CPU.
const manyPartitions = 10_000

// spareController has another broker answer from now on. A ZooKeeper-mode controller already goes
// through all partitions for each list of reassignments. addrs are those of md.Brokers.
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
		b.answered(others[rand.IntN(len(others))]) // at random, because the first may be unreachable
	}
}
