package record

import (
	"slices"

	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
)

// UnusedApproval is an approval of an irreversible plan that has not changed the cluster yet.
type UnusedApproval struct {
	Plan, Digest string
	// Single is true if the plan would proceed on the approval of one user.
	Single bool
}

// UnusedApproval returns the scheduled, running or first approval that a fault must cancel.
func (s State) UnusedApproval() (UnusedApproval, bool) {
	switch {
	case s.Scheduled != nil:
		return UnusedApproval{s.Scheduled.Plan, s.Scheduled.Digest, s.Scheduled.First == nil}, catalog.Irreversible(s.Scheduled.Plan)
	case s.Uncommitted():
		return UnusedApproval{s.Run.Plan.Called(), s.Run.Plan.Digest, !s.Run.TwoApprovers}, true
	case s.Agreed != nil:
		return UnusedApproval{Plan: s.Agreed.Plan, Digest: s.Agreed.Digest}, !s.Agreed.Revert
	}
	return UnusedApproval{}, false
}

// Uncommitted reports that an irreversible plan is running, and that its first action that
// changes the cluster is still to come.
func (s State) Uncommitted() bool {
	if s.Run == nil || s.Run.Rewritten || !catalog.Irreversible(s.Run.Plan.Called()) {
		return false
	}
	if s.Run.Plan.Called() == string(s.Phase) { // an election has finalized the migration
		return false
	}
	changes := false
	for _, step := range s.Run.Plan.Steps {
		if step.Harmless() {
			continue
		}
		if !s.Run.Done[step.ID].IsZero() || step.ID == s.Run.Open && slices.ContainsFunc(step.Actions, s.mayHaveChanged) {
			return false
		}
		changes = true
	}
	return changes
}

func (s State) mayHaveChanged(a plan.Action) bool {
	state, tried := s.Run.Actions[a.ID]
	restarted := a.Node != nil && s.Restarts[*a.Node].After(s.Run.Approved) // a retry forgets those actions
	begun := tried && !state.Spared
	return restarted || begun && !a.Kind.Harmless()
}
