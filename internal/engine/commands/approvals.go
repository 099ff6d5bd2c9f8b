package commands

import (
	"cmp"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/schedule"
)

// approve is possible during a pause or a block, which the approval of a new plan ends.
func approve(in *Input, _ string) Command {
	s := in.State
	switch {
	case s.HeldForRevert():
		return in.heldForRevert()
	case s.Run != nil:
		return impossible("plan-runs", "%s", in.DescribeRun())
	case s.Scheduled != nil:
		return impossible("scheduled", "%s has already scheduled the plan %s: to change that, run %s first",
			sanitize.Line(s.Scheduled.By), s.Scheduled.Plan, cmdline.For(in.Migration, "migrator migration withdraw").Code())
	}
	s.Paused, s.Blocked = false, nil
	d := phases.Decide(s, in.Situation, in.Now)
	if d.Verb != phases.Ask {
		why := cmp.Or(d.Why, "no plan is ready for approval; check the status and try again")
		return observed("gates", "%s", why).settling(d.Verb == phases.Wait && in.gatesAreSettling())
	}
	irreversible := catalog.Irreversible(d.Offer.Called())
	if irreversible && in.Outage != "" {
		return observed("gates", "%s", in.Outage).settling(true)
	}
	if windows := in.Config.Windows; windows != nil {
		if _, err := schedule.First(windows, *d.Offer, in.Now); err != nil {
			return impossible("window", "%v", err)
		}
	}
	return possible().as("Review the plan", in.Decision.Verb == phases.Ask).forApprover(irreversible)
}

func fleetApprove(in *Input, _ string) Command {
	switch s := in.State; {
	case s.Paused:
		return impossible("paused", "%s paused this cluster: resume it before you approve its plan", sanitize.Line(s.PausedBy))
	case s.Blocked != nil:
		return impossible("blocked", "the migration is blocked: run %s", cmdline.For(in.Migration, "migrator status").Code())
	default:
		return approve(in, "")
	}
}

// gatesAreSettling reports that all gates of the offered plan pass, but need more good polls.
func (in *Input) gatesAreSettling() bool {
	next, offered := phases.Offered(in.Course.Plans(), in.State, in.Judgement, in.Owed)
	return in.Judgement.Set(phases.DoneKey(in.State.Phase)).Passing || offered && in.Judgement.Set(phases.EnterKey(next.Name)).Passing
}

// DescribeRun says why the running plan has not ended, and how it continues.
func (in *Input) DescribeRun() string {
	s := in.State
	approved := sanitize.Line(s.Run.Actor) + " has approved the plan " + s.Run.Plan.Called()
	switch step, _ := s.OpenStep(); {
	case s.Blocked != nil:
		return approved + ", which is blocked: fix the cause, and run " + cmdline.For(in.Migration, "migrator retry").Code()
	case s.Paused:
		return approved + ", and " + sanitize.Line(s.PausedBy) + " has paused it: to continue it, run " +
			cmdline.For(in.Migration, "migrator resume").Code()
	case step.Kind.Soaks():
		done, required := humanize.Span(in.Clock.Elapsed), humanize.Span(in.Clock.Target(s.Run.Plan))
		return "the soak has not ended: " + done + " of " + required + " have passed"
	default:
		return "the plan " + s.Run.Plan.Called() + " is running: " + in.Decision.Why
	}
}

// heldForRevert keeps a command that goes forward from discarding a pending revert.
func (in *Input) heldForRevert() Command {
	first := in.State.Agreed
	return impossible("revert-pending", "%s requested a revert that needs a second approval; approve it with %s, or cancel it with %s",
		sanitize.Line(first.By), cmdline.For(in.Migration, "migrator revert --to %v", first.Target()).Code(),
		cmdline.For(in.Migration, "migrator migration withdraw").Code())
}

// Withdrawal is what the command withdraw cancels.
type Withdrawal string

// The values of Withdrawal. An approved plan comes first, because a pending revert or a waiting
// drill may be all that keeps it from starting.
const (
	ScheduledPlan Withdrawal = "the scheduled plan"
	ApprovedPlan  Withdrawal = "the approved plan"
	FirstApproval Withdrawal = "the first approval"
	WaitingDrill  Withdrawal = "the waiting drill"
)

// ToWithdraw returns the decision that withdraw cancels, and the digest of its plan.
func (in *Input) ToWithdraw() (what Withdrawal, digest string) {
	s := in.State
	drillWaits := s.Runs(plan.DrillRole) && phases.WhyNotAbandon(s, in.Snapshot) == ""
	switch {
	case s.Scheduled != nil:
		return ScheduledPlan, s.Scheduled.Digest
	case s.Uncommitted():
		return ApprovedPlan, s.Run.Plan.Digest
	case s.Agreed != nil:
		return FirstApproval, s.Agreed.Digest
	case drillWaits:
		return WaitingDrill, s.Run.Plan.Digest
	default:
		return "", ""
	}
}

func withdraw(in *Input, _ string) Command {
	what, digest := in.ToWithdraw()
	subject := string(what) + " with the digest " + digest
	switch what {
	case "":
		return impossible("nothing-pending", "no approval is pending")
	case FirstApproval:
		return possible(subject).as("Withdraw "+string(what), true).forApprover(true)
	default:
		return possible(subject).as("Cancel "+string(what), true)
	}
}

func fleetWithdraw(in *Input, _ string) Command {
	if in.State.UnusedApproval().Plan == "" { // a revert or a drill is a decision about this cluster
		return impossible("nothing-pending", "no approved plan is waiting: if it has started, run %s", cmdline.For(in.Migration, "migrator pause").Code())
	}
	return withdraw(in, "")
}
