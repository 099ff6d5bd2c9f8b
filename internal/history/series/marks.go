package series

import (
	"slices"
	"time"
)

// Kind is the type of event that a mark represents.
type Kind string

const (
	Restart Kind = "restart" // migrator restarted a node
	Drill   Kind = "drill"   // a failover drill, at the time of its measurement
	Started Kind = "service" // the service started; nothing was observed while it was down
)

// Mark is an event annotation on the charts.
type Mark struct {
	At    time.Time `json:"at"`
	Kind  Kind      `json:"kind"`
	Node  *int32    `json:"node"`  // null unless the mark applies to exactly one node
	Count int       `json:"count"` // number of events merged into this mark
}

func (m Mark) isDuplicateOf(other Mark) bool {
	return m.Kind == other.Kind && m.At.Equal(other.At) && m.Node != nil && other.Node != nil && *m.Node == *other.Node
}

// marks is a bounded list. When it overflows, marks of the same kind that are close in time are
// merged.
type marks struct {
	step time.Duration // merge interval; zero until the first merge
	all  []Mark
}

func (m *marks) add(more []Mark) {
	if len(more) == 0 {
		return
	}
	m.all = slices.Clone(m.all) // copy on write, because readers may share the old slice
	for _, mark := range more {
		mark.At, mark.Count = mark.At.UTC(), max(mark.Count, 1)
		if !slices.ContainsFunc(m.all, mark.isDuplicateOf) { // an event at the exact time of the last sample is reported twice
			m.all = append(m.all, mark)
		}
	}
	slices.SortStableFunc(m.all, func(a, b Mark) int { return a.At.Compare(b.At) })
	for len(m.all) > Most {
		m.step = max(2*m.step, minStep)
		m.all = joined(m.all, m.step)
	}
}

// joined merges the marks of the same kind within each interval of length span.
func joined(all []Mark, span time.Duration) []Mark {
	type bucket struct {
		kind Kind
		at   time.Time
	}
	at := map[bucket]int{}
	var out []Mark
	for _, m := range all {
		p := bucket{m.Kind, m.At.Truncate(span)}
		i, ok := at[p]
		if !ok {
			at[p] = len(out)
			out = append(out, m)
			continue
		}
		if out[i].Node != nil && (m.Node == nil || *m.Node != *out[i].Node) {
			out[i].Node = nil
		}
		out[i].Count += m.Count
	}
	return out
}
