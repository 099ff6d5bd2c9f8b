package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases/plan"
)

// warningsAbout lists what is wrong or merely accepted in the cluster, and then the plan's own warnings.
func (s Status) warningsAbout(p *Plan, now time.Time) (out []SummaryItem) {
	var texts []string
	if !p.Running {
		texts = s.concerns(p, now)
	}
	for _, g := range p.DiffGroups().Groups {
		if g.Outlier() {
			texts = append(texts, fmt.Sprintf("Review the diff of %s %s, which differs from that of most nodes.", p.RoleOf(g.First.Node), humanize.Numbers(g.Nodes)))
		}
	}
	for _, step := range p.Steps {
		texts = append(texts, step.Warnings...)
	}
	for _, text := range texts {
		out = append(out, caution("%s", text))
	}
	return distinct(out)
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
	for _, problem := range s.Problems {
		out = append(out, problem.Headline+" "+humanize.Sentence(problem.Cause))
	}
	for _, r := range s.Remedies {
		out = append(out, "Action: "+Instruction(r.Action, r.Command))
	}
	for _, o := range s.Overrides {
		out = append(out, o.String())
	}
	reminders, incidents := s.Unresolved, []string(nil)
	if p.Final() {
		reminders, incidents = s.Reminders, s.RecentIncidents(now)
	}
	for _, reminder := range reminders {
		out = append(out, humanize.Sentence(reminder))
	}
	for _, incident := range incidents {
		out = append(out, "Recent incident: "+incident)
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
	if a := s.Applications; a != nil && a.Unknown == "" && a.Groups+a.Topics > 0 {
		stopped := traffic.Count(a.Unresolved(), traffic.Group) + traffic.Count(a.Unresolved(), traffic.Topic)
		add(stopped == 0, "%d of %d applications work.", a.Groups+a.Topics-stopped, a.Groups+a.Topics)
	}
	if len(s.Problems)+len(s.Unresolved) > 0 {
		add(false, "The cluster has a fault: see the warnings.")
	}
	if slices.ContainsFunc(row.Items, func(item SummaryItem) bool { return item.Tone != "pass" }) {
		row.Label = "Readiness"
	}
	return row
}

// CountGates counts the gates that the next plan requires. An overridden gate does not pass.
func (s Status) CountGates() (passing, required int) {
	for _, g := range s.Gates {
		passes := g.Verdict == "pass" && !g.Accepted
		if passes {
			passing++
		}
		if passes || !g.Later {
			required++
		}
	}
	return passing, required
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
