package status

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
)

// later: only a plan after the next one needs the gate, which fails until then as it must.
func later(in *Input, v gates.Judged) bool {
	if in.State.Run != nil {
		return false
	}
	next, ok := phases.Offered(in.Course.Plans(), in.State, in.Judgement, in.Config.Soak(cluster.Load))
	return ok && !slices.ContainsFunc(v.Sets, func(key string) bool {
		return key == phases.WatchSet || key == phases.RevertSet || key == phases.EnterKey(next.Name)
	})
}

// Ahead is a plan that is still to come, with the gates that it will ask for and that
// nobody judges yet.
type Ahead struct {
	Plan  string
	Gates []gates.Info
}

// Ahead lists the plans behind the one that is offered or runs.
func (s Status) Ahead() []Ahead {
	var out []Ahead
	told := map[string]bool{} // by the first plan that needs it
	for _, g := range s.Gates {
		told[g.Name] = true
	}
	at := -1
	if s.Phase != nil {
		at = s.Phase.Index()
	}
	if s.Plan != nil && !s.Plan.Revert {
		at = max(at, s.Plan.Phase.Index())
	}
	for _, p := range catalog.All() {
		if !slices.Contains(s.Journey, Leg{p.Name, "ahead"}) && (p.OnDemand || p.Journey || p.To.Index() <= at) {
			continue
		}
		a := Ahead{Plan: p.Name}
		for _, name := range p.Enter {
			info, ok := gates.Describe(name)
			if ok && !told[name] {
				told[name] = true
				a.Gates = append(a.Gates, info)
			}
		}
		if len(a.Gates) > 0 {
			out = append(out, a)
		}
	}
	return out
}
