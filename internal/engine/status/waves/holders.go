package waves

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/engine/status"
)

// Holder is a cluster that several others wait for, directly or through a chain of clusters.
type Holder struct {
	Name     string   `json:"name"`
	Holds    []string `json:"holds"`
	Headline string   `json:"headline"`
	Stuck    bool     `json:"stuck"` // it is paused, blocked or unhealthy
}

// Text continues a sentence that begins with the holder's name.
func (h Holder) Text() string {
	return fmt.Sprintf("holds %d clusters. Its status: %s", len(h.Holds), h.Headline)
}

// maxHolders keeps the list short, because every cluster with a slot of max_rolling holds the rest.
const maxHolders = 3

// Holders returns the most important roots of the chains: stuck ones first, then by the number held.
func Holders(all []status.Status) []Holder {
	byName, held := map[string]*status.Status{}, map[string][]string{}
	for i := range all {
		byName[all[i].Name] = &all[i]
	}
	for i := range all {
		for _, root := range roots(&all[i], byName, map[string]bool{all[i].Name: true}) {
			held[root] = append(held[root], all[i].Name)
		}
	}
	out := []Holder{}
	for name, others := range held {
		if s := byName[name]; len(others) > 1 {
			out = append(out, Holder{name, others, s.Story.Headline, stuck(s)})
		}
	}
	rank := map[bool]int{true: 1}
	slices.SortFunc(out, func(a, b Holder) int {
		return cmp.Or(rank[b.Stuck]-rank[a.Stuck], len(b.Holds)-len(a.Holds), cmp.Compare(a.Name, b.Name))
	})
	return out[:min(len(out), maxHolders)]
}

// roots follows the holds of a cluster to those that are stuck, or that wait for no other.
func roots(s *status.Status, byName map[string]*status.Status, seen map[string]bool) (found []string) {
	for _, name := range awaited(s) {
		other := byName[name]
		if other == nil || seen[name] {
			continue
		}
		if seen[name] = true; stuck(other) || len(awaited(other)) == 0 {
			found = append(found, name)
		} else {
			found = append(found, roots(other, byName, seen)...)
		}
	}
	return found
}

// awaited lists the clusters that hold the approved plan, or that would hold the offered one.
func awaited(s *status.Status) []string {
	switch {
	case s.Hold != nil:
		return s.Hold.Clusters
	case s.Plan != nil && s.Plan.Hold != nil:
		return s.Plan.Hold.Clusters
	}
	return nil
}

func stuck(s *status.Status) bool {
	return s.Pause != nil || s.Blocked != nil || s.Critical() || s.Severity == status.SeverityWarning
}
