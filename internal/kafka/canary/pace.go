package canary

import (
	"context"
	"time"
)

const (
	// idleInterval is the time between two records of one topic while the canary is resting.
	idleInterval = time.Second
	// maxTurns is the maximum number of intervals for one pass over all partitions.
	maxTurns = 100
	// maxBackoff caps the backoff between metadata writes that get no response.
	maxBackoff = 8 * time.Second
)

// pace contains the intervals between the canary's record writes and between its metadata writes.
// Every ZooKeeper-mode broker rereads the data that a metadata write changes, so a resting canary
// makes few of them.
type pace struct {
	records, metadata time.Duration
	resting           bool
}

// Pace throttles the canary. The zero value uses the intervals from the canary's options.
type Pace struct {
	Resting  bool          // send fewer records and probes
	Metadata time.Duration // minimum time between two metadata writes
}

// SetPace changes the write rate with immediate effect.
func (c *Canary) SetPace(want Pace) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := pace{records: c.opts.Interval, metadata: max(c.opts.MetadataInterval, want.Metadata), resting: want.Resting}
	if p.resting && !c.opts.Steady {
		p.records = max(p.records, idleInterval)
	}
	if p == c.pace {
		return
	}
	c.pace = p
	c.book.rests(want.Metadata > 0, time.Now())
	close(c.paced)
	c.paced = make(chan struct{})
}

// pause waits until one interval has passed since last. It recomputes the interval when the pace
// changes or wake is signaled. It returns false if ctx is done.
func (c *Canary) pause(ctx context.Context, last time.Time, wake <-chan struct{}, intervalOf func(pace) time.Duration) bool {
	for {
		c.mu.Lock()
		due, paced := last.Add(intervalOf(c.pace)), c.paced
		c.mu.Unlock()
		timer := time.NewTimer(time.Until(due))
		select {
		case <-ctx.Done():
			timer.Stop()
			return false
		case <-timer.C:
			return true
		case <-paced:
		case <-wake:
		}
		timer.Stop()
	}
}

// gap returns the interval with exponential backoff for unanswered writes. A broker queues each
// write for a minute and forwards them to the next controller one at a time.
func gap(interval time.Duration, unanswered int32) time.Duration {
	for ; unanswered > 1 && 2*interval <= maxBackoff; unanswered-- {
		interval *= 2
	}
	return interval
}

// afterFailure shortens the interval so that a failed metadata write is retried early, with
// backoff. Otherwise, the stall would seem to last until the next regular write, which is minutes
// later on a large cluster.
func afterFailure(interval time.Duration, failingSince, last time.Time) time.Duration {
	if failingSince.IsZero() {
		return interval
	}
	return min(interval, max(maxBackoff, last.Sub(failingSince)))
}
