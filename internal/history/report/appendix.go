package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// maxRows keeps the report of 1,000 brokers small. evidence.json has every row.
const maxRows = 100

type appendix []table

type table struct {
	Title   string
	Columns []string
	Rows    [][]string
	More    int
}

func (t *table) add(cells ...string) {
	if len(t.Rows) == maxRows {
		t.More++
		return
	}
	t.Rows = append(t.Rows, cells)
}

func appendixOf(p evidence.Pack, all []restarts) appendix {
	restarted := table{Title: "Restarts", Columns: []string{"Node", "Restarts", "From the stop to the end of the step", "Failed starts"}}
	for _, r := range all {
		var took []string
		for _, d := range r.took {
			took = append(took, duration(d))
		}
		restarted.add(fmt.Sprint(r.node), fmt.Sprint(len(took)), strings.Join(took, ", "), fmt.Sprint(r.failedStarts))
	}
	drills := table{Title: "Failovers", Columns: []string{"Time", "Kind", "Node", "New leader", "Metadata writes", "Dual write", "Failure"}}
	for _, d := range p.Drill.Runs {
		drills.add(at(d.At), d.Kind, fmt.Sprint(d.Node), optionalMillis(d.LeaderMS), optionalMillis(d.UnavailableMS), optionalMillis(d.DualWriteMS), d.Why)
	}
	own := table{Title: "Rehearsal checks", Columns: []string{"Check", "Result", "Observed"}}
	for _, c := range cmp.Or(p.Outcome, new(evidence.Outcome)).Checks {
		own.add(humanize.Capitalize(c.Text), check{Tone: toneOf(c.Kept)}.Word(), c.Seen)
	}
	return appendix{conditionTable(p), changeTable(p), stepTable(p), restarted, drills, preflightTable(p), own, checksumTable(p)}
}

func conditionTable(p evidence.Pack) table {
	t := table{Title: "Incident details", Columns: []string{"Incident", "Began", "Lasted", "Condition", "Reported"}}
	for n, i := range p.Incidents {
		for _, c := range i.Conditions {
			lasted := "not resolved"
			if !c.Until.IsZero() {
				lasted = duration(c.Until.Sub(c.Since))
			}
			t.add(fmt.Sprint(n+1), c.Since.UTC().Format("2 Jan 15:04:05"), lasted, c.ID, c.Headline+"\n"+c.Cause)
		}
	}
	return t
}

func changeTable(p evidence.Pack) table {
	t := table{Title: "Property changes", Columns: []string{"Plan", "Nodes", "Change on the first of them"}}
	for i, approved := range p.Plans {
		var steps []plan.Step
		for _, s := range stepsOf(p, i) {
			if slices.ContainsFunc(s.Actions, func(a evidence.Action) bool { return a.Kind == plan.Write && len(a.Tries) > 0 }) {
				steps = append(steps, plan.Step{ID: s.ID, Kind: s.Kind, Diffs: s.Diffs})
			}
		}
		for _, group := range diffgroup.New(steps).Groups {
			var ids []string
			for _, id := range group.Nodes {
				ids = append(ids, fmt.Sprint(id))
			}
			t.add(approved.Name, humanize.List(ids, 6), strings.Join(diffgroup.ChangedLines(group.First), "\n"))
		}
	}
	return t
}

// stepTable has one row for a whole rolling restart.
func stepTable(p evidence.Pack) table {
	t := table{Title: "Steps and gates", Columns: []string{"Plan", "Step", "Began", "Took", "Gates passed"}}
	for i, approved := range p.Plans {
		for steps := stepsOf(p, i); len(steps) > 0; {
			first, n := steps[0], 1
			for first.Kind == plan.Roll && n < len(steps) && steps[n].Kind == plan.Roll {
				n++
			}
			text, took, passed := plan.Step{Sentence: first.Sentence, Batch: first.Batch}.Title(), "not finished", 0
			if n > 1 {
				text += ", then " + humanize.Count(n-1, "more batch", "more batches")
			}
			if done := steps[n-1].Done; done != nil {
				took = duration(done.Sub(first.Opened))
			}
			for _, s := range steps[:n] {
				passed += len(slices.DeleteFunc(slices.Concat(s.Before, s.After), func(v evidence.Verdict) bool { return v.Verdict != string(gates.Pass) }))
			}
			t.add(approved.Name, humanize.Capitalize(text), at(first.Opened), took, fmt.Sprint(passed))
			steps = steps[n:]
		}
	}
	return t
}

func preflightTable(p evidence.Pack) table {
	t := table{Title: "Preflight", Columns: []string{"Gate or finding", "Result"}}
	for _, approved := range p.Plans {
		for _, v := range approved.Verdicts {
			if v.Gate == gates.Preflight || v.Gate == gates.PreflightUse {
				t.add(v.Gate+", "+at(approved.ApprovedAt), v.Evidence)
			}
		}
	}
	for _, w := range p.Waivers {
		t.add(w.Code, "waived: "+w.Reason)
	}
	return t
}

func checksumTable(p evidence.Pack) table {
	t := table{Title: "Checksums", Columns: []string{"Of", "SHA-256"}}
	for _, approved := range p.Plans {
		t.add("plan "+approved.Name, approved.Digest)
	}
	for _, f := range p.Files {
		t.add(fmt.Sprintf("properties file of node %d", f.Node), "before: "+cmp.Or(f.Before, "no file")+"\nafter: "+f.After)
	}
	return t
}
