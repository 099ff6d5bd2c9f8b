// Package timeline turns a journal into the audit history: one event per line, with
// each intent and its outcome combined. It is pure.
package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// End is the outcome of an event.
type End string

const (
	Said    End = "" // an event without an outcome, such as a user command or an observed change
	Running End = "running"
	Done    End = "done"
	Failed  End = "failed"
	Warned  End = "warning"
)

// Event is one line of the audit history.
type Event struct {
	At     time.Time
	Seq    uint64 // the event's first journal entry
	Who    string // the user; empty for migrator
	Text   string
	Detail string // durations of the step's actions
	End    End
	Why    string // the cause of a failure, or the reason that the user gave
	Nodes  []int32

	Incident bool   // a condition was raised or cleared
	Plan     string // the plan that runs after the event; empty between plans

	restart restart // set for a completed step of a rolling restart
	quiet   bool    // other events describe it, unless it fails
}

// builder replays journal entries into events.
type builder struct {
	events    []Event
	plan      plan.Plan // of the current entry
	open      *step
	suspended *step // the open step while a single-broker plan runs
	soak      soak
	running   string // see Event.Plan
	approvals int
	// overridden are the applications that were still stopped after an override.
	overridden []traffic.Incident
}

// List converts journal entries to events, oldest first.
func List(events []record.Event) []Event {
	t := &builder{}
	for entry, misfit := range record.Replay(events) {
		_ = misfit // the status reports a damaged journal, and its history helps to repair it
		t.plan, t.running = entry.Plan(), runningPlan(entry.After)
		t.applyEntry(entry.Event)
		if entry.EndsPlan() && t.plan.Is(plan.NodeRole) {
			t.open, t.suspended = t.suspended, nil
		}
		if soak, drills := entry.Voids(); soak || drills {
			voided := lists.Join(" and ", map[bool]string{true: "the soak"}[soak], map[bool]string{true: "the failover drills"}[drills])
			t.addEvent(entry.Event, Said, "", "voided %s", voided)
		}
	}
	return slices.DeleteFunc(t.events, func(e Event) bool { return e.quiet && e.End != Failed })
}

// serviceActor is the actor of entries that no user requested.
const serviceActor = "migrator"

func (t *builder) addEvent(e record.Event, end End, reason, format string, args ...any) {
	a := Event{At: e.Time, Seq: e.Seq, Text: fmt.Sprintf(format, args...), End: end, Why: sanitize.Line(reason), Plan: t.running}
	if e.Actor != serviceActor {
		a.Who = e.Actor
	}
	t.events = append(t.events, a)
}

func (t *builder) applyEntry(e record.Event) {
	b := e.Body
	switch e.Kind {
	case record.KindBound:
		t.addEvent(e, Said, "", "started to observe the cluster %s", b.Bound.ClusterID)
	case record.KindAdopted:
		t.addEvent(e, Said, "", "adopted the cluster in its current state")
	case record.KindMoved:
		t.addEvent(e, Said, "", "the cluster entered the phase %s", b.Moved.To)
	case record.KindApproved:
		if t.approvals++; t.plan.Is(plan.NodeRole) {
			t.suspended, t.open = cmp.Or(t.open, t.suspended), nil
		} else {
			t.interruptStep()
			t.suspended, t.soak.started = nil, false
		}
		t.addEvent(e, Said, "", "approved %s (digest %.8s)", planName(t.plan.Called()), t.plan.Digest)
	case record.KindOpened, record.KindIntent, record.KindOutcome, record.KindStepDone:
		t.step(e)
	case record.KindPlanDone:
		if t.plan.Is(plan.CleanupRole) {
			t.addEvent(e, Done, "", "completed the cleanup after %s", planName(t.plan.Called()))
			break
		}
		t.addEvent(e, Done, "", "completed %s", planName(t.plan.Called()))
	case record.KindPlanVoid:
		t.failStep("")
		t.addEvent(e, Failed, b.Plan.Why, "canceled %s", planName(t.plan.Called()))
	case record.KindTraffic:
		t.addRecoveredApplications(e)
	case record.KindBlocked:
		t.addBlocked(e)
	case record.KindRaised, record.KindCleared:
		t.condition(e)
	case record.KindDrill:
		t.addEvent(e, endOf(b.Drill.Passed), b.Drill.Why, "%s", describeDrill(*b.Drill))
	case record.KindSoak:
		t.addSoak(e)
	case record.KindSoakClock:
		t.addSoakClock(e)
	default:
		t.addNotice(e)
	}
}

// addNotice adds the event for a user command or an automatic state change.
func (t *builder) addNotice(e record.Event) {
	b := e.Body
	switch e.Kind {
	case record.KindListed:
		t.addEvent(e, Said, "", "found broker %d in migrations.yaml before it was added", *b.Listed)
	case record.KindRepair:
		t.addEvent(e, Said, "", "%s", describeRepair(*b.Repair))
	case record.KindLifted:
		t.addEvent(e, Said, "", "continued, because the cause of the block had ended")
	case record.KindRetried:
		t.addEvent(e, Said, b.Retried.Why, "retried the step")
	case record.KindPaused:
		detail := map[bool]string{true: "with its wave or the whole fleet"}[b.Fleet]
		if b.RevertTo != "" {
			detail = "for a revert to " + string(b.RevertTo)
		}
		t.addEvent(e, Said, detail, "paused")
	case record.KindResumed:
		t.addEvent(e, Said, "", "resumed")
	case record.KindAccepted:
		t.addEvent(e, Said, b.Accepted.Reason, "%s", describeAccepted(*b.Accepted))
	case record.KindOverrideEnded:
		t.addEvent(e, Said, "", "%s", DescribeOverrideEnd(*b.OverrideEnded))
	case record.KindEdited:
		for _, edit := range b.Edits {
			t.addEvent(e, Said, strings.Join(edit.Keys, ", "), "accepted the edited properties file of node %d", edit.Node)
		}
	case record.KindRelisted:
		t.addEvent(e, Said, "", "found the new controllers in the properties file of node %d", b.Relisted.Node)
	case record.KindReturned:
		t.addEvent(e, Said, "", "broker %d, which was accepted as lost, returned", b.Returned.Node)
	case record.KindOnward:
		if b.Plan != nil {
			t.addEvent(e, Said, "", "requested %s", planName(b.Plan.Of))
		} else {
			t.addEvent(e, Done, "", "finalized the migration; the upgrade plans follow")
		}
	case record.KindSkipped:
		t.addEvent(e, Said, "", "skipped %s", planName(b.Plan.Of))
	case record.KindFinished:
		t.addEvent(e, Done, "", "finished the migration")
	case record.KindAgreed:
		t.addEvent(e, Said, "", "gave the first of two approvals for %s (digest %.8s)", planName(b.Agreed.Plan), b.Agreed.Digest)
	case record.KindLapsed:
		if b.Lapsed.Withdrawn() {
			t.addEvent(e, Said, "", "withdrew the first approval")
			return
		}
		t.addEvent(e, Said, cmp.Or(b.Lapsed.Why, "the plan changed"), "the first approval lapsed")
	case record.KindScheduled:
		t.addEvent(e, Said, "", "approved %s for a later start (digest %.8s)", planName(b.Scheduled.Plan), b.Scheduled.Digest)
	case record.KindUnscheduled:
		t.addEvent(e, Said, b.Unscheduled.Why, "canceled the approval of %s", planName(b.Unscheduled.Plan))
	case record.KindRehearsed:
		t.addEvent(e, Said, "", "registered a successful rehearsal")
	default: // canary statistics are shown with the soak results
	}
}

// addBlocked marks the open step as failed. A block for another reason is a separate event.
func (t *builder) addBlocked(e record.Event) {
	b := e.Body.Blocked
	reason := cmp.Or(b.Why, b.What)
	if b.Headline != "" {
		reason = strings.TrimSpace(b.Headline + " " + humanize.Sentence(b.Why))
	}
	if ofCluster := b.Step == "" && len(b.Exited) == 0; ofCluster || !t.failStep(reason) {
		t.addEvent(e, Failed, reason, "the migration was blocked")
	}
}

func planName(name string) string {
	if row, _ := catalog.Named(name); row.Reverts() {
		return "the " + catalog.Title(name)
	}
	return "the plan " + name
}

func describeDrill(d facts.Drill) string {
	text := fmt.Sprintf("ran a %s failover drill on controller %d", d.Kind, d.Node)
	if d.Baseline {
		text = "measured a failover of the ZooKeeper-mode controller"
	}
	if d.UnavailableMS != nil {
		text += ": no metadata writes for " + formatDuration(time.Duration(*d.UnavailableMS)*time.Millisecond)
	}
	return text
}

func endOf(ok bool) End {
	if ok {
		return Done
	}
	return Failed
}

func describeAccepted(a record.Accepted) string {
	if len(a.Lost) > 0 {
		var names []string
		for _, id := range a.Lost {
			names = append(names, fmt.Sprintf("broker %d", id))
		}
		return "accepted as lost: " + humanize.List(names, maxListedSubjects)
	}
	info, _ := gates.Describe(a.Gate)
	return fmt.Sprintf("overrode a gate for %s: %s", humanize.List(a.Subjects, maxListedSubjects), cmp.Or(info.Fault, a.Gate))
}

// DescribeOverrideEnd says which override has ended, and why.
func DescribeOverrideEnd(o record.OverrideEnded) string {
	if o.Withdrawn() {
		return "withdrew the override of the gate " + o.Gate
	}
	return fmt.Sprintf("the override of the gate %s ended for %s, because the fault ended or changed", o.Gate, humanize.List(o.Subjects, maxListedSubjects))
}

// maxListedSubjects is the number of subjects that one line lists by name.
const maxListedSubjects = 4

func runningPlan(s record.State) string {
	switch {
	case s.Run == nil:
		return ""
	case s.Run.Plan.Revert:
		return "revert"
	default:
		return s.Run.Plan.Called()
	}
}
