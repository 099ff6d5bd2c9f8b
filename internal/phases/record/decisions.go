package record

import (
	"slices"
	"time"

	"migrator/internal/phases/plan"
)

// Service is the actor of the entries that no operator has caused.
const Service = "migrator"

// kept bounds the lists of this file, which only explain the recent past.
const kept = 8

// Decision is a journal entry that an operator's command has written.
type Decision struct {
	Seq     uint64
	At      time.Time
	By      string
	Kind    Kind
	Subject string // a plan, a gate, or the revert of a pause
}

// PlanResult says whether the last approval of a plan has led to its end.
type PlanResult struct {
	Digest    string `json:"digest"`
	Completed bool   `json:"completed"`
}

// LastDecision returns the sequence number of the newest decision, or 0.
func (s State) LastDecision() uint64 {
	if len(s.Decisions) == 0 {
		return 0
	}
	return s.Decisions[len(s.Decisions)-1].Seq
}

// DecisionsAfter returns the recent decisions that follow an entry.
func (s State) DecisionsAfter(seq uint64) []Decision {
	return slices.DeleteFunc(slices.Clone(s.Decisions), func(d Decision) bool { return d.Seq <= seq })
}

// noteDecision takes an entry that has been applied to the state before.
func (s *State) noteDecision(before State, e Event) {
	subject, isDecision := subjectOf(before, e)
	if byOperator := e.Actor != Service || e.Body.From != ""; isDecision && byOperator {
		s.Decisions = appendRecent(s.Decisions, Decision{e.Seq, e.Time, e.Actor, e.Kind, subject})
	}
}

func subjectOf(before State, e Event) (subject string, isDecision bool) {
	switch b := e.Body; e.Kind {
	case KindApproved:
		return b.Approved.Plan.Called(), true
	case KindScheduled:
		return b.Scheduled.Plan, true
	case KindAgreed:
		return b.Agreed.Plan, true
	case KindUnscheduled:
		return b.Unscheduled.Plan, true
	case KindPlanVoid:
		return before.Run.Plan.Called(), true
	case KindSkipped:
		return b.Plan.Of, true
	case KindAccepted:
		return b.Accepted.Gate, true
	case KindOverrideEnded:
		return b.OverrideEnded.Gate, true
	case KindPaused:
		if b.RevertTo != "" {
			subject = "for a revert to " + string(b.RevertTo)
		}
		return subject, true
	default:
		return "", slices.Contains([]Kind{KindResumed, KindRetried, KindLapsed, KindEdited, KindRepair, KindOnward}, e.Kind)
	}
}

// notePlanResult moves the plan that an entry begins or ends to the end of Results.
func (s *State) notePlanResult(before State, e Event) {
	var digest string
	switch e.Kind {
	case KindScheduled:
		digest = s.Scheduled.Digest
	case KindApproved:
		digest = s.Run.Plan.Digest
	case KindPlanDone, KindPlanVoid:
		digest = before.Run.Plan.Digest
	default:
		return
	}
	others := slices.DeleteFunc(s.Results, func(r PlanResult) bool { return r.Digest == digest })
	s.Results = appendRecent(others, PlanResult{digest, e.Kind == KindPlanDone && !before.Runs(plan.CleanupRole)})
}

func appendRecent[T any](list []T, item T) []T { return append(list[max(len(list)-kept+1, 0):], item) }
