package series

import (
	"slices"
	"time"
)

// Kind is what a mark stands for.
type Kind string

const (
	Restart Kind = "restart" // of a node, by us
	Drill   Kind = "drill"   // a failover on purpose, when it was measured
	Started Kind = "service" // this service began; before it nobody looked
)

// Mark is something that happened, to be seen beside the curves.
type Mark struct {
	At    time.Time `json:"at"`
	Kind  Kind      `json:"kind"`
	Node  *int32    `json:"node"`  // null where it is of none or of several
	Count int       `json:"count"` // how many of them this mark stands for
}

func (m Mark) is(other Mark) bool {
	return m.Kind == other.Kind && m.At.Equal(other.At) && m.Node != nil && other.Node != nil && *m.Node == *other.Node
}

// marks are few, too: those of a kind that lie close together become one.
type marks struct {
	step time.Duration // within which they do; zero: none did yet
	all  []Mark
}

func (m *marks) add(more []Mark) {
	if len(more) == 0 {
		return
	}
	m.all = slices.Clone(m.all) // the old ones may be read by others
	for _, mark := range more {
		mark.At, mark.Count = mark.At.UTC(), max(mark.Count, 1)
		if !slices.ContainsFunc(m.all, mark.is) { // told twice: it came just as the last sample was taken
			m.all = append(m.all, mark)
		}
	}
	slices.SortStableFunc(m.all, func(a, b Mark) int { return a.At.Compare(b.At) })
	for len(m.all) > Most {
		m.step = max(2*m.step, finest)
		m.all = Joined(m.all, m.step)
	}
}

// Joined makes one mark of those of a kind within each span of time.
func Joined(all []Mark, span time.Duration) []Mark {
	type place struct {
		kind Kind
		at   time.Time
	}
	at := map[place]int{}
	var out []Mark
	for _, m := range all {
		p := place{m.Kind, m.At.Truncate(span)}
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
