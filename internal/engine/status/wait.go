package status

import "slices"

// approvalPending is a state of its own to wait for. The story's state remains your-turn
// or stopped, which scripts already handle.
const approvalPending = "approval-pending"

// WaitStates are the states that `migrator wait` and the API can wait for.
func WaitStates() []string {
	var out []string
	for _, s := range StoryStates() {
		out = append(out, string(s))
	}
	return append(out, approvalPending)
}

// InState says whether the migration is in one of these WaitStates.
func (s Status) InState(states []string) bool {
	return slices.Contains(states, string(s.Story.State)) || s.Approvals.Pending() && slices.Contains(states, approvalPending)
}
