package record

import (
	"iter"
	"slices"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// Transition is an entry with the states around it. The states share their maps, which change with
// each entry: copying them is too slow for the journal of a large cluster.
type Transition struct {
	Event
	Before, After State
}

// Replay applies a whole journal, for the history and the report. It continues after an entry that does
// not fit, so that the history of a damaged journal can be read.
func Replay(events []Event) iter.Seq2[Transition, error] {
	return func(yield func(Transition, error) bool) {
		state := New()
		for _, e := range events {
			before := state
			if state.Run != nil {
				state.Run = new(*state.Run)
			}
			if err := state.advance(before, e); !yield(Transition{e, before, state}, err) {
				return
			}
		}
	}
}

// Plan is the plan that the entry belongs to. It is empty between plans.
func (t Transition) Plan() plan.Plan {
	run := t.After.Run
	if t.EndsPlan() {
		run = t.Before.Run
	}
	if run == nil {
		return plan.Plan{}
	}
	return run.Plan
}

// EndsPlan reports that the plan has completed, or was canceled.
func (t Transition) EndsPlan() bool { return t.Kind == KindPlanDone || t.Kind == KindPlanVoid }

// Voids reports whether the soak, and whether the drills, have stopped counting for finalize.
func (t Transition) Voids() (soak, drills bool) {
	hadSoak := t.Before.Soak != nil && t.Before.Soak.Required > 0
	counted := func(d facts.Drill) bool { return !d.Baseline }
	return hadSoak && t.After.Soak == nil, slices.ContainsFunc(t.Before.Drills, counted) && len(t.After.Drills) == 0
}
