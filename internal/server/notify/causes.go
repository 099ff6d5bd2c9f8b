package notify

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
)

// Kind is what a message is about.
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

// Kinds lists them all.
func Kinds() []Kind {
	return []Kind{Critical, Warning, Resolved, ApprovalPending, ApprovalCanceled, YourTurn, Stopped, SoakRestarted, WayBackClosed, Finished}
}

// What the story says only while nothing else is more urgent.
const (
	soakRestarted = "The soak was reset."
	wayBackClosed = "The migration can no longer be reverted."
)

// event is one thing that a status has to tell. As long as its cause is there it is the
// same news, whatever figures its headline counts.
type event struct {
	kind                Kind
	cause               string
	headline, why, todo string
	later               bool // there, while the story tells something more urgent
	conditions          []status.ConditionID
}

// eventsIn reads a status; known is false before the first look at the cluster, when
// nothing says that a cause has gone.
func eventsIn(s status.Status) (all []event, known bool) {
	all = severityEvent(s)
	if s.ObservedAt == nil {
		return all, false
	}
	outage := s.Severity == status.SeverityCritical
	story := func(kind Kind, cause string) event {
		return event{kind: kind, cause: cause, headline: s.Story.Headline, why: s.Story.Why, todo: toDo(s.Story)}
	}
	if s.Story.State == status.StoryStopped || s.Blocked != nil {
		stopped := story(Stopped, blockedCause(s))
		stopped.later = s.Story.State != status.StoryStopped
		all = append(all, stopped)
	}
	if s.Approvals.Pending() {
		all = append(all, approvalEvent(s))
	}
	if c := s.Canceled; c != nil {
		all = append(all, event{kind: ApprovalCanceled, cause: c.At.UTC().Format(time.RFC3339Nano), headline: "The scheduled plan " + c.Plan + " will not start.",
			why: c.Text(), todo: c.Action + " To approve: migrator advance " + s.Name})
	}
	// A pending approval replaces every request to the operator except a manual action.
	manual := slices.ContainsFunc(s.Manual, func(e status.Errand) bool { return e.Now })
	if s.Story.State == status.StoryYourTurn && (!s.Approvals.Pending() || manual) {
		turn := story(YourTurn, actionRequired(s))
		turn.later = (outage || s.Canceled != nil && s.RunStatus == status.NeedsApproval) && !manual // another message already asks for an operator
		all = append(all, turn)
	}
	if k := s.Soak; k != nil && k.RestartedBecause != nil && k.ElapsedSeconds < freshSoak(k.RequiredSeconds) {
		all = append(all, event{kind: SoakRestarted, cause: k.ResetBy.Gate, headline: soakRestarted, why: k.ResetBy.String(), todo: "Check the history for the cause: migrator migration history " + s.Name, later: outage})
	}
	if open, known := s.WayBackOpen(); known && !open && s.Revert.Problem == "" && s.Revert.Availability != status.RevertInProgress && s.Phase.Index() > 0 { // before the first restart nobody needs one
		all = append(all, event{kind: WayBackClosed, headline: wayBackClosed, why: s.Revert.Why})
	}
	if s.RunStatus == status.Finished {
		done := story(Finished, "")
		done.later = s.Story.State != status.StoryDone
		all = append(all, done)
	}
	return all, true
}

// severityEvent is one piece of news for each severity, with the text of its first problem.
func severityEvent(s status.Status) []event {
	of := func(kind Kind, severity status.Severity) event {
		n := event{kind: kind}
		for _, c := range s.Conditions {
			if c.Severity == severity {
				n.conditions = append(n.conditions, c.ID)
			}
		}
		n.headline, n.why, n.todo = AlertText(s)
		return n
	}
	switch s.Severity {
	case status.SeverityCritical:
		// A warning that has escalated is neither reported nor resolved.
		return []event{of(Critical, s.Severity), {kind: Warning, later: true}}
	case status.SeverityWarning:
		return []event{of(Warning, s.Severity)}
	default:
		return nil
	}
}

// AlertText formats the first problem that has the status's severity.
func AlertText(s status.Status) (headline, why, todo string) {
	if len(s.Problems) == 0 {
		return s.Story.Headline, s.Story.Why, toDo(s.Story)
	}
	p := s.Problems[max(slices.IndexFunc(s.Problems, func(p status.Problem) bool { return p.Severity == s.Severity }), 0)]
	return p.Headline, p.Cause, status.Instruction(p.Action, p.Command)
}

// approvalEvent does not use the story, which may describe something more urgent: the second
// approver must be told about the pending plan and no other.
func approvalEvent(s status.Status) event {
	a := s.Approvals
	what := "plan " + a.Plan
	if a.Revert {
		what = "revert to " + plan.Goal(a.Plan, a.Phase)
	}
	return event{kind: ApprovalPending, cause: a.Digest + " " + a.Given[0].At.UTC().Format(time.RFC3339Nano),
		headline: "The " + what + " needs a second approval.", why: a.Text(), todo: "Review it, then approve it: " + a.Command(s.Name)}
}

// blockedCause tells one stop from the next: a retry that stops again is news.
func blockedCause(s status.Status) string {
	if s.Blocked == nil || s.Blocked.Journal {
		return "journal"
	}
	return s.Blocked.At.UTC().Format(time.RFC3339Nano)
}

// actionRequired is what a person is asked for. Errands of one step are one cause: who does
// the first sees the next. The cause never depends on the wording of the story.
func actionRequired(s status.Status) string {
	for _, e := range s.Manual {
		if e.Now {
			return "errand " + e.Step
		}
	}
	if s.RunStatus == status.NeedsApproval && s.Plan != nil {
		return fmt.Sprintf("plan %s %d", s.Plan.Name, s.Attempt)
	}
	if len(s.Story.Causes) > 0 {
		return s.Story.Causes[0].ID
	}
	return string(s.RunStatus)
}

// freshSoak is how much of a soak that started over has it still be the news, in
// seconds: one that starts over again and again is told every ten minutes or so.
func freshSoak(required float64) float64 { return min(required/10, (10 * time.Minute).Seconds()) }

func toDo(t status.Story) string { return status.Instruction(t.ToDo, t.Act) }
