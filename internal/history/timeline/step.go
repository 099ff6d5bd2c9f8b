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

// step is the act of a step that has not ended.
type step struct {
	unclean bool
	act     int // its place in the list
	of      plan.Step
	begun   map[string]time.Time // actions
	kinds   []plan.ActionKind    // in the order of their ends
	took    map[plan.ActionKind]time.Duration
	last    time.Time // when its newest action ended
}

// step pairs what was meant with what came of it.
func (t *builder) step(e record.Event) {
	b := e.Body
	switch e.Kind {
	case record.KindOpened:
		t.plan, _ = t.plan.Join(e.Body.Opened.Step, e.Body.Opened.With) // without its plan, the step is shown by its ID
		t.begin(e, b.Opened.Step)
	case record.KindIntent:
		if t.open == nil { // it goes on after a retry: a line of its own
			t.begin(e, b.Intent.Step)
		}
		t.open.begun[b.Intent.Action] = e.Time
	case record.KindOutcome:
		if t.open != nil {
			t.ended(e, *b.Outcome)
		}
	case record.KindStepDone:
		if t.open == nil {
			t.begin(e, b.StepDone.Step)
		}
		t.tell(e.Time)
		if load := e.Body.StepDone.Load; load != nil && load.Why != "" {
			t.acts[t.open.act].Detail += fmt.Sprintf("; next batch size at most %d: %s", load.Limit, load.Why)
		}
		t.acts[t.open.act].End, t.open = Done, nil
	default: // no other entry is of a step
	}
}

func (t *builder) begin(e record.Event, id string) {
	of, ok := t.plan.Step(id)
	if !ok {
		of = plan.Step{ID: id, Sentence: "step " + id}
	}
	t.say(e, Running, "", "%s", of.Title())
	t.acts[len(t.acts)-1].Nodes = of.Batch
	t.open = &step{act: len(t.acts) - 1, of: of, begun: map[string]time.Time{}, took: map[plan.ActionKind]time.Duration{}}
}

func (t *builder) ended(e record.Event, o record.Outcome) {
	s := t.open
	if !o.OK {
		t.acts[s.act].Why = sanitize.Line(o.Detail)
		return
	}
	begun, ok := s.begun[o.Action]
	if !ok {
		return
	}
	s.unclean = s.unclean || o.Unclean
	for _, a := range s.of.Actions {
		if a.ID != o.Action {
			continue
		}
		if !a.Kind.Closing() { // the nodes were healthy before it
			s.last = e.Time
		}
		if _, known := s.took[a.Kind]; !known {
			s.kinds = append(s.kinds, a.Kind)
		}
		s.took[a.Kind] = max(s.took[a.Kind], e.Time.Sub(begun)) // of a batch the slowest
	}
	t.tell(time.Time{})
}

// tell says how long the parts took that a person waits for; done is when the
// checks after the last of them passed.
func (t *builder) tell(done time.Time) {
	s := t.open
	var parts []string
	for _, kind := range s.kinds {
		if word := map[plan.ActionKind]string{plan.Stop: "stopped", plan.Start: "started", plan.FormatDirs: "formatted"}[kind]; word != "" {
			parts = append(parts, word+" in "+took(s.took[kind]))
		}
	}
	if len(parts) > 0 && !done.IsZero() {
		parts = append(parts, "healthy after "+took(done.Sub(s.last)))
	}
	if s.unclean {
		parts = append(parts, "unclean shutdown")
	}
	t.acts[s.act].Detail = strings.Join(parts, ", ")
}

// stop ends the open step as failed; false: none is open.
func (t *builder) stop(why string) bool {
	if t.open == nil {
		return false
	}
	a := &t.acts[t.open.act]
	a.End, a.Why, t.open = Failed, sanitize.Line(cmp.Or(why, a.Why)), nil
	return true
}

// took is a time as people say it.
func took(d time.Duration) string {
	if d < 10*time.Second {
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	return humanize.Age(d)
}
