package orchestrate

import (
	"time"

	"migrator/internal/kafka/facts"
)

// progress tracks when the cluster last made progress. Timeouts count from that time.
type progress struct {
	at      time.Time
	polled  time.Time // when the last snapshot arrived
	last    progressCounters
	running map[int32]int // last known value by node, so that intermittent read failures do not count as progress
	lines   map[int32]int
	topics  map[topicKey]replication
	// minBacklog is the smallest backlog since replicas fell behind, or nil if none is behind.
	minBacklog *facts.Backlog
	batch      batchProgress
}

// frozenAfter is a gap between polls that indicates a suspended process. Like service downtime,
// such a gap does not count toward a timeout.
const frozenAfter = 2 * time.Minute

func (p *progress) isFrozen(now time.Time) bool {
	return !p.polled.IsZero() && now.Sub(p.polled) > frozenAfter
}

// latest returns the time from which a timeout counts. After a suspension, nothing times out before
// the next poll.
func (p *progress) latest(now time.Time) time.Time {
	if p.isFrozen(now) {
		return now
	}
	return p.at
}

type progressCounters struct {
	brokers  int
	migrated int64
}

func (p *progress) see(s facts.Snapshot, now time.Time) {
	next := p.last
	if l, ok := s.Log.Get(); ok {
		next.brokers = len(l.Image.Brokers)
	}
	var replicated bool
	if len(p.batch.nodes) > 0 {
		replicated, p.topics = p.batch.seeISR(s), nil
	} else {
		replicated = p.observeTopics(s, now)
	}
	caughtUp, loaded := p.observeCatchUp(s), p.batch.seeLoading(s, now)
	if z, ok := s.Migration.Get(); ok && z.Offset != nil {
		next.migrated = min(*z.Offset, 1) // only the first offset counts as progress
	}
	if p.running == nil {
		p.running, p.lines = map[int32]int{}, map[int32]int{}
	}
	started := updateCounts(p.running, s.Running, p.batch.covers, func(running bool) int {
		if running {
			return 1
		}
		return 0
	})
	// Notes contains all lines since the step started, so a changed count indicates new lines.
	logged := updateCounts(p.lines, s.Lines, p.batch.covers, func(l facts.Lines) int { return len(l.Notes) })
	if next != p.last || replicated || caughtUp || loaded || started || logged || p.isFrozen(now) {
		p.at = now
	}
	p.last, p.polled = next, now
}

// observeCatchUp reports whether the backlog has reached a new low. A replica that copies data but
// never gains on its leader must time out.
func (p *progress) observeCatchUp(s facts.Snapshot) bool {
	all, ok := s.CatchUp.Get()
	backlog := all.Of(p.batch.nodes)
	switch {
	case !ok && s.CatchUp.Begun().IsZero() && s.Metadata.Known():
		p.minBacklog = nil
	case !ok:
	case p.minBacklog == nil, backlog.Replicas > p.minBacklog.Replicas: // more replicas start a new backlog
		p.minBacklog = &backlog
	case backlog.BytesLeft < p.minBacklog.BytesLeft:
		p.minBacklog = &backlog
		return true
	default:
		p.minBacklog.Replicas = backlog.Replicas
	}
	return false
}

// topicSetupPeriod is how long changes to a new topic are treated as part of its creation.
const topicSetupPeriod = time.Minute

type topicKey struct{ name, id string }

// replication summarizes a topic's partitions.
type replication struct {
	partitions, inISR int
	epochs            int64
	assignment        int64 // a checksum of the replica lists
	reassigning       bool
	created           time.Time // when the topic appeared; zero if it existed at the first poll
}

// observeTopics reports whether an ISR or a leader has changed. Creating, deleting and reassigning
// partitions is not progress: on a busy cluster, a stuck step would never time out.
func (p *progress) observeTopics(s facts.Snapshot, at time.Time) (changed bool) {
	m, ok := s.Metadata.Get()
	if !ok {
		return false
	}
	next := make(map[topicKey]replication, len(p.topics))
	for i := range m.Partitions {
		part := &m.Partitions[i]
		key := topicKey{part.Topic, part.TopicID}
		sum := next[key]
		for position, id := range part.Replicas {
			sum.assignment += int64(position+1) * int64(part.Partition+1) * (int64(id) + 1)
		}
		next[key] = replication{sum.partitions + 1, sum.inISR + len(part.ISR), sum.epochs + int64(part.LeaderEpoch), sum.assignment,
			sum.reassigning || part.Move != nil, time.Time{}}
	}
	for key, current := range next {
		before, known := p.topics[key]
		if current.created = before.created; !known && p.topics != nil {
			current.created = at
		}
		next[key] = current
		settled := at.Sub(current.created) > topicSetupPeriod && before.partitions == current.partitions && before.assignment == current.assignment && !before.reassigning && !current.reassigning
		changed = changed || settled && before != current
	}
	p.topics = next
	return changed
}

// updateCounts stores each node's count if it is known, and reports whether the count of a covered
// node changed.
func updateCounts[T any](last map[int32]int, current map[int32]facts.Fact[T], covers func(int32) bool, count func(T) int) (changed bool) {
	for id, f := range current {
		v, ok := f.Get()
		if !ok {
			continue
		}
		n := count(v)
		before, seen := last[id]
		changed = changed || covers(id) && (!seen || n != before)
		last[id] = n
	}
	return changed
}
