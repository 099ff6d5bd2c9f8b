package record

import "migrator/internal/phases/gates"

// Ending is the condition that ends a block without `migrator retry`. A block that needs an
// operator's decision has none.
type Ending string

const (
	EndsWithGates   Ending = "gates"   // the gates after the step pass
	EndsWithActions Ending = "actions" // an operator achieves what the step's actions did not
	EndsWithRepeat  Ending = "repeat"  // migrator repeats the failed actions, and they succeed
	EndsWithPhase   Ending = "phase"   // the cluster is in the recorded phase again
	EndsWithLogs    Ending = "logs"    // the server logs of the next batch can be read
	EndsWithMembers Ending = "members" // every broker is in a mode that the plans expect
	EndsWithData    Ending = "data"    // an emptied broker has its data again, or no partition depends on it
)

// Automatic reports whether fixing the cause is enough. A node that has exited must also be
// started, which a retry does.
func (b Blocked) Automatic() bool {
	return b.Gate != "" || b.Ends != "" && b.Ends != EndsWithActions && len(b.Exited) == 0
}

// AwaitsLock reports whether the block lasts until this service holds the cluster's lock.
func (b Blocked) AwaitsLock() bool { return b.Gate == gates.OneDriver }
