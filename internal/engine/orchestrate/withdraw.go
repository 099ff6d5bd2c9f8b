package orchestrate

import (
	"migrator/internal/engine/commands"
	"migrator/internal/phases/record"
)

// withdraw cancels one decision.
func (c *commander) withdraw(r request) error {
	s := c.rec.state
	switch what, digest := c.table().ToWithdraw(); what {
	case commands.ScheduledPlan:
		canceled := record.Unscheduled{Plan: s.Scheduled.Plan, Digest: digest}
		return c.note(r, record.KindUnscheduled, record.Body{Fleet: r.Fleet, Unscheduled: &canceled})
	case commands.ApprovedPlan:
		return c.run.cancelPlan(r.Command, "its approval was withdrawn")
	case commands.WaitingDrill:
		return c.run.cancelPlan(r.Command, "the drill was withdrawn")
	default:
		return c.withdrawFirstApproval(r)
	}
}

func (c *commander) withdrawFirstApproval(r request) error {
	// The pause is journaled first, so that a crash cannot release the plan that the revert holds.
	if s := c.rec.state; s.HeldForRevert() && s.Run != nil {
		if c.cancelPendingApprovals(r); c.table().Check(commands.Pause, "").Possible {
			if err := c.pause(r); err != nil {
				return err
			}
		}
	}
	return c.note(r, record.KindLapsed, record.Body{Lapsed: &record.Lapsed{Digest: c.rec.state.Agreed.Digest}})
}
