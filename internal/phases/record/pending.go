package record

import (
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// RevertPending reports whether a revert has the first of its two approvals. The migration does not
// advance until the revert is approved or withdrawn.
func (s State) RevertPending() bool { return s.Agreed != nil && s.Agreed.Revert }

// HeldForRevert reports whether a pending revert keeps the next step or plan from starting. A
// running revert or cleanup is not held.
func (s State) HeldForRevert() bool {
	goesBack := s.Run != nil && (s.Run.Plan.Revert || s.Run.Plan.CleansUp())
	return s.RevertPending() && !goesBack
}

// RequestedRevert returns the target of the revert for which the migration is paused, or "".
// The request approves nothing, and ends with the pause.
func (s State) RequestedRevert() cluster.Phase {
	if !s.Paused {
		return ""
	}
	return s.PausedFor
}

// Target is the value of `revert --to` that selects the approved plan.
func (a Agreed) Target() cluster.Phase {
	if strings.HasPrefix(a.Plan, "back-from-") {
		return plan.FormerSoftware
	}
	return a.Phase
}

// Withdrawn reports whether an operator canceled the approval.
func (l Lapsed) Withdrawn() bool { return l.Now == "" && l.Why == "" }
