package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/plan"
)

// warningsAbout lists what is wrong or merely accepted in the cluster, and then the plan's own warnings.
func (s Status) warningsAbout(p *Plan, now time.Time) []SummaryItem {
	var texts []string
	if !p.Running {
		texts = s.concerns(p, now)
	}
	for _, g := range lists.Filter(p.DiffGroups().Groups, func(g *diffgroup.Group) bool { return g.Outlier() }) {
		texts = append(texts, fmt.Sprintf("Review the diff of %s %s, which differs from that of most nodes.", p.RoleOf(g.First.Node), humanize.Numbers(g.Nodes)))
	}
	texts = append(texts, lists.FlatMap(p.Steps, func(step StepView) []string { return step.Warnings })...)
	return lists.Map(lists.Distinct(texts), func(text string) SummaryItem { return caution("%s", text) })
}

func (s Status) concerns(p *Plan, now time.Time) (out []string) {
	if p.Revert && s.Revert.Discouraged() {
		out = append(out, "Revert: "+s.Revert.Label()+". "+humanize.Sentence(s.Revert.Note))
	}
	if p.Revert && s.RequestedRevert() != "" {
		out = append(out, "The migration stays paused until you approve a revert or run "+cmdline.For(s.Name, "migrator resume").Code()+".")
	}
	awaitsApproval := s.Plan != nil && s.Plan.Digest == p.Digest && s.Scheduled == nil
	if awaitsApproval && s.Pause != nil {
		out = append(out, "Paused by "+operator(s.Pause.By)+". The approval ends that pause.")
	}
	// Before a plan that can be reverted, a reminder and an incident that is over can wait.
	problems := lists.Filter(s.Problems, func(problem Problem) bool { return p.Final() || !problem.Reminder })
	out = slices.Concat(out, lists.Map(problems, Problem.String),
		lists.Map(s.Remedies, func(r Remedy) string { return "Action: " + Instruction(r.Action, r.Command) }),
		lists.Map(s.Overrides, Override.String))
	if p.Final() {
		return append(out, lists.Map(s.RecentIncidents(now), func(incident string) string { return "Recent incident: " + incident })...)
	}
	return out
}

// offers reports whether the status's gates are those of the plan.
func (s Status) offers(p *Plan) bool { return s.Plan == p && !p.Running }

// readinessFor lists the evidence for the offered plan. Other plans check their gates only when they run.
func (s Status) readinessFor(p *Plan) SummaryRow {
	row := SummaryRow{ID: "readiness", Label: "Ready because"}
	if !s.offers(p) {
		row.Label, row.Items = "Checks", []SummaryItem{statement("Each step starts only when its gates pass.")}
		return row
	}
	add := func(passes bool, format string, args ...any) {
		row.Items = append(row.Items, SummaryItem{fmt.Sprintf(format, args...), map[bool]string{true: "pass", false: "warning"}[passes]})
	}
	passing, required := s.CountGates()
	add(passing == required, "%d of %d gates pass.", passing, required)
	if finalized := s.Metadata.State == InKRaft; finalized {
		s.Soak, s.Drill = nil, nil // they prove nothing about an upgrade
	}
	if k := s.Soak; k != nil && k.RequiredSeconds > 0 && k.ElapsedSeconds >= k.RequiredSeconds {
		add(true, "Soaked for %s.", humanize.Span(Seconds(k.RequiredSeconds)))
	}
	if d := s.Drill; d != nil && d.Verdict == "pass" && len(p.stepsOf(plan.DrillStep)) == 0 {
		add(true, "Failovers took at most %.1f s.", d.slowest().Seconds())
	}
	if a := s.Applications; a != nil && (a.Groups+a.Topics > 0 || a.Unknown+a.Unwatched() != "") {
		value, note := a.Describe()
		add(a.Working(), "Working applications: %s.", lists.Join(", ", value, note))
	}
	if len(s.Faults()) > 0 {
		add(false, "The cluster has a fault: see the warnings.")
	}
	if slices.ContainsFunc(row.Items, func(item SummaryItem) bool { return item.Tone != "pass" }) {
		row.Label = "Readiness"
	}
	return row
}

// CountGates counts the gates that the next plan requires. An overridden gate does not pass.
func (s Status) CountGates() (passing, required int) {
	passes := func(g Gate) bool { return g.Verdict == "pass" && !g.Accepted }
	return lists.Count(s.Gates, passes), lists.Count(s.Gates, func(g Gate) bool { return passes(g) || !g.Later })
}

// slowest is the longest time without metadata writes in a drill.
func (d Drill) slowest() (longest time.Duration) {
	for _, run := range d.Runs {
		if !run.Baseline {
			longest = max(longest, time.Duration(*cmp.Or(run.UnavailableMS, new(int64(0))))*time.Millisecond)
		}
	}
	return longest
}
