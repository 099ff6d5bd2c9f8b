package plan

import "slices"

// Role is what a plan is for.
type Role int

// The roles of a plan.
const (
	// ForwardRole advances the migration or an upgrade.
	ForwardRole Role = iota
	// RevertRole returns to an earlier phase or Kafka version.
	RevertRole
	// NodeRole adds, replaces, removes or restarts nodes. It suspends the running plan until it ends.
	NodeRole
	// DrillRole is a drill on request, which completes no phase.
	DrillRole
	// CleanupRole has only the closing steps of the abandoned plan whose name it bears.
	CleanupRole
)

// Role follows from the fields that the journal and the digest store.
func (p Plan) Role() Role {
	switch {
	case p.Member != nil || len(p.Restarts) > 0:
		return NodeRole
	case p.Revert:
		return RevertRole
	case !p.AdHoc:
		return ForwardRole
	case p.Of != "":
		return CleanupRole
	default:
		return DrillRole
	}
}

// Is reports whether the plan has one of the roles.
func (p Plan) Is(roles ...Role) bool { return slices.Contains(roles, p.Role()) }
