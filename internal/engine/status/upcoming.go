package status

import (
	"cmp"
	"slices"

	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
)

// later reports whether only a plan after the next one requires the gate. Such a gate is expected
// to fail until then.
func later(in *Input, v gates.Judged) bool {
	if in.State.Run != nil {
		return false
	}
	next, ok := phases.Offered(in.Course.Plans(), in.State, in.Judgement, in.Owed)
	return ok && !neededBefore(v, next.Name)
}

// neededBefore reports whether a gate applies at all times, or to the start of a plan.
func neededBefore(v gates.Judged, plan string) bool {
	sets := []string{phases.WatchSet, phases.RevertSet, phases.IncidentSet, phases.EnterKey(plan)}
	return slices.ContainsFunc(v.Sets, func(key string) bool { return slices.Contains(sets, key) })
}

// Ahead is an upcoming plan with those of its entry gates that are not evaluated yet.
type Ahead struct {
	Plan  string
	Gates []gates.Info
}

// Ahead lists the plans that follow the offered or running one.
func (s Status) Ahead() (out []Ahead) {
	listed := lists.Map(s.Gates, func(g Gate) string { return g.Name }) // a gate is listed only under the first plan that needs it
	reached := cmp.Or(s.Phase, new(cluster.Phase)).Index()
	if s.Plan != nil && !s.Plan.Revert {
		reached = max(reached, s.Plan.Phase.Index())
	}
	for _, p := range catalog.All() {
		laterPhase := !p.OnDemand && !p.Journey && p.To.Index() > reached
		follows := laterPhase || slices.Contains(s.Journey, Leg{p.Name, "ahead"})
		if names := lists.Distinct(lists.Without(p.Enter, listed)); follows && len(names) > 0 {
			out, listed = append(out, Ahead{p.Name, lists.Map(names, gateInfo)}), append(listed, names...)
		}
	}
	return out
}

func gateInfo(name string) gates.Info {
	info, _ := gates.Describe(name)
	return info
}
