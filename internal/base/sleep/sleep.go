// Package sleep waits and polls, and stops when a context ends.
package sleep

import (
	"context"
	"iter"
	"math"
	"time"
)

// For returns nil after d, or the context's error if the context ends first.
func For(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Poll drives a polling loop, and yields the number of each attempt from 0. The first attempt runs
// at once, even if the context has ended. Each later one follows a pause of interval. The loop ends
// with the context, so the code after it reports what was still missing:
//
//	for range sleep.Poll(ctx, time.Second) {
//		if ready() {
//			return nil
//		}
//	}
//	return fmt.Errorf("wait for the broker: %w", ctx.Err())
func Poll(ctx context.Context, interval time.Duration) iter.Seq[int] {
	return PollFor(ctx, interval, math.MaxInt64)
}

// PollFor is like Poll, but the loop also ends after an attempt that finishes once limit has passed.
// Unlike the deadline of a context, the limit never interrupts an attempt or a pause.
func PollFor(ctx context.Context, interval, limit time.Duration) iter.Seq[int] {
	return func(yield func(int) bool) {
		began := time.Now()
		for attempt := 0; yield(attempt); attempt++ {
			if time.Since(began) >= limit || For(ctx, interval) != nil {
				return
			}
		}
	}
}
