package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/plan"
)

type figure struct{ Title, Value, Note string }

const absent = "–"

func figuresOf(p evidence.Pack, restarts []restarts) []figure {
	lost, wait := figure{"Canary records lost", absent, ""}, figure{"Longest produce wait", absent, ""}
	if _, n := verification(p); p.Canary.Sent > 0 {
		lost.Value, lost.Note = humanize.Thousands(n), "of "+humanize.Thousands(p.Canary.Acked)
		wait.Value, wait.Note = millis(longestWait(p)), "metadata: "+millis(p.Canary.LongestMetadataStallMS)
	}
	outside := -1.0
	for _, w := range p.ProduceWaits {
		if incidentDuring(p, w) < 0 {
			outside = max(outside, w.MS)
		}
	}
	if outside >= 0 && len(p.Incidents) > 0 {
		wait.Note = millis(outside) + " outside incidents"
	}
	soak := figure{"Soak", absent, ""}
	if s := p.Soak; s != nil {
		if soak.Value, soak.Note = seconds(s.ElapsedSeconds), seconds(s.RequiredSeconds)+" required"; s.RestartedBecause != nil {
			soak.Note += ", after a reset"
		}
		if n := len(s.Interruptions); n > 0 {
			soak.Note += ", " + humanize.Count(n, "interruption", "interruptions")
		}
	}
	// The checks list what has not run.
	return slices.DeleteFunc([]figure{lost, wait, restartFigure(p, restarts), soak, failoverFigure(p)}, func(f figure) bool { return f.Value == absent })
}

// longestWait includes the chart, which is newer than the canary's last journal entry.
func longestWait(p evidence.Pack) float64 {
	longest := p.Canary.LongestStallMS
	for _, w := range p.ProduceWaits {
		longest = max(longest, w.MS)
	}
	return longest
}

func failoverFigure(p evidence.Pack) figure {
	f, slowest := figure{"Controller failover", absent, ""}, int64(-1)
	for _, d := range drillsOf(p) {
		if d.UnavailableMS != nil && *d.UnavailableMS > slowest {
			slowest, f.Value, f.Note = *d.UnavailableMS, millis(*d.UnavailableMS), "in the slowest drill"
		}
	}
	for _, d := range p.Drill.Runs {
		if d.Baseline && d.UnavailableMS != nil {
			f.Note = "clean stop in ZooKeeper mode: " + millis(*d.UnavailableMS)
		}
	}
	return f
}

func optionalMillis(ms *int64) string {
	if ms == nil {
		return absent
	}
	return millis(*ms)
}

// restarts are those of one node.
type restarts struct {
	node         int32
	took         []time.Duration // from the stop until the step's gates passed
	failedStarts int
}

func restartsOf(p evidence.Pack) []restarts {
	nodes := map[int32]restarts{}
	for _, step := range p.Steps {
		stopped := map[int32]time.Time{}
		for _, a := range step.Actions {
			if a.Node == nil || len(a.Tries) == 0 {
				continue
			}
			if a.Kind == plan.Stop {
				stopped[*a.Node] = a.Tries[0].Intent
			}
			if a.Kind != plan.Start {
				continue
			}
			r := nodes[*a.Node]
			r.node = *a.Node
			for _, try := range a.Tries {
				if try.Exited || try.OK != nil && !*try.OK {
					r.failedStarts++
				}
			}
			if since, ok := stopped[r.node]; ok && step.Done != nil {
				r.took = append(r.took, step.Done.Sub(since))
			}
			nodes[r.node] = r
		}
	}
	return slices.SortedFunc(maps.Values(nodes), func(a, b restarts) int {
		return cmp.Or(cmp.Compare(b.failedStarts, a.failedStarts), cmp.Compare(a.node, b.node))
	})
}

func restartFigure(p evidence.Pack, all []restarts) figure {
	var took []time.Duration
	var notes []string
	failed := 0
	for _, r := range all {
		if slices.Contains(p.Brokers, r.node) {
			took, failed = append(took, r.took...), failed+r.failedStarts
		}
	}
	if slices.Sort(took); len(took) > 0 {
		notes = append(notes, "median "+duration(took[len(took)/2]))
	}
	if failed > 0 {
		notes = append(notes, humanize.Count(failed, "failed start", "failed starts"))
	}
	return figure{"Broker restarts", fmt.Sprint(len(took)), strings.Join(notes, ", ")}
}
