package main

import (
	"slices"

	"migrator/internal/engine/status"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/plan"
)

// repeats reports whether a step makes exactly the same changes to its nodes as the model step
// does, and has no other details that a reviewer must read.
func repeats(groups diffgroup.Index, model, s status.StepView) bool {
	if s.Kind != plan.Roll || model.Kind != plan.Roll || len(s.Diffs) == 0 || len(s.Actions) > 0 {
		return false
	}
	return s.Mode == model.Mode && s.State == model.State && s.Undo == model.Undo &&
		slices.Equal(s.Warnings, model.Warnings) && slices.Equal(s.Impact, model.Impact) &&
		slices.Equal(s.Before, model.Before) && slices.Equal(s.Done, model.Done) &&
		slices.EqualFunc(model.Diffs, s.Diffs, func(a, b plan.Diff) bool {
			return groups.Of(model.ID, a) == groups.Of(s.ID, b) && slices.EqualFunc(actionsOn(model, a.Node), actionsOn(s, b.Node), func(x, y plan.Action) bool {
				return x.Kind == y.Kind && x.Manual == y.Manual && x.Version == y.Version &&
					slices.EqualFunc(x.Argv, y.Argv, func(p, q string) bool { return p == q || diffgroup.ForNode(p, a, b) == q })
			})
		}) && len(s.Step.Actions) == len(model.Step.Actions)
}

func actionsOn(s status.StepView, node int32) []plan.Action {
	return slices.DeleteFunc(slices.Clone(s.Step.Actions), func(a plan.Action) bool { return a.Node == nil || *a.Node != node })
}
