package orchestrate

import (
	"migrator/internal/base/cmdline"
	"migrator/internal/phases/record"
)

// refuseForward keeps a command that goes forward from discarding a pending revert.
func (c *commander) refuseForward(r request) error {
	forward := r.Verb == Drill || r.Verb == Advance && (r.Digest != "" || r.Accept == "")
	if !forward || !c.rec.state.HeldForRevert() {
		return nil
	}
	return refuse("revert-pending", 3, "%s requested a revert that needs a second approval; approve it with %s, or cancel it with %s",
		c.rec.state.Agreed.By, cmdline.For(c.cfg.Name, "migrator revert --to %v", c.rec.state.Agreed.Target()).Code(), cmdline.For(c.cfg.Name, "migrator migration withdraw").Code())
}

// withdraw cancels one decision. An approved plan comes first, because a pending revert or a
// waiting drill may be all that keeps it from starting.
func (c *commander) withdraw(r request) error {
	switch s := c.rec.state; {
	case r.Accept != "":
		return c.withdrawOverride(r)
	case r.Fleet && s.UnusedApproval().Plan == "": // a revert or a drill is a decision about this cluster
		return refuse("nothing-pending", 3, "no approved plan is waiting: if it has started, run %s", cmdline.For(c.cfg.Name, "migrator pause").Code())
	case s.Scheduled != nil:
		return c.note(r, record.KindUnscheduled, record.Body{Fleet: r.Fleet, Unscheduled: &record.Unscheduled{Plan: s.Scheduled.Plan, Digest: s.Scheduled.Digest}})
	case s.Uncommitted():
		return c.run.cancelPlan(r.Command, "its approval was withdrawn")
	case s.Agreed != nil:
		return c.withdrawFirstApproval(r)
	case c.run.hold != nil && drillHasNotBegun(s):
		p := s.Run.Plan
		return c.note(r, record.KindPlanVoid, record.Body{Plan: &record.PlanRef{Phase: p.Phase, Digest: p.Digest, Why: "the drill was withdrawn", Abandoned: true}})
	default:
		return refuse("nothing-pending", 3, "no approval is pending")
	}
}

func drillHasNotBegun(s record.State) bool {
	return s.Run != nil && s.Run.Plan.Called() == "drill" && len(s.Run.OpenedAtOf) == 0
}

func (c *commander) withdrawFirstApproval(r request) error {
	if err := c.requireApprover(r, true); err != nil {
		return err
	}
	// The pause is journaled first, so that a crash cannot release the plan that the revert holds.
	if s := c.rec.state; s.HeldForRevert() && s.Run != nil {
		if err := c.pause(r); err != nil {
			return err
		}
	}
	return c.note(r, record.KindLapsed, record.Body{Lapsed: &record.Lapsed{Digest: c.rec.state.Agreed.Digest}})
}
