package notify

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
)

// Kind is the type of a notification.
type Kind string

const (
	YourTurn      Kind = "your-turn"
	Stopped       Kind = "stopped"
	SoakRestarted Kind = "soak-restarted"
	WayBackClosed Kind = "way-back-closed"
	Finished      Kind = "finished"

	Critical         Kind = "critical"
	Warning          Kind = "warning"
	Resolved         Kind = "resolved"
	ApprovalPending  Kind = "approval-pending"
	ApprovalCanceled Kind = "approval-canceled"
)

// Kinds returns all notification kinds.
func Kinds() []Kind {
	return []Kind{Critical, Warning, Resolved, ApprovalPending, ApprovalCanceled, YourTurn, Stopped, SoakRestarted, WayBackClosed, Finished}
}

// These headlines are fixed, because the status summary may describe something more urgent.
const (
	soakResetHeadline    = "The soak was reset."
	revertClosedHeadline = "The migration can no longer be reverted."
)

// event is a reason to notify, derived from a status. Its kind and cause identify it, so changing
// numbers in the headline do not create a new event.
type event struct {
	kind                     Kind
	cause                    string
	headline, reason, action string
	suppressed               bool // present, but held back by something more urgent
	conditions               []status.ConditionID
	problems                 []status.Problem
}

// eventsIn derives the events from a status. known is false before the first poll, when a missing
// event does not mean that its cause has cleared.
func eventsIn(s status.Status) (all []event, known bool) {
	all = severityEvent(s)
	if s.ObservedAt == nil {
		return all, false
	}
	outage := s.Severity == status.SeverityCritical
	fromSummary := func(kind Kind, cause string) event {
		return event{kind: kind, cause: cause, headline: s.Story.Headline, reason: s.Story.Why, action: actionText(s.Story)}
	}
	if s.Story.State == status.StoryStopped || s.Blocked != nil {
		stopped := fromSummary(Stopped, blockedCause(s))
		stopped.suppressed = s.Story.State != status.StoryStopped
		all = append(all, stopped)
	}
	if s.Approvals.Pending() {
		all = append(all, approvalEvent(s))
	}
	if c := s.Canceled; c != nil {
		all = append(all, event{kind: ApprovalCanceled, cause: c.At.UTC().Format(time.RFC3339Nano), headline: "The approved plan " + c.Plan + " will not start.",
			reason: c.Text(), action: c.Action + " To approve: " + cmdline.For(s.Name, "migrator advance").String()})
	}
	// A pending approval replaces every request to the operator except a manual action.
	manual := slices.ContainsFunc(s.Manual, func(e status.Errand) bool { return e.Now })
	if s.Story.State == status.StoryYourTurn && (!s.Approvals.Pending() || manual) {
		request := fromSummary(YourTurn, actionRequiredCause(s))
		request.suppressed = (outage || s.Canceled != nil && s.RunStatus == status.NeedsApproval) && !manual // another message already asks for an operator
		all = append(all, request)
	}
	if k := s.Soak; k != nil && k.RestartedBecause != nil && k.ElapsedSeconds < soakResetWindow(k.RequiredSeconds) {
		all = append(all, event{kind: SoakRestarted, cause: k.ResetBy.Gate, headline: soakResetHeadline, reason: k.ResetBy.String(), action: "Check the history for the cause: " + cmdline.For(s.Name, "migrator migration history").String(), suppressed: outage})
	}
	temporary := s.Revert.Problem != "" || s.Revert.Availability == status.RevertOnHold || s.Revert.Availability == status.RevertInProgress
	if open, known := s.WayBackOpen(); known && !open && !temporary && s.Phase.Index() > 0 { // a revert is not needed before the first restart
		all = append(all, event{kind: WayBackClosed, headline: revertClosedHeadline, reason: s.Revert.Why})
	}
	if s.RunStatus == status.Finished {
		done := fromSummary(Finished, "")
		done.suppressed = s.Story.State != status.StoryDone
		all = append(all, done)
	}
	return all, true
}

// severityEvent returns the event for the status's severity, with the text of its first problem.
func severityEvent(s status.Status) []event {
	newEvent := func(kind Kind, severity status.Severity) event {
		n := event{kind: kind, problems: s.OpenProblems()}
		for _, c := range s.Conditions() {
			if c.Severity == severity {
				n.conditions = append(n.conditions, c.ID)
			}
		}
		n.headline, n.reason, n.action = AlertText(s)
		return n
	}
	switch s.Severity {
	case status.SeverityCritical:
		// A warning that has escalated is neither reported nor resolved.
		return []event{newEvent(Critical, s.Severity), {kind: Warning, suppressed: true}}
	case status.SeverityWarning:
		return []event{newEvent(Warning, s.Severity)}
	default:
		return nil
	}
}

// AlertText formats the first problem that has the status's severity.
func AlertText(s status.Status) (headline, reason, action string) {
	open := s.OpenProblems()
	if len(open) == 0 {
		return s.Story.Headline, s.Story.Why, actionText(s.Story)
	}
	p := open[max(slices.IndexFunc(open, func(p status.Problem) bool { return p.Severity == s.Severity }), 0)]
	return p.Headline, p.Cause, remedyText(s, p)
}

// remedyText prefers the ordered list, because a problem's own action may have to wait for another.
func remedyText(s status.Status, p status.Problem) string {
	if len(s.Remedies) == 0 {
		return status.Instruction(p.Action, p.Command)
	}
	return status.Instructions(s.Remedies)
}

// approvalEvent does not use the status summary, which may describe something more urgent. The
// message to the second approver must describe the pending plan.
func approvalEvent(s status.Status) event {
	a := s.Approvals
	subject := "plan " + a.Plan
	if a.Revert {
		subject = "revert to " + plan.Goal(a.Plan, a.Phase)
	}
	return event{kind: ApprovalPending, cause: a.Digest + " " + a.Given[0].At.UTC().Format(time.RFC3339Nano),
		headline: "The " + subject + " needs a second approval.", reason: a.Text(), action: "Review it, then approve it: " + a.Command(s.Name).String()}
}

// blockedCause identifies one occurrence of a block, so that a failed retry sends a new
// notification.
func blockedCause(s status.Status) string {
	if s.Blocked == nil || s.Blocked.Journal {
		return "journal"
	}
	return s.Blocked.At.UTC().Format(time.RFC3339Nano)
}

// actionRequiredCause identifies the action that an operator must take. The manual actions of one
// step share a cause, because the operator who performs one sees the next. The cause never depends
// on the wording of the summary.
func actionRequiredCause(s status.Status) string {
	for _, e := range s.Manual {
		if e.Now {
			return "errand " + e.Step
		}
	}
	if s.RunStatus == status.NeedsApproval && s.Plan != nil {
		return fmt.Sprintf("plan %s %d", s.Plan.Name, s.Attempt)
	}
	return cmp.Or(s.Story.CauseID, string(s.RunStatus))
}

// soakResetWindow returns the number of seconds for which a soak reset stays an event. A soak that
// resets repeatedly is thus reported at most about every ten minutes.
func soakResetWindow(required float64) float64 { return min(required/10, (10 * time.Minute).Seconds()) }

func actionText(t status.Story) string { return status.Instruction(t.ToDo, t.Act) }
