package noderead

import (
	"slices"
	"strings"
	"time"
)

const (
	// isrStallAfter exceeds the default controller.socket.timeout.ms, after which a working
	// channel reconnects and logs that.
	isrStallAfter = 45 * time.Second
	// maxRefusalGap exceeds the default interval between a leader's attempts to shrink an ISR.
	maxRefusalGap = 20 * time.Second
)

// isrStall detects a lost AlterPartition request. When a broker switches between ZooKeeper and
// KRaft controllers, it closes its client without failing the request in flight. It then waits
// for the response forever, and refuses every further ISR change of the same partitions.
type isrStall struct {
	first, last time.Time // of the current run of refusals
	channel     string    // set once a run has lasted long enough
}

func (s *isrStall) add(e Event) {
	switch e.Kind {
	case Starting, ISRChanged:
		*s = isrStall{}
	case NewZKController, NewKRaftController:
		// The channel is retrying, so the fault is the controller's.
		if strings.Contains(e.Fields["channel"], "alter-partition") {
			*s = isrStall{}
		}
	case ISRChangeRefused:
		if e.Time.Sub(s.last).Abs() > maxRefusalGap {
			s.first = e.Time
		}
		if s.last = e.Time; s.last.Sub(s.first) >= isrStallAfter {
			s.channel = "broker-" + e.Fields["broker"] + "-to-controller-alter-partition"
		}
	default:
	}
}

// ExpireISRStall forgets a stall after a silence. It is for a log with missing lines, which may
// include the restart that ended the stall.
func (s *Summary) ExpireISRStall(sinceLastRefusal time.Duration) {
	if sinceLastRefusal > maxRefusalGap {
		s.stall = isrStall{}
	}
}

func (e Event) aboutISR() bool { return e.Kind == ISRChanged || e.Kind == ISRChangeRefused }

// repeats thins ISR events to one of each kind per second. A leader logs one for every
// partition, which would overflow the buffer between two polls.
func (e Event) repeats(earlier []Event) bool {
	return e.aboutISR() && slices.ContainsFunc(earlier[max(0, len(earlier)-2):], func(kept Event) bool {
		return kept.Kind == e.Kind && e.Time.Sub(kept.Time).Abs() < time.Second
	})
}
