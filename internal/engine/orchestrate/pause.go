package orchestrate

import (
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/phases/record"
)

func (c *commander) pause(r request) error {
	s := c.rec.state
	if s.Finished {
		return refuse("finished", 3, "the migration is finished: there is nothing to pause")
	}
	c.cancelPendingApprovals(r)
	to := r.revertTarget()
	newRequest := to != "" && to != s.RequestedRevert()
	if s.Paused && (r.Fleet || !s.FleetPause) && !newRequest {
		return nil
	}
	return c.note(r, record.KindPaused, record.Body{Fleet: r.Fleet, RevertTo: to})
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

func (c *commander) resume(r request) error {
	switch s := c.rec.state; {
	case !s.Paused:
		return nil
	case r.Fleet && !s.FleetPause:
		return refuse("paused", 3, "%s paused this cluster individually: run %s to resume it", s.PausedBy, cmdline.For(c.cfg.Name, "migrator resume").Code())
	}
	return c.note(r, record.KindResumed, record.Body{})
}

// refuseFleetApproval keeps the approval of a wave from doing what that of one cluster
// also does: end a pause, retry a blocked step, or replace a start time.
func (c *commander) refuseFleetApproval(r request) error {
	switch s := c.rec.state; {
	case !r.Fleet:
	case s.Paused:
		return refuse("paused", 3, "%s paused this cluster: resume it before you approve its plan", s.PausedBy)
	case s.Blocked != nil:
		return refuse("blocked", 3, "the migration is blocked: run %s", cmdline.For(c.cfg.Name, "migrator status").Code())
	case s.Scheduled != nil:
		return refuse("scheduled", 3, "%s has already scheduled the plan %s", s.Scheduled.By, s.Scheduled.Plan)
	}
	return nil
}
