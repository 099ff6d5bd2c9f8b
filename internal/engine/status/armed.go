package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/schedule"
)

// NothingArmed is the value of Status.Armed while migrator does nothing without a command.
const NothingArmed = "No plan is approved."

// armed says what migrator will do without a further command. It comes from the journal and not
// from the current decision, so no problem can hide it.
func armed(in *Input, s Status) string {
	if in.State.Finished {
		return ""
	}
	var parts []string
	if in.State.Run != nil {
		parts = append(parts, describeApproval(in.State.Run)+", and "+runOutlook(in)+".")
	}
	if held := in.State.Suspended; held != nil && held.Run != nil {
		parts = append(parts, describeApproval(held.Run)+", and continues afterward"+textIf(in.State.Restoring(), " if you retry")+".")
	}
	if a := s.Scheduled; a != nil {
		parts = append(parts, fmt.Sprintf("The plan %s was scheduled by %s, and starts %s.", a.Plan, operator(a.By), scheduledStart(s)))
	}
	if to := s.RequestedRevert(); to != "" && !s.Approvals.Pending() {
		parts = append(parts, fmt.Sprintf("A revert to %s is requested, but not approved.", to))
	}
	if s.Approvals.Pending() {
		parts = append(parts, "First approval: "+s.Approvals.Text()+".")
	}
	if len(parts) == 0 {
		parts = append(parts, withoutApproval(in))
	}
	text := strings.Join(parts, " ")
	if p := s.Pause; p != nil {
		return fmt.Sprintf("Paused by %s since %s. %s", operator(p.By), schedule.Clock(p.At), text)
	}
	return text
}

func operator(name string) string { return cmp.Or(truncateReason(name), "an operator") }

func describeApproval(run *record.Run) string {
	subject := "the plan " + run.Plan.Called()
	if run.Plan.Revert {
		subject = "the revert to " + run.Plan.Goal()
	}
	return humanize.Capitalize(subject) + " was approved by " + operator(run.Actor)
}

func runOutlook(in *Input) string {
	b := in.State.Blocked
	switch needsRetry := b != nil && !b.Automatic(); {
	case in.Broken != "":
		return "continues after a restart of the service"
	case needsRetry && in.State.Paused:
		return "continues after a retry and a resume"
	case phases.Paused(in.State):
		return "continues after a resume"
	case needsRetry:
		return "continues after a retry"
	case in.State.Paused:
		return "stops after the current step"
	case b != nil:
		return "continues automatically when its block ends"
	case in.Hold != nil && in.Hold.Until != nil:
		return "continues on " + schedule.Clock(*in.Hold.Until)
	default:
		return "runs while its gates pass"
	}
}

func scheduledStart(s Status) string {
	switch start := s.Scheduled.Start; {
	case start != nil && s.Pause != nil:
		return "on " + schedule.Clock(*start) + " if you resume"
	case start != nil:
		return "on " + schedule.Clock(*start) + " if its gates pass"
	case s.Pause != nil:
		return "after a resume"
	case s.Hold != nil:
		return "when its hold ends"
	default:
		return "as soon as its gates pass"
	}
}

func withoutApproval(in *Input) string {
	plans := in.Course.Plans()
	next, ok := phases.Offered(plans, in.State, in.Judgement, in.Owed)
	pending := func(p catalog.Plan) bool {
		return !p.OnDemand && p.To == pendingPhase(in.State) && !in.State.Did(p.Name)
	}
	if i := slices.IndexFunc(plans, pending); !ok && i >= 0 { // a failing gate keeps the phase from being complete
		next, ok = plans[i], true
	}
	switch {
	case !ok || !phases.StartsUnattended(in.Config, in.State, plan.Plan{Of: next.Name, Phase: next.To}):
		return NothingArmed
	case in.State.Paused:
		return "The plan " + next.Name + " needs no approval, and starts after a resume."
	default:
		return "The plan " + next.Name + " needs no approval, and starts automatically."
	}
}
