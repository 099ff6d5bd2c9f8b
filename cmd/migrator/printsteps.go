package main

import (
	"fmt"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/shellquote"
	"migrator/internal/engine/status"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/plan"
)

// writeEveryStep prints each step with its gates, commands, undo text and diffs.
func writeEveryStep(out *screen, p *status.Plan) {
	pp := planPrinter{out, p.DiffGroups(), map[string]bool{}}
	for i, step := range p.Steps {
		pp.printStep(i+1, step)
	}
}

type planPrinter struct {
	*screen
	diffs   diffgroup.Index
	reasons map[string]bool // see newReasons
}

func (pp planPrinter) printStep(number int, s status.StepView) {
	pp.printf("\n")
	pp.styled(bold, "%d. %s%s\n", number, s.Sentence, expectedTime(s.Expected))
	for _, text := range s.Warnings {
		pp.styled(notice, "   WARNING: %s\n", text)
	}
	if s.State != "planned" {
		pp.printf("   %s\n", s.State)
	}
	for _, a := range s.Actions {
		if a.State == "failed" {
			pp.styled(red, "   %s failed: %s\n", a.ID, a.Error)
		}
	}
	if len(s.Impact) > 0 {
		pp.styled(yellow, "   unavailable during the restart: %s\n", strings.Join(s.Impact, ", "))
	}
	if len(s.Before) > 0 {
		pp.styled(faint, "   gates before: %s\n", strings.Join(s.Before, ", "))
	}
	if len(s.Done) > 0 {
		pp.styled(faint, "   gates after: %s\n", strings.Join(s.Done, ", "))
	}
	if s.Section.SpansSteps() {
		pp.styled(faint, "   section %s: once it has begun, a pause or a shutdown waits for its end\n", s.Section)
	}
	pp.printf("   undo: %s\n", s.Undo)
	for _, a := range s.Step.Actions {
		if len(a.Argv) > 0 {
			pp.printf("   %s: %s\n", a.ID, shellquote.Join(a.Argv))
		}
		if a.Kind == plan.ReturnLeaders {
			pp.printf("   %s: elect preferred leaders when the gates pass; warm-up: %s\n", a.ID, a.Delay)
		}
		if a.Deliver != "" {
			pp.printf("   %s: also delivered as %s\n", a.ID, a.Deliver)
		}
	}
	for _, d := range s.Diffs {
		if d.Unified != "" || len(d.Notes) > 0 {
			pp.printDiff(d, pp.diffs.Of(s.ID, d))
		}
	}
}

func (pp planPrinter) printDiff(d plan.Diff, g *diffgroup.Group) {
	pp.printf("\n   %s\n", strings.TrimSuffix(fmt.Sprintf("node %d on %s", d.Node, d.Host), " on ")) // the host is optional
	if g.Outlier() {
		pp.styled(notice, "   OUTLIER: %d other nodes get the same change as node %d, but this node differs\n", len(g.Majority.Nodes), g.Majority.First.Node)
		for _, line := range g.Differences() {
			pp.styled(yellow, "     %s\n", line)
		}
	}
	for line := range strings.Lines(newReasons(d.Unified, pp.reasons)) {
		pp.styled(map[byte]style{'+': green, '-': red}[line[0]], "   %s", line)
	}
	for _, text := range d.Notes {
		pp.styled(yellow, "   note: %s\n", text)
	}
}

// newReasons is a diff without the reasons that a node before it had for the same key:
// the files of thirty brokers change alike, and what differs must not drown in them.
func newReasons(unified string, given map[string]bool) string {
	var b strings.Builder
	key := ""
	for line := range strings.Lines(unified) {
		if reason, ok := strings.CutPrefix(strings.TrimSpace(line), "^ "); ok {
			if given[key+reason] {
				continue
			}
			given[key+reason] = true
		} else {
			key, _, _ = strings.Cut(line, "=")
		}
		b.WriteString(line)
	}
	return b.String()
}

func expectedTime(s *float64) string {
	if s == nil {
		return ""
	}
	return " (about " + humanize.Span(status.Seconds(*s)) + ")"
}
