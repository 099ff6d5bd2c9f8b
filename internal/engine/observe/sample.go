package observe

import (
	"cmp"
	"math"
	"slices"
)

// sampler selects a bounded part of many items, so that all are checked in turn and news comes first.
type sampler struct {
	turn  int
	items map[string]sampledItem
}

type sampledItem struct {
	version int64 // changes with the item
	weight  int
	// turn is when the item was last selected. It is negative for news, the newest lowest.
	turn int
}

// next selects the urgent items, then new and changed ones, then those that have waited longest.
// It takes ownership of items.
func (s *sampler) next(items map[string]sampledItem, urgent map[string]bool, budget int) (names []string) {
	type candidate struct {
		name string
		rank int
	}
	s.turn++
	candidates := make([]candidate, 0, len(items))
	for name, item := range items {
		old, seen := s.items[name]
		switch item.turn = old.turn; {
		case !seen:
			item.turn = -2 * s.turn // an election changes thousands of topics, and must not delay a new one
		case item.version != old.version:
			item.turn = min(old.turn, -1)
		}
		items[name] = item
		if urgent[name] {
			item.turn = math.MinInt
		}
		candidates = append(candidates, candidate{name, item.turn})
	}
	slices.SortFunc(candidates, func(a, b candidate) int { return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.name, b.name)) })
	for _, c := range candidates {
		if budget <= 0 {
			break
		}
		item := items[c.name]
		item.turn, budget = s.turn, budget-max(item.weight, 1)
		items[c.name], names = item, append(names, c.name)
	}
	s.items = items
	return names
}
