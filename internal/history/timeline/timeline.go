// Package timeline turns a journal into the audit history: one event per line, with
// each intent and its outcome combined. It is pure.
package timeline

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// End is how an act ended.
type End string

const (
	Said    End = "" // something that has no end: a word, a change that was seen
	Running End = "running"
	Done    End = "done"
	Failed  End = "failed"
	Warned  End = "warning"
)

// Event is one line.
type Event struct {
	At     time.Time
	Seq    uint64 // the first journal entry of it
	Who    string // the person; empty: migrator
	Text   string
	Detail string // how long its parts took
	End    End
	Why    string // of a failure, or as the person gave it
	Nodes  []int32

	Phase     cluster.Phase // that the cluster entered; empty for other events
	Incident  bool          // a condition was raised or cleared
	SoakClock bool          // the soak started, paused, resumed, was reset or ended
}

// builder folds entries into acts.
type builder struct {
	acts      []Event
	plan      plan.Plan
	open      *step
	suspended *builder // plan and open, during a plan for one broker
	pause     string   // why the soak clock stood
}

// List tells the entries, oldest first.
func List(events []record.Event) []Event {
	t := &builder{}
	for _, e := range events {
		if e.Body.Retried == nil { // entries of earlier releases have neither
			e.Body.Retried = &record.Retried{}
		}
		if e.Body.Plan == nil {
			e.Body.Plan = &record.PlanRef{}
		}
		t.take(e)
		if was := t.suspended; was != nil && (e.Kind == record.KindPlanDone || e.Kind == record.KindPlanVoid) {
			t.plan, t.open, t.suspended = was.plan, was.open, nil
		}
	}
	return t.acts
}

// service is the actor of what nobody asked for.
const service = "migrator"

func (t *builder) say(e record.Event, end End, why, format string, args ...any) {
	a := Event{At: e.Time, Seq: e.Seq, Text: fmt.Sprintf(format, args...), End: end, Why: sanitize.Line(why)}
	if a.SoakClock = e.Kind == record.KindSoak || e.Kind == record.KindSoakClock; e.Kind == record.KindMoved {
		a.Phase = e.Body.Moved.To
	}
	if e.Actor != service {
		a.Who = e.Actor
	}
	t.acts = append(t.acts, a)
}

func (t *builder) take(e record.Event) {
	b := e.Body
	switch e.Kind {
	case record.KindBound:
		t.say(e, Said, "", "started to observe the cluster %s", b.Bound.ClusterID)
	case record.KindAdopted:
		t.say(e, Said, "", "adopted the cluster in its current state")
	case record.KindMoved:
		t.say(e, Said, b.Moved.Why, "the cluster is in phase %s", b.Moved.To)
	case record.KindApproved:
		if t.suspended = nil; b.Approved.Plan.Member != nil {
			t.suspended, t.open = &builder{plan: t.plan, open: t.open}, nil
		}
		t.plan = b.Approved.Plan
		t.say(e, Said, "", "approved %q (digest %.8s)", catalog.Title(t.plan.Called()), t.plan.Digest)
	case record.KindOpened, record.KindIntent, record.KindOutcome, record.KindStepDone:
		t.step(e)
	case record.KindPlanDone:
		if t.plan.CleansUp() {
			t.say(e, Done, "", "The cleanup after %q is complete", catalog.Title(t.plan.Called()))
			break
		}
		t.say(e, Done, "", "%q is complete", catalog.Title(t.plan.Called()))
	case record.KindPlanVoid:
		t.stop("")
		t.say(e, Failed, b.Plan.Why, "%q was canceled", catalog.Title(t.plan.Called()))
	case record.KindBlocked:
		t.blocked(e)
	case record.KindRaised, record.KindCleared:
		t.condition(e)
	case record.KindDrill:
		t.say(e, endOf(b.Drill.Passed), b.Drill.Why, "%s", drill(*b.Drill))
	case record.KindSoak:
		t.soak(e)
	case record.KindSoakClock:
		t.clock(e)
	default:
		t.word(e)
	}
}

// word tells what a person said, or what ended by itself.
func (t *builder) word(e record.Event) {
	b := e.Body
	switch e.Kind {
	case record.KindListed:
		t.say(e, Said, "", "broker %d is listed in migrations.yaml, but has not been added", *b.Listed)
	case record.KindRepair:
		t.say(e, Said, "", "%s", describeRepair(e.Actor, *b.Repair))
	case record.KindLifted:
		t.say(e, Said, "", "the blocking condition has cleared; continuing")
	case record.KindRetried:
		t.say(e, Said, b.Retried.Why, "retried the step")
	case record.KindPaused:
		t.say(e, Said, map[bool]string{true: "with its wave or the whole fleet"}[b.Fleet], "paused")
	case record.KindResumed:
		t.say(e, Said, "", "resumed")
	case record.KindAccepted:
		t.say(e, Said, b.Accepted.Reason, "%s", accepted(*b.Accepted))
	case record.KindRelisted:
		t.say(e, Said, "", "the properties file of node %d lists the new controllers", b.Relisted.Node)
	case record.KindReturned:
		t.say(e, Said, "", "broker %d, which was accepted as lost, is running again", b.Returned.Node)
	case record.KindOnward:
		t.say(e, Done, "", "the migration is finalized; the upgrade plans follow")
	case record.KindSkipped:
		t.say(e, Said, "", "skipped %q", catalog.Title(b.Plan.Of))
	case record.KindFinished:
		t.say(e, Done, "", "the migration is finished")
	case record.KindAgreed:
		t.say(e, Said, "", "gave the first of two approvals for %q (digest %.8s)", catalog.Title(b.Agreed.Plan), b.Agreed.Digest)
	case record.KindLapsed:
		if b.Lapsed.Withdrawn() {
			t.say(e, Said, "", "withdrew the first approval")
			return
		}
		t.say(e, Said, "the plan has changed", "the first approval is no longer valid")
	case record.KindScheduled:
		t.say(e, Said, "", "approved %q for a later start (digest %.8s)", catalog.Title(b.Scheduled.Plan), b.Scheduled.Digest)
	case record.KindUnscheduled:
		t.say(e, Said, b.Unscheduled.Why, "canceled the scheduled start of %q", catalog.Title(b.Unscheduled.Plan))
	case record.KindRehearsed:
		t.say(e, Said, "", "registered a successful rehearsal")
	default: // figures of our own client stand on the page of the proof
	}
}

// blocked ends the open step, or tells of what holds everything.
func (t *builder) blocked(e record.Event) {
	b := e.Body.Blocked
	why := b.Why
	if why == "" {
		why = b.What
	}
	if b.Headline != "" {
		why = strings.TrimSpace(b.Headline + " " + b.Why)
	}
	if !t.stop(why) {
		t.say(e, Failed, why, "stopped")
	}
}

func (t *builder) soak(e record.Event) {
	s := e.Body.Soak
	switch {
	case s.Interruption != "":
		t.say(e, Said, s.PauseReason().String(), "the soak clock is paused")
	case s.Elapsed >= s.Required:
		t.say(e, Done, "", "completed a soak of %s", took(s.Elapsed))
	case s.RestartedBecause != "":
		t.say(e, Said, s.ResetReason().String(), "the soak was reset")
	case s.Elapsed == 0:
		t.say(e, Said, "", "the soak started: %s required", took(s.Required))
	}
	t.pause = s.PausedBecause
}

// clock tells of small entries only that it stands, and that it goes on.
func (t *builder) clock(e record.Event) {
	c := e.Body.SoakClock
	switch {
	case c.PausedBecause == t.pause:
	case c.PausedBecause != "" && t.pause == "":
		t.say(e, Said, c.PausedBy.OrRecorded(c.PausedBecause).String(), "the soak clock is paused")
	case c.PausedBecause == "":
		t.say(e, Said, "", "the soak clock has resumed")
	}
	t.pause = c.PausedBecause
}

func drill(d facts.Drill) string {
	text := fmt.Sprintf("failover drill (%s) on controller %d", d.Kind, d.Node)
	if d.Baseline {
		text = "baseline failover of the ZooKeeper-mode controller"
	}
	if d.UnavailableMS != nil {
		text += ", no metadata writes for " + took(time.Duration(*d.UnavailableMS)*time.Millisecond)
	}
	return text
}

func endOf(ok bool) End {
	if ok {
		return Done
	}
	return Failed
}

func accepted(a record.Accepted) string {
	if len(a.Lost) > 0 {
		var names []string
		for _, id := range a.Lost {
			names = append(names, fmt.Sprintf("broker %d", id))
		}
		return "accepted as lost: " + humanize.List(names, named)
	}
	info, _ := gates.Describe(a.Gate)
	return fmt.Sprintf("overrode a gate for %s: %s", humanize.List(a.Subjects, named), cmp.Or(info.Fault, a.Gate))
}

// named is how many subjects stand in a line.
const named = 4
