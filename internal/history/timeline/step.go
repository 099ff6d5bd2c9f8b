package timeline

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// step tracks the event of a plan step that is in progress.
type step struct {
	unclean    bool
	eventIndex int // index in builder.events
	planStep   plan.Step
	started    map[string]time.Time // by action ID
	kinds      []plan.ActionKind    // in order of completion
	durations  map[plan.ActionKind]time.Duration
	last       time.Time // when the latest action ended
}

// step applies a journal entry to the open step, pairing each intent with its outcome.
func (t *builder) step(e record.Event) {
	b := e.Body
	switch e.Kind {
	case record.KindOpened:
		t.beginStep(e, b.Opened.Step)
	case record.KindIntent:
		if t.open == nil { // a retried step gets a new line
			t.beginStep(e, b.Intent.Step)
		}
		t.open.started[b.Intent.Action] = e.Time
	case record.KindOutcome:
		if t.open != nil {
			t.recordOutcome(e, *b.Outcome)
		}
	case record.KindStepDone:
		if t.open == nil {
			t.beginStep(e, b.StepDone.Step)
		}
		t.completeStep(e)
	default: // other entries do not belong to a step
	}
}

func (t *builder) completeStep(e record.Event) {
	var overridden []string
	for _, v := range e.Body.StepDone.Verdicts {
		if v.Overridden {
			overridden = append(overridden, v.Gate)
		}
	}
	event, step := &t.events[t.open.eventIndex], t.open.planStep
	if event.Text = pastTense(step, t.plan.Of); len(overridden) > 0 {
		event.End, event.Why = Warned, "continued with an override of "+humanize.List(overridden, maxListedSubjects)
	} else {
		event.End = Done
		t.updateDetail(e.Time)
	}
	if load := e.Body.StepDone.Load; load != nil && load.Why != "" {
		event.Detail += fmt.Sprintf("; next batch size at most %d: %s", load.Limit, load.Why)
	}
	if uneventful := event.Why == "" && !t.open.unclean; step.Kind == plan.Roll && uneventful {
		event.restart = restart{rollingRestart{t.approvals, roleOf(step), step.Change()}, e.Time}
	}
	t.open = nil
}

func (t *builder) beginStep(e record.Event, id string) {
	planStep, ok := t.plan.Step(id)
	if !ok {
		planStep = plan.Step{ID: id, Sentence: "run the step " + id}
	}
	t.addEvent(e, Running, "", "%s", planStep.Title())
	event := &t.events[len(t.events)-1]
	event.Nodes, event.quiet = planStep.Batch, planStep.Kind.Soaks() || planStep.Kind == plan.DrillStep
	t.open = &step{eventIndex: len(t.events) - 1, planStep: planStep, started: map[string]time.Time{}, durations: map[plan.ActionKind]time.Duration{}}
}

func (t *builder) recordOutcome(e record.Event, o record.Outcome) {
	s := t.open
	if !o.OK {
		t.events[s.eventIndex].Why = sanitize.Line(o.Detail)
		return
	}
	started, ok := s.started[o.Action]
	if !ok {
		return
	}
	s.unclean = s.unclean || o.Unclean
	for _, a := range s.planStep.Actions {
		if a.ID != o.Action {
			continue
		}
		if !a.Kind.Closing() { // closing actions run after the nodes are healthy
			s.last = e.Time
		}
		if _, known := s.durations[a.Kind]; !known {
			s.kinds = append(s.kinds, a.Kind)
		}
		s.durations[a.Kind] = max(s.durations[a.Kind], e.Time.Sub(started)) // the slowest node of the batch
	}
	t.updateDetail(time.Time{})
}

// updateDetail writes the stop, start and format durations to the open step's event. done is when
// the checks after the last action passed, or zero if they have not.
func (t *builder) updateDetail(done time.Time) {
	s := t.open
	var parts []string
	for _, kind := range s.kinds {
		if word := map[plan.ActionKind]string{plan.Stop: "stopped", plan.Start: "started", plan.FormatDirs: "formatted"}[kind]; word != "" {
			parts = append(parts, word+" in "+formatDuration(s.durations[kind]))
		}
	}
	if len(parts) > 0 && !done.IsZero() {
		parts = append(parts, "healthy after "+formatDuration(done.Sub(s.last)))
	}
	if s.unclean {
		parts = append(parts, "unclean shutdown")
	}
	t.events[s.eventIndex].Detail = strings.Join(parts, ", ")
}

// interruptStep ends the step of a plan that another one replaces.
func (t *builder) interruptStep() {
	if t.open != nil {
		event := &t.events[t.open.eventIndex]
		event.Text, event.End, t.open = "did not finish the step: "+event.Text, Warned, nil
	}
}

// failStep marks the open step as failed. It returns false if no step is open.
func (t *builder) failStep(reason string) bool {
	if t.open == nil {
		return false
	}
	a := &t.events[t.open.eventIndex]
	a.Text = "could not " + a.Text
	a.End, a.Why, t.open = Failed, sanitize.Line(cmp.Or(reason, a.Why)), nil
	return true
}

// formatDuration formats d for display.
func formatDuration(d time.Duration) string {
	if d < 10*time.Second {
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	return humanize.Age(d)
}
