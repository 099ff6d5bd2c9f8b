package record

import (
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// RevertPending says that a revert has the first of its two approvals. Nothing goes
// forward until it is approved or withdrawn.
func (s State) RevertPending() bool { return s.Agreed != nil && s.Agreed.Revert }

// HeldForRevert says that a pending revert keeps the next step or plan from starting. A
// revert that already runs is not held by the request for another one.
func (s State) HeldForRevert() bool { return s.RevertPending() && (s.Run == nil || !s.Run.Plan.Revert) }

// Target is the value of `revert --to` that selects the approved plan.
func (a Agreed) Target() cluster.Phase {
	if strings.HasPrefix(a.Plan, "back-from-") {
		return plan.FormerSoftware
	}
	return a.Phase
}

// Withdrawn tells an approval that an operator canceled from one whose plan changed.
func (l Lapsed) Withdrawn() bool { return l.Now == "" }
