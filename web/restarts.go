package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/plan"
)

// Restarts are those of one node by migrator.
type Restarts struct {
	ID     int32
	Name   string
	Count  int
	Each   string // from the word to stop until it ran again
	Failed int    // starts that came to nothing
}

// restarts count each stop with the start that followed it. A first start is none.
func restarts(steps []evidence.Step, nodes []status.Node) []Restarts {
	found, each := map[int32]*Restarts{}, map[int32][]string{}
	for _, st := range steps {
		stopped := map[int32]time.Time{}
		for _, a := range st.Actions {
			if a.Node == nil || len(a.Tries) == 0 {
				continue
			}
			id := *a.Node
			if a.Kind == plan.Stop {
				stopped[id] = a.Tries[0].Intent
			}
			begun, ok := stopped[id]
			if a.Kind != plan.Start || !ok {
				continue
			}
			r := found[id]
			if r == nil {
				r = &Restarts{ID: id, Name: fmt.Sprintf("%s %d", roleOf(nodes, id), id)}
				found[id] = r
			}
			for _, try := range a.Tries {
				switch {
				case try.OK == nil: // in doubt: the next try tells
				case *try.OK:
					r.Count++
					each[id] = append(each[id], status.Lasting(try.Outcome.Sub(begun).Seconds()))
				default:
					r.Failed++
				}
			}
		}
	}
	var out []Restarts
	for id, r := range found {
		r.Each = strings.Join(each[id], ", ")
		out = append(out, *r)
	}
	slices.SortFunc(out, func(a, b Restarts) int { return cmp.Compare(a.ID, b.ID) })
	return out
}
