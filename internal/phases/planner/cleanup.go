package planner

import (
	"slices"

	"migrator/internal/config"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Cleanup is the plan that undoes what the running one has prepared, for when that is
// abandoned. It has only steps that were approved with it, and none if nothing is left to do.
func Cleanup(s record.State, m config.Migration) (plan.Plan, error) {
	p := s.Run.Plan
	if p.Is(plan.CleanupRole) || s.Suspended != nil && betweenHooks(s.Suspended.Run) { // that one continues, and thaws
		return plan.Plan{}, nil
	}
	if p.Is(plan.DrillRole) && len(s.Run.OpenedAtOf) == 0 { // it has frozen nothing
		return plan.Plan{}, nil
	}
	row, _ := catalog.Named(p.Called())
	b := Builder{In: Inputs{Migration: m, Hooked: s.HookedNodes()}}
	steps := slices.DeleteFunc(slices.Clone(p.Steps), func(step plan.Step) bool {
		needed := step.ID == catalog.RestoreLogger && s.LogLevels != "" || step.Kind == plan.CanaryRemove && row.Journey && s.CanaryTopic || step.ID == "thaw" ||
			step.ID == "dry-run" && row.Optional
		return !needed || step.ID == s.Run.Open || !s.Run.Done[step.ID].IsZero()
	})
	if i := slices.IndexFunc(steps, func(step plan.Step) bool { return step.ID == "thaw" }); i >= 0 && !row.Optional {
		steps[i].Sentence = thawSentence(m, "") // as in HookEnv, an unfinished plan is not the last one
	}
	if owed := b.owed(); len(owed) > 0 {
		steps = slices.Insert(steps, 0, b.afterNodes(owed))
	}
	p.Of, p.Phase, p.AdHoc, p.Revert, p.Member, p.Steps = p.Called(), s.Phase, true, false, nil, steps
	p.Restarts = nil
	return p.Seal()
}
