package gates

import (
	"slices"
	"time"
)

// Scans only sample ZooKeeper, so a value that alternates can look stalled by coincidence.
// A difference that is in flight at every scan therefore needs more evidence than two scans.
const (
	suspectScans  = 3 // the gate no longer passes
	stalledScans  = 8 // the difference is confirmed
	stalledValues = 3 // so many different values in the metadata log confirm it sooner
)

// streak is a subject that has differed in consecutive scans while its value in ZooKeeper
// stayed the same. Its value in the metadata log may have changed.
type streak struct {
	difference           // as the newest scan found it
	since      time.Time // the first scan
	head       int64     // of the metadata log at the first scan
	epoch      int32     // of the active controller at the first scan
	unexcused  time.Time // the first scan at which no change was in flight
	logAhead   bool      // it began with a change in the metadata log
	scans      int
	texts      []string // the first stalledValues different ones
	// suspect means that dual write has passed head, so the value in ZooKeeper is overdue.
	suspect, confirmed bool
}

// streaks are in the order of the comparison.
type streaks []streak

// next returns the streaks after one more scan.
func (old streaks) next(c Comparison, scan time.Time, overrides []Acceptance) streaks {
	known := make(map[differenceID]streak, len(old))
	for _, s := range old {
		known[s.id] = s
	}
	out := make(streaks, 0, len(c.found))
	for _, d := range c.found {
		s, ok := known[d.id]
		// The same text means that only fields that agree have changed, such as a partition's leader.
		stalled := s.inZK == d.inZK || s.text == d.text && !d.pending
		// An override covers the accepted values only. A new value gets the usual time to arrive.
		if !ok || !stalled || s.text != d.text && s.acceptedBy(overrides) {
			s = streak{since: scan, head: c.head, epoch: c.epoch, logAhead: d.logMoved}
		}
		out = append(out, s.extended(d, scan, c.reached))
	}
	return out
}

func (s streak) extended(d difference, scan time.Time, reached int64) streak {
	s.difference = d
	s.scans++
	if len(s.texts) < stalledValues && !slices.Contains(s.texts, d.text) {
		s.texts = append(slices.Clip(s.texts), d.text)
	}
	if d.pending {
		s.suspect = reached >= s.head && s.scans >= suspectScans && scan.Sub(s.since) >= markerGrace
		s.confirmed = s.confirmed || s.suspect && (s.scans >= stalledScans || len(s.texts) >= stalledValues)
		return s
	}
	if s.unexcused.IsZero() {
		s.unexcused = scan
	}
	s.confirmed = s.confirmed || scan.Sub(s.unexcused) >= parityLook
	return s
}

func (d difference) acceptedBy(overrides []Acceptance) bool {
	return accepted(overrides, Verdict{Gate: Parity, Subjects: []string{d.text}})
}

// texts describes the streaks that match, sorted.
func (all streaks) texts(match func(streak) bool) []string {
	var out []string
	for _, s := range all {
		if match(s) {
			out = append(out, s.text)
		}
	}
	slices.Sort(out)
	return out
}

// LastingDifferences are the confirmed differences between ZooKeeper and the metadata log whose
// value in ZooKeeper has not changed for at least d. Each has the values of the newest scan.
// Stale quotas are left out.
func (m Memory) LastingDifferences(d time.Duration) []string {
	return m.parity.streaks.texts(func(s streak) bool { return s.confirmed && s.staleQuota == "" && m.parity.scan.Sub(s.since) >= d })
}
