package orchestrate

import (
	"time"

	"migrator/internal/kafka/facts"
)

// progress notices that something moved: a time limit means time without it.
type progress struct {
	at      time.Time
	last    mark
	running map[int32]int // by node, as last known: a read that fails now and then is no progress
	lines   map[int32]int
	topics  map[topicKey]replication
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
	replicated := p.seeTopics(s)
	if z, ok := s.Migration.Get(); ok && z.Offset != nil {
		next.migrated = min(*z.Offset, 1) // the first offset is progress; its noise afterwards is not
	}
	if p.running == nil {
		p.running, p.lines = map[int32]int{}, map[int32]int{}
	}
	started := note(p.running, s.Running, func(running bool) int {
		if running {
			return 1
		}
		return 0
	})
	// Notes are all lines since the step began, so their number says whether
	// there are new ones.
	logged := note(p.lines, s.Lines, func(l facts.Lines) int { return len(l.Notes) })
	if next != p.last || replicated || started || logged {
		p.at = now
	}
	p.last = next
}

type topicKey struct{ name, id string }

// replication sums up a topic's partitions.
type replication struct {
	partitions, inISR int
	epochs            int64
}

// seeTopics says whether an ISR or a leader has changed. Creating and deleting topics or
// partitions is not progress: on a busy cluster, a stuck step would never time out.
func (p *progress) seeTopics(s facts.Snapshot) (changed bool) {
	m, ok := s.Metadata.Get()
	if !ok {
		return false
	}
	next := make(map[topicKey]replication, len(p.topics))
	for i := range m.Partitions {
		part := &m.Partitions[i]
		key := topicKey{part.Topic, part.TopicID}
		sum := next[key]
		next[key] = replication{sum.partitions + 1, sum.inISR + len(part.ISR), sum.epochs + int64(part.LeaderEpoch)}
	}
	for key, now := range next {
		before := p.topics[key]
		changed = changed || before.partitions == now.partitions && before != now
	}
	p.topics = next
	return changed
}

// note keeps each node's count where it is known, and says whether one changed.
func note[T any](last map[int32]int, now map[int32]facts.Fact[T], count func(T) int) (changed bool) {
	for id, f := range now {
		v, ok := f.Get()
		if !ok {
			continue
		}
		n := count(v)
		before, seen := last[id]
		changed = changed || !seen || n != before
		last[id] = n
	}
	return changed
}
