package record

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// AnyOffset marks a comparison by an earlier release, which did not record its offset.
const AnyOffset int64 = -1

// ZnodeHistory also covers a lost journal: in phase initial, no broker follows the quorum.
func (s State) ZnodeHistory() gates.ZnodeHistory {
	pending := s.Run != nil && slices.ContainsFunc(s.Run.Plan.Steps, func(step plan.Step) bool { return step.Kind == plan.Znodes && s.Pending(step) })
	return gates.ZnodeHistory{Foreign: s.Znodes.Foreign, Released: s.Znodes.Released || s.Phase == cluster.Initial, DeletionPending: pending}
}
