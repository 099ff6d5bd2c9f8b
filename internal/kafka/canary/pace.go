package canary

import (
	"context"
	"time"
)

const (
	// restInterval is between two records of one topic at rest.
	restInterval = time.Second
	// longestGap bounds the time between two metadata writes while none is answered.
	longestGap = 8 * time.Second
)

// pace is how often the canary writes. All brokers in ZooKeeper mode read anew
// whatever a metadata write changes, so at rest there are few.
type pace struct {
	records, metadata time.Duration
}

// Rest makes the client calm: a record a second, and a metadata write each so
// often. Zero is as the options say, for steps and drills. Either counts at once.
func (c *Canary) Rest(metadata time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := pace{records: c.opts.Interval, metadata: c.opts.MetadataInterval}
	if metadata > 0 {
		p.metadata = max(p.metadata, metadata)
		if !c.opts.Steady {
			p.records = max(p.records, restInterval)
		}
	}
	if p == c.pace {
		return
	}
	c.pace = p
	c.book.rests(metadata > 0, time.Now())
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
