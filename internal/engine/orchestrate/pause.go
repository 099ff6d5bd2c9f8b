package orchestrate

import (
	"slices"

	"migrator/internal/phases/record"
)

func (c *commander) pause(r request) error {
	return c.note(r, record.KindPaused, record.Body{Fleet: r.Fleet, RevertTo: r.revertTarget()})
}

// cancelPendingApprovals rejects the approvals that still wait for their snapshot. An
// approval ends a pause, so they would undo one that was requested after them.
func (c *commander) cancelPendingApprovals(pause request) {
	c.pending = slices.DeleteFunc(c.pending, func(w waiting) bool {
		if w.Verb == Revert && pause.revertTarget() == w.To { // the pause is for this revert
			return false
		}
		approves := w.Digest != "" && slices.Contains([]Verb{Advance, Revert, Node}, w.Verb)
		if approves {
			c.answer(w.request, refuse("paused", 3, "%s paused the migration while this approval was being checked; nothing was started", pause.Actor))
		}
		return approves
	})
}

func (c *commander) resume(r request) error { return c.note(r, record.KindResumed, record.Body{}) }
