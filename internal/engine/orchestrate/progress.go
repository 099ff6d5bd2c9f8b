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
}

type mark struct {
	inISR    int
	epochs   int64
	notes    int
	migrated int64
}

func (p *progress) see(s facts.Snapshot, now time.Time) {
	next := p.last
	if l, ok := s.Log.Get(); ok {
		next.notes = len(l.Image.Brokers)
	}
	if m, ok := s.Metadata.Get(); ok {
		next.inISR, next.epochs = 0, 0
		for _, part := range m.Partitions {
			next.inISR += len(part.ISR)
			next.epochs += int64(part.LeaderEpoch)
		}
	}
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
	if next != p.last || started || logged {
		p.at = now
	}
	p.last = next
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
