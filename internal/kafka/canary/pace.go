package canary

import (
	"context"
	"time"
)

const (
	// restInterval is between two records of one topic at rest.
	restInterval = time.Second
	// maxTurns is the most intervals that a pass over all partitions takes.
	maxTurns = 100
	// longestGap bounds the time between two metadata writes while none is answered.
	longestGap = 8 * time.Second
)

// pace is how often the canary writes. All brokers in ZooKeeper mode read anew
// whatever a metadata write changes, so at rest there are few.
type pace struct {
	records, metadata time.Duration
	resting           bool
}

// Pace slows the canary down. With the zero Pace, it writes as its options say.
type Pace struct {
	Resting  bool          // few records and probes
	Metadata time.Duration // the shortest time between two metadata writes
}

// SetPace takes effect at once.
func (c *Canary) SetPace(want Pace) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := pace{records: c.opts.Interval, metadata: max(c.opts.MetadataInterval, want.Metadata), resting: want.Resting}
	if p.resting && !c.opts.Steady {
		p.records = max(p.records, restInterval)
	}
	if p == c.pace {
		return
	}
	c.pace = p
	c.book.rests(want.Metadata > 0, time.Now())
	close(c.paced)
	c.paced = make(chan struct{})
}

// pause waits until the next write is due after one at last; false when ctx ended.
// The time between them is asked anew when the pace changes, or other does.
func (c *Canary) pause(ctx context.Context, last time.Time, other <-chan struct{}, every func(pace) time.Duration) bool {
	for {
		c.mu.Lock()
		due, paced := last.Add(every(c.pace)), c.paced
		c.mu.Unlock()
		timer := time.NewTimer(time.Until(due))
		select {
		case <-ctx.Done():
			timer.Stop()
			return false
		case <-timer.C:
			return true
		case <-paced:
		case <-other:
		}
		timer.Stop()
	}
}

// gap grows while writes go unanswered: a broker keeps each of them for a minute
// and hands them to the next controller one after the other.
func gap(interval time.Duration, unanswered int32) time.Duration {
	for ; unanswered > 1 && 2*interval <= longestGap; unanswered-- {
		interval *= 2
	}
	return interval
}

// afterFailure repeats a failed metadata write early, with a backoff. Otherwise, the stall would
// seem to last until the next regular write, which is minutes later on a large cluster.
func afterFailure(interval time.Duration, failingSince, last time.Time) time.Duration {
	if failingSince.IsZero() {
		return interval
	}
	return min(interval, max(longestGap, last.Sub(failingSince)))
}
