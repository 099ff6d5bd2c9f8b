package status

import (
	"fmt"
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// RequestedRevert returns the target of the revert for which the migration is paused, or "".
func (s Status) RequestedRevert() cluster.Phase {
	if s.Pause == nil {
		return ""
	}
	return s.Pause.RevertTo
}

// RevertAwaitsStep reports that a revert can be planned when the current step has ended.
func (s Status) RevertAwaitsStep() bool {
	return s.RunStatus == Executing && s.Revert.Availability == RevertAfterStep
}

// mayReach is false if a revert to the target is known to be impossible.
func (r Revert) mayReach(to cluster.Phase) bool {
	downgrade := r.Software != "" && (to == plan.FormerSoftware || to == cluster.Initial)
	return downgrade || r.Unknown || slices.Contains(r.Targets, to)
}

// offerRevert adds the requested revert to the summary of a pause.
func offerRevert(in Input, r Revert, paused Story) Story {
	switch to := in.State.RequestedRevert(); {
	case to == "":
	case r.mayReach(to):
		paused.Headline = fmt.Sprintf("Paused for a revert to %s, which has not started.", to)
		paused.ToDo = "Review and approve the revert. To continue the migration instead, resume it."
		paused.Act = revertAct(&in, to)
	default: // for example, the last restart has finalized the migration
		paused.Why = fmt.Sprintf("the requested revert to %s is not possible", to)
	}
	return paused
}
