package status

import (
	"slices"
	"strings"

	"migrator/internal/phases/digests"
	"migrator/internal/phases/record"
)

// approvalPending is a state of its own to wait for. The story's state remains your-turn or stopped.
const approvalPending = "approval-pending"

// WaitStates are the states that `migrator migration wait` and the API can wait for.
func WaitStates() []string {
	var out []string
	for _, s := range []string{StateObserving, StateNeedsApproval, StateActionRequired, StateRunning, StateWaiting, StatePaused, StateBlocked, StateFinished} {
		out = append(out, WaitName(s))
	}
	return append(out, approvalPending)
}

// WaitName is a displayed state as a command-line argument.
func WaitName(state string) string { return strings.ReplaceAll(strings.ToLower(state), " ", "-") }

// DefaultWaitStates are the states in which a migration does not continue without an operator.
func DefaultWaitStates() []string {
	return []string{WaitName(StateNeedsApproval), WaitName(StateActionRequired), WaitName(StateBlocked), WaitName(StateFinished)}
}

// IsWaitState reports whether name is one of WaitStates.
func IsWaitState(name string) bool { return slices.Contains(WaitStates(), name) }

// InState reports whether the migration is in one of these states.
func (s Status) InState(states []string) bool {
	return slices.Contains(states, WaitName(s.State())) || s.Approvals.Pending() && slices.Contains(states, approvalPending)
}

// Completed reports whether the last approval of the plan with this digest has led to its end.
func (s Status) Completed(digest string) bool {
	return slices.ContainsFunc(s.RecentPlans, func(r record.PlanResult) bool { return r.Completed && digests.Match(digest, r.Digest) })
}

// LastPlanCompleted reports that no plan is running, and that the last one has reached its end.
func (s Status) LastPlanCompleted() bool {
	running := s.Plan != nil && s.Plan.Running
	return !running && len(s.RecentPlans) > 0 && s.RecentPlans[len(s.RecentPlans)-1].Completed
}

// NeedsOperator reports that the migration does not continue without a command or a manual action.
func (s Status) NeedsOperator() bool {
	return slices.Contains([]string{StateNeedsApproval, StateActionRequired, StatePaused, StateBlocked}, s.State()) ||
		slices.Contains([]RunStatus{NeedsApproval, Paused, Blocked}, s.RunStatus)
}
