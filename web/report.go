package web

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// ReportPage is the evidence for people: what was done, when, on whose word, how long.
type ReportPage struct {
	Still
	Pack        evidence.Pack
	Began, Took string
	Until       string // finished, or as of when it holds
	Soak        string
	Drills      []Drill
	Records     *record.Records // nil: none were read back yet
	Works       []Work
	Waited      string   // by our own client, at most
	Backs       int      // ways back among the works
	Gaps        []string // without any controller, on a way back
	Restarts    []Restarts
	Accepted    []Noted
	Stops       []Noted
}

// Work is one approved plan as it went.
type Work struct {
	Title, By, At, Typed, End string
	Back                      bool
	Steps                     []Did
}

// Did is a step, or a whole roll.
type Did struct{ What, At, Took string }

// Noted is a risk that a person took, or a stop.
type Noted struct{ At, What, Who string }

// NewReportPage puts a pack into words.
func NewReportPage(s status.Status, p evidence.Pack, notice *Notice, now time.Time) ReportPage {
	out := ReportPage{Still: still(s, "/report", notice, now), Pack: p, Began: "not started", Until: moment(now), Works: works(p), Restarts: restarts(p.Steps, s.Nodes), Records: readBack(p.Steps)}
	out.Waited = millisInWords(p.Canary.LongestStallMS)
	for _, w := range p.Windows {
		if w.Seconds != nil {
			out.Gaps = append(out.Gaps, status.Lasting(*w.Seconds))
		} else {
			out.Gaps = append(out.Gaps, "a period whose end was not observed")
		}
	}
	end := now
	if p.Finished != nil {
		end, out.Until = *p.Finished, moment(*p.Finished)
	}
	if p.Started != nil {
		out.Began, out.Took = moment(*p.Started), status.Lasting(end.Sub(*p.Started).Seconds())
	}
	if k := p.Soak; k != nil {
		out.Soak = soak(&status.Soak{Phase: k.Phase, RequiredSeconds: k.RequiredSeconds, ElapsedSeconds: k.ElapsedSeconds, RestartedBecause: k.RestartedBecause})
		if n := len(k.Interruptions); n > 0 {
			out.Soak += "; paused " + counted(n, "time") + " by a broker restart or an election"
		}
	}
	for _, d := range p.Drill.Runs {
		out.Drills = append(out.Drills, drill(d))
	}
	for _, w := range out.Works {
		if w.Back {
			out.Backs++
		}
	}
	for _, a := range p.Accepted {
		out.Accepted = append(out.Accepted, Noted{moment(a.At), fmt.Sprintf("%s, for %s: %s", a.Gate, strings.Join(a.Subjects, ", "), a.Reason), a.By})
	}
	for _, b := range p.Blocked {
		row := Noted{moment(b.At), b.What, "not resolved"}
		if b.Until != nil {
			row.Who = "resolved by " + b.By + ", after " + status.Lasting(b.Until.Sub(b.At).Seconds())
		}
		out.Stops = append(out.Stops, row)
	}
	return out
}

// works puts each step below the plan that was approved last before it.
func works(p evidence.Pack) []Work {
	var out []Work
	for i, a := range p.Plans {
		w := Work{Title: catalog.Title(a.Name), By: a.ApprovedBy, At: moment(a.ApprovedAt), Typed: a.Confirmed, Back: a.Revert, End: "running"}
		if a.Ended != nil {
			w.End = "completed after " + status.Lasting(a.Ended.Sub(a.ApprovedAt).Seconds())
			if a.Void != "" {
				w.End = "canceled after " + status.Lasting(a.Ended.Sub(a.ApprovedAt).Seconds()) + ": " + a.Void
			}
		}
		var steps []evidence.Step
		for _, st := range p.Steps {
			later := i+1 < len(p.Plans) && !st.Opened.Before(p.Plans[i+1].ApprovedAt)
			if !later && !st.Opened.Before(a.ApprovedAt) {
				steps = append(steps, st)
			}
		}
		w.Steps = done(steps)
		out = append(out, w)
	}
	return out
}

// done makes one line of a whole roll: its nodes have a table of their own.
func done(steps []evidence.Step) []Did {
	var out []Did
	for len(steps) > 0 {
		n := 1
		for steps[0].Kind == plan.Roll && n < len(steps) && steps[n].Kind == plan.Roll {
			n++
		}
		d := Did{What: steps[0].Sentence, At: moment(steps[0].Opened), Took: "not finished"}
		if n > 1 {
			d.What = fmt.Sprintf("%s, and %s after it", d.What, counted(n-1, "more restart"))
		}
		if last := steps[n-1].Done; last != nil {
			d.Took = status.Lasting(last.Sub(steps[0].Opened).Seconds())
		}
		out, steps = append(out, d), steps[n:]
	}
	return out
}

// readBack is the last time that every acknowledged record was read back.
func readBack(steps []evidence.Step) *record.Records {
	for _, st := range slices.Backward(steps) {
		for _, a := range slices.Backward(st.Actions) {
			for _, try := range slices.Backward(a.Tries) {
				if try.Records != nil {
					return try.Records
				}
			}
		}
	}
	return nil
}
