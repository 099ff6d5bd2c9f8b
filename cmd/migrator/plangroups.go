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
	bothRestart := s.Kind == plan.Roll && model.Kind == plan.Roll
	if !bothRestart || len(s.Diffs) == 0 || len(s.Actions) > 0 {
		return false
	}
	sameChange := func(a, b plan.Diff) bool {
		sameArgument := func(p, q string) bool { return p == q || diffgroup.ForNode(p, a, b) == q }
		sameAction := func(x, y plan.Action) bool {
			sameKind := x.Kind == y.Kind && x.Manual == y.Manual && x.Version == y.Version
			return sameKind && slices.EqualFunc(x.Argv, y.Argv, sameArgument)
		}
		return groups.Of(model.ID, a) == groups.Of(s.ID, b) && slices.EqualFunc(actionsOn(model, a.Node), actionsOn(s, b.Node), sameAction)
	}
	return sameDetails(model, s) && len(s.Step.Actions) == len(model.Step.Actions) && slices.EqualFunc(model.Diffs, s.Diffs, sameChange)
}

func sameDetails(a, b status.StepView) bool {
	sameStage := a.Mode == b.Mode && a.State == b.State && a.Undo == b.Undo
	sameRisks := slices.Equal(a.Warnings, b.Warnings) && slices.Equal(a.Impact, b.Impact)
	sameGates := slices.Equal(a.Before, b.Before) && slices.Equal(a.Done, b.Done)
	return sameStage && sameRisks && sameGates
}

func actionsOn(s status.StepView, node int32) []plan.Action {
	return slices.DeleteFunc(slices.Clone(s.Step.Actions), func(a plan.Action) bool { return a.Node == nil || *a.Node != node })
}
