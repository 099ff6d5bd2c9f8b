package orchestrate

import (
	"time"

	"migrator/internal/kafka/facts"
)

// progress notices that something moved: a time limit means time without it.
type progress struct {
	at      time.Time
	polled  time.Time // when the last snapshot arrived
	last    mark
	running map[int32]int // by node, as last known: a read that fails now and then is no progress
	lines   map[int32]int
	topics  map[topicKey]replication
	// leastLeft is the smallest backlog since replicas fell behind; nil while none is.
	leastLeft *facts.Backlog
	batch     batchProgress
}

// frozenAfter is a gap between polls that only a frozen process explains. Like the time in which
// no service ran, it is not time without progress.
const frozenAfter = 2 * time.Minute

func (p *progress) frozen(now time.Time) bool {
	return !p.polled.IsZero() && now.Sub(p.polled) > frozenAfter
}

// latest is the time from which a timeout counts. After a freeze, only the next poll can tell.
func (p *progress) latest(now time.Time) time.Time {
	if p.frozen(now) {
		return now
	}
	return p.at
}

type mark struct {
	notes    int
	migrated int64
}

func (p *progress) see(s facts.Snapshot, now time.Time) {
	next := p.last
	if l, ok := s.Log.Get(); ok {
		next.notes = len(l.Image.Brokers)
	}
	var replicated bool
	if len(p.batch.nodes) > 0 {
		replicated, p.topics = p.batch.seeISR(s), nil
	} else {
		replicated = p.seeTopics(s, now)
	}
	caughtUp, loaded := p.seeCatchUp(s), p.batch.seeLoading(s, now)
	if z, ok := s.Migration.Get(); ok && z.Offset != nil {
		next.migrated = min(*z.Offset, 1) // the first offset is progress; its noise afterwards is not
	}
	if p.running == nil {
		p.running, p.lines = map[int32]int{}, map[int32]int{}
	}
	started := note(p.running, s.Running, p.batch.covers, func(running bool) int {
		if running {
			return 1
		}
		return 0
	})
	// Notes are all lines since the step began, so their number says whether
	// there are new ones.
	logged := note(p.lines, s.Lines, p.batch.covers, func(l facts.Lines) int { return len(l.Notes) })
	if next != p.last || replicated || caughtUp || loaded || started || logged || p.frozen(now) {
		p.at = now
	}
	p.last, p.polled = next, now
}

// seeCatchUp says whether the backlog has reached a new low. A replica that copies data but
// never gains on its leader must time out.
func (p *progress) seeCatchUp(s facts.Snapshot) bool {
	all, ok := s.CatchUp.Get()
	now := all.Of(p.batch.nodes)
	switch {
	case !ok && s.CatchUp.Begun().IsZero() && s.Metadata.Known():
		p.leastLeft = nil
	case !ok:
	case p.leastLeft == nil, now.Replicas > p.leastLeft.Replicas: // more replicas start a new backlog
		p.leastLeft = &now
	case now.BytesLeft < p.leastLeft.BytesLeft:
		p.leastLeft = &now
		return true
	default:
		p.leastLeft.Replicas = now.Replicas
	}
	return false
}

// youngTopic is how long changes of a new topic are taken for part of its setup.
const youngTopic = time.Minute

type topicKey struct{ name, id string }

// replication sums up a topic's partitions.
type replication struct {
	partitions, inISR int
	epochs            int64
	assignment        int64 // a checksum of the replica lists
	moving            bool
	created           time.Time // when it appeared; zero if it was there at the first poll
}

// seeTopics says whether an ISR or a leader has changed. Creating, deleting and reassigning
// partitions is not progress: on a busy cluster, a stuck step would never time out.
func (p *progress) seeTopics(s facts.Snapshot, at time.Time) (changed bool) {
	m, ok := s.Metadata.Get()
	if !ok {
		return false
	}
	next := make(map[topicKey]replication, len(p.topics))
	for i := range m.Partitions {
		part := &m.Partitions[i]
		key := topicKey{part.Topic, part.TopicID}
		sum := next[key]
		for place, id := range part.Replicas {
			sum.assignment += int64(place+1) * int64(part.Partition+1) * (int64(id) + 1)
		}
		next[key] = replication{sum.partitions + 1, sum.inISR + len(part.ISR), sum.epochs + int64(part.LeaderEpoch), sum.assignment,
			sum.moving || len(part.Adding)+len(part.Removing) > 0, time.Time{}}
	}
	for key, now := range next {
		before, known := p.topics[key]
		if now.created = before.created; !known && p.topics != nil {
			now.created = at
		}
		next[key] = now
		settled := at.Sub(now.created) > youngTopic && before.partitions == now.partitions && before.assignment == now.assignment && !before.moving && !now.moving
		changed = changed || settled && before != now
	}
	p.topics = next
	return changed
}

// note keeps each node's count where it is known, and says whether one changed.
func note[T any](last map[int32]int, now map[int32]facts.Fact[T], covers func(int32) bool, count func(T) int) (changed bool) {
	for id, f := range now {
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
