package quorum

import (
	"slices"

	"migrator/internal/base/cmdline"
)

// WithPlannedStops marks the missing controllers that a migration has stopped or not yet set up.
func (h Health) WithPlannedStops(ids []int32) Health {
	h.Controllers = slices.Clone(h.Controllers)
	for i, c := range h.Controllers {
		h.Controllers[i].Planned = !c.Alive && slices.Contains(ids, c.ID)
	}
	if h.stoppedAsPlanned() {
		h.Recovery = ""
		h.Conclude(Unknown, "The quorum is not expected to run at this point of the migration.")
	}
	return h
}

func isPlanned(c Controller) bool { return c.Planned }

// stoppedAsPlanned reports that the planned stops alone take away the majority.
func (h Health) stoppedAsPlanned() bool {
	planned := len(h.voters(isPlanned))
	endangered := h.Superseded || h.Verdict == TwoLeaders || h.Verdict == HistoryCut
	return planned > 0 && h.Configured-planned < h.Needed && !endangered
}

// adviseAroundPlannedStops leaves those controllers to migrator, and advises on the others. A
// manual start could undo a revert.
func (a adviser) adviseAroundPlannedStops() []string {
	planned := a.voters(isPlanned)
	todo := []string{"The migration's plans stop and start " + formatControllers(planned) + ". Intervene only when " + cmdline.For(a.cluster.Name, "migrator status").Code() + " asks you to."}
	if a.stoppedAsPlanned() {
		return todo
	}
	a.Controllers, a.Headroom = slices.DeleteFunc(slices.Clone(a.Controllers), isPlanned), a.Headroom+len(planned)
	return append(todo, a.advise()...)
}
