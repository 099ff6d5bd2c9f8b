package record

import (
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Revert is what reverts have done, and what they have found out.
type Revert struct {
	// RevertedAt is when a revert of the migration ended, until the next plan is approved.
	RevertedAt time.Time
	// VoidedRevert is the target of a revert that a changed configuration has ended, until the next plan is approved.
	VoidedRevert cluster.Phase
	// Down are the controllers that a revert has stopped for good.
	Down map[int32]bool
	// Image is the blob with the content of the metadata log when the controllers stopped.
	Image string
	// Znodes is the history of /controller and /migration.
	Znodes gates.ZnodeHistory
	// Window is the newest time without any controller, or nil.
	Window *Window
}

// ZnodeHistory also covers a lost journal: in phase initial, no broker follows the quorum.
func (s State) ZnodeHistory() gates.ZnodeHistory {
	pending := s.Run != nil && slices.ContainsFunc(s.Run.Plan.Steps, func(step plan.Step) bool { return step.Kind == plan.Znodes && s.Pending(step) })
	return gates.ZnodeHistory{Foreign: s.Znodes.Foreign, Released: s.Znodes.Released || s.Phase == cluster.Initial, DeletionPending: pending}
}
