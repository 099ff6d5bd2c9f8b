package rehearse

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/junit"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/catalog"
)

// suite is the rehearsal for CI servers: a case for each gate that was judged,
// each step and each promise; what was not reached is skipped.
func (r *Report) suite() junit.Suite {
	var cases []junit.Case
	reached := map[string]bool{}
	last := len(r.Pack.Plans) - 1
	for i, p := range r.Pack.Plans {
		reached[p.Name] = true
		cases = append(cases, r.planCases(i, i == last)...)
	}
	cases = append(cases, r.holding()...)
	for _, p := range catalog.All() {
		if !p.OnDemand && !p.Journey && p.To.Index() <= r.To.Index() && !reached[p.Name] {
			cases = append(cases, junit.Case{Class: "rehearsal." + p.Name, Name: "plan " + p.Work, Skipped: &junit.Text{Message: "not reached"}})
		}
	}
	for _, p := range r.Promises {
		c := junit.Case{Class: "rehearsal.promises", Name: p.Text}
		if !p.Kept {
			c.Failure = &junit.Text{Message: p.Seen}
		}
		cases = append(cases, c)
	}
	return junit.New("rehearsal "+r.Name, append(cases, r.end()))
}

// planCases are the gates before a plan, and its steps with theirs. A plan that
// was approved once more has its number in the class.
func (r *Report) planCases(i int, last bool) []junit.Case {
	p := r.Pack.Plans[i]
	class := "rehearsal." + p.Name
	earlier := 0
	for _, other := range r.Pack.Plans[:i] {
		if other.Name == p.Name {
			earlier++
		}
	}
	if earlier > 0 {
		class += fmt.Sprintf("-%d", earlier+1)
	}
	cases := gateCases(class, "before the plan", p.Verdicts)
	for _, planned := range p.Planned {
		st := stepOf(r.Pack, p, planned.ID)
		c := junit.Case{Class: class, Name: "step " + planned.ID + ": " + planned.Sentence}
		switch {
		case st == nil && p.Void != "":
			c.Skipped = &junit.Text{Message: "the plan was canceled earlier: " + p.Void}
		case st == nil:
			c.Skipped = &junit.Text{Message: "not reached"}
		case st.Done != nil:
			c.Seconds = fmt.Sprintf("%.3f", st.Done.Sub(st.Opened).Seconds())
		case r.Result == Held && (last || p.Ended == nil): // a restoration is a later plan
			c.Failure = &junit.Text{Message: r.Why, Text: strings.Join([]string{r.Why, r.ToDo, failedTries(*st)}, "\n")}
		default:
			c.Error = &junit.Text{Message: cmp.Or(p.Void, r.Why, "not done")}
		}
		cases = append(cases, c)
		if st != nil {
			cases = append(cases, gateCases(class, "before step "+st.ID, st.Before)...)
			cases = append(cases, gateCases(class, "after step "+st.ID, st.After)...)
		}
	}
	return cases
}

// stepOf finds the step among those opened while its plan ran. After a restoration, it is opened again.
func stepOf(pack evidence.Pack, p evidence.Plan, id string) *evidence.Step {
	for i := range slices.Backward(pack.Steps) {
		st := &pack.Steps[i]
		if st.ID == id && p.Ran(*st) {
			return st
		}
	}
	return nil
}

// gateCases are gates as they were judged when they let something go on.
func gateCases(class, when string, verdicts []evidence.Verdict) []junit.Case {
	var out []junit.Case
	for _, v := range verdicts {
		c := junit.Case{Class: class, Name: "gate " + v.Gate + " " + when,
			Out: fmt.Sprintf("%s (source: %s, at %s)", v.Evidence, cmp.Or(v.Source, "none"), v.ObservedAt.UTC().Format(time.RFC3339))}
		if v.Verdict != "pass" { // a person accepted it
			c.Skipped = &junit.Text{Message: v.Verdict + ": " + v.Evidence}
		}
		out = append(out, c)
	}
	return out
}

// holding are the gates that hold the rehearsal up as it ended.
func (r *Report) holding() []junit.Case {
	if r.Result != Held {
		return nil
	}
	var out []junit.Case
	for _, g := range standsStill(r.Status) {
		c := junit.Case{Class: "rehearsal.held", Name: "gate " + g.Name + ": blocks " + strings.Join(g.Blocks, ", ")}
		text := &junit.Text{Message: g.Evidence, Text: fmt.Sprintf("%s (source: %s)\n%s\n", g.Evidence, cmp.Or(g.Source, "nobody"), g.ToDo)}
		if g.Verdict == "fail" {
			c.Failure = text
		} else {
			c.Error = text // not seen, which never passes
		}
		out = append(out, c)
	}
	return out
}

// end is the case that fails whenever the command does.
func (r *Report) end() junit.Case {
	c := junit.Case{Class: "rehearsal", Name: "completed", Seconds: fmt.Sprintf("%.3f", r.Ended.Sub(r.Began).Seconds())}
	text := &junit.Text{Message: r.Why, Text: strings.TrimSpace(r.Why + "\n" + r.ToDo)}
	switch r.Result {
	case Green, Unkept: // a broken promise has a case of its own
	case Held:
		c.Failure = text
	default:
		c.Error = text
	}
	return c
}

// failedTries are what the step's actions said when they failed.
func failedTries(st evidence.Step) string {
	var out []string
	for _, a := range st.Actions {
		if n := len(a.Tries); n > 0 && a.Tries[n-1].OK != nil && !*a.Tries[n-1].OK {
			out = append(out, a.ID+": "+a.Tries[n-1].Detail)
		}
	}
	return strings.Join(out, "\n")
}
