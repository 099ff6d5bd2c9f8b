package plan

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
)

// CanJoin reports that the approval lets two steps of an adaptive rolling restart run as one batch.
func (s Step) CanJoin(other Step) bool {
	return s.MaxBatch > 1 && s.MaxBatch == other.MaxBatch && s.ID != other.ID && s.Mode == other.Mode && s.Rule == other.Rule &&
		slices.Equal(s.Before, other.Before) && slices.Equal(s.Done, other.Done)
}

// With returns the step with the brokers of other steps. It keeps its ID.
func (s Step) With(others ...Step) Step {
	if len(others) == 0 {
		return s
	}
	s.Batch, s.Actions, s.Diffs, s.Warnings = slices.Clone(s.Batch), slices.Clone(s.Actions), slices.Clone(s.Diffs), slices.Clone(s.Warnings)
	for _, o := range others {
		s.Batch, s.Diffs, s.Warnings = append(s.Batch, o.Batch...), append(s.Diffs, o.Diffs...), append(s.Warnings, o.Warnings...)
		for _, a := range o.Actions {
			if a.Node != nil { // one election serves the whole batch
				s.Actions = append(s.Actions, a)
			}
		}
	}
	slices.Sort(s.Batch)
	slices.SortStableFunc(s.Actions, func(a, b Action) int { return a.Stage - b.Stage })
	s.Sentence, s.ExpectedBatch = "restart brokers "+humanize.Numbers(s.Batch)+" in one batch", 0
	return s
}

// Join returns the plan in which one step has absorbed others. After an error, the plan is unchanged.
func (p Plan) Join(id string, with []string) (Plan, error) {
	at := slices.IndexFunc(p.Steps, func(s Step) bool { return s.ID == id })
	if at < 0 {
		return p, fmt.Errorf("no step %q in the plan", id)
	}
	if len(with) == 0 {
		return p, nil
	}
	first := p.Steps[at]
	joins := func(s Step) bool { return slices.Contains(with, s.ID) && first.CanJoin(s) }
	others := slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return !joins(s) })
	batch := first.With(others...)
	if len(others) != len(with) || len(batch.Batch) > first.MaxBatch {
		return p, fmt.Errorf("the plan does not allow one batch of step %s and steps %v", id, with)
	}
	p.Steps = slices.Clone(p.Steps)
	p.Steps[at] = batch
	p.Steps = slices.DeleteFunc(p.Steps, joins)
	return p, nil
}

// Share is the seconds that the step is expected to add to its plan; 0 if that is unknown.
func (s Step) Share() float64 {
	if s.Expected == nil {
		return 0
	}
	return *s.Expected / float64(max(s.ExpectedBatch, 1))
}
