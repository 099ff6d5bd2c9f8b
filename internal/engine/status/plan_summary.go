package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
)

// PlanSummary is what an operator reads before an approval. The dashboard and the CLI show it unchanged.
type PlanSummary struct {
	Title string       `json:"title"`
	Rows  []SummaryRow `json:"rows"`
}

// SummaryRow answers one question about a plan.
type SummaryRow struct {
	ID    string        `json:"id"` // warnings | effect | duration | clients | readiness | failure | revert | changes
	Label string        `json:"label"`
	Items []SummaryItem `json:"items"`
}

// SummaryItem is a sentence, or a few words with the tone pass.
type SummaryItem struct {
	Text string `json:"text"`
	Tone string `json:"tone,omitempty"` // pass | warning
}

// WarningsRow is the only row without a bound on its length. It comes first, or is absent.
const WarningsRow = "warnings"

func statement(format string, args ...any) SummaryItem {
	return SummaryItem{Text: fmt.Sprintf(format, args...)}
}

func caution(format string, args ...any) SummaryItem {
	return SummaryItem{fmt.Sprintf(format, args...), "warning"}
}

// Summarize adds the summary to a plan for this cluster.
func (s Status) Summarize(p *Plan, now time.Time) {
	controllers := lists.Filter(s.Nodes, func(n Node) bool { return n.Role == cluster.Controller })
	p.Controllers = lists.Map(controllers, func(n Node) int32 { return n.ID })
	rows := []SummaryRow{
		{WarningsRow, "Warnings", s.warningsAbout(p, now)},
		{"effect", "What happens", p.effects()},
		{"duration", "How long", s.durationOf(p, now)},
		{"clients", "Clients", s.clientImpactOf(p)},
		s.readinessFor(p),
		{"failure", "On a failure", p.onFailure()},
		{"revert", "Revert", []SummaryItem{p.revertibility()}},
		{"changes", "Other changes", []SummaryItem{p.otherChanges()}},
	}
	p.Summary = &PlanSummary{p.title(), slices.DeleteFunc(rows, func(r SummaryRow) bool { return len(r.Items) == 0 })}
}

func (p *Plan) title() string {
	if p.Revert {
		return humanize.Capitalize(catalog.Title(p.Name))
	}
	return strings.TrimSuffix(p.Name+": "+uncapitalize(catalog.Summary(p.Name)), ": ")
}

func (p *Plan) stepsOf(kind plan.StepKind) []StepView {
	return lists.Filter(p.Steps, func(s StepView) bool { return s.Kind == kind })
}

// waitsFor names what the steps without an estimate wait for.
var waitsFor = map[plan.StepKind]string{
	plan.Drain:  "dual write to catch up",
	plan.Follow: "the controller handover",
	plan.Watch:  "a period without old clients",
	plan.Retire: "you to stop ZooKeeper",
}

func (s Status) durationOf(p *Plan, now time.Time) []SummaryItem {
	total := Seconds(p.ExpectedSeconds)
	if slices.Contains(p.Waits, plan.Roll) {
		const unknown = "Unknown, because no restart of these brokers has been measured or found in their server logs. " +
			"To get an estimate, set roll.restart_time."
		return []SummaryItem{statement("%s", humanize.Sentences(unknown, p.Timing))}
	}
	text := "About " + humanize.Span(total)
	if rolls := p.stepsOf(plan.Roll); len(rolls) > 0 {
		text += ", at " + humanize.Span(Seconds(*cmp.Or(rolls[len(rolls)-1].Expected, new(0.0)))) + " for each restart"
	}
	if len(p.Waits) > 0 {
		waits := lists.Distinct(lists.Map(p.Waits, func(kind plan.StepKind) string { return waitsFor[kind] }))
		return []SummaryItem{statement("%s, plus the wait for %s.", text, cmp.Or(strings.Join(waits, " and "), "the cluster"))}
	}
	out := []SummaryItem{statement("%s.", text)}
	switch {
	case p.Running && s.ETASeconds != nil && s.Story.State == StoryWorking && s.Story.Problem == "":
		return append(out, statement("It ends at about %s.", EndTime(now, *s.ETASeconds)))
	case p.Hold != nil && p.Timing == "":
		return append(out, statement("An approval only schedules it, because %s.", p.Hold.Why))
	case p.Timing != "":
		return append(out, statement("%s", p.Timing))
	case !p.Running && total >= worthAnEndTime:
		return append(out, statement("If you start now, it ends at about %s.", EndTime(now, p.ExpectedSeconds)))
	default:
		return out
	}
}

const worthAnEndTime = 10 * time.Minute

// EndTime names the day only if the end is not within the next hours.
func EndTime(now time.Time, secondsLeft float64) string {
	left := Seconds(secondsLeft)
	if left > 12*time.Hour {
		return now.Add(left).UTC().Format("15:04 UTC on Jan 2")
	}
	return formatClock(now.Add(left))
}

func (p *Plan) onFailure() []SummaryItem {
	migratesUnheld := slices.ContainsFunc(p.stepsOf(plan.Copy), func(s StepView) bool { return !s.TakesOver() })
	switch {
	case p.Restores && migratesUnheld:
		return []SummaryItem{statement("A broker that exits is restarted with its previous file, unless it is the last one. The plan then waits for you.")}
	case p.Restores:
		return []SummaryItem{statement("A node that exits is restarted with its previous file and Kafka version. The plan then waits for you.")}
	case len(p.stepsOf(plan.SoakEnd)) > 0:
		return []SummaryItem{statement("The soak clock stops while a gate fails. After a failed step, the plan waits for you.")}
	default:
		return []SummaryItem{statement("The plan stops at that step, and waits for you.")}
	}
}

// revertAfter says what a revert takes after each plan that changes that.
var revertAfter = map[string]string{
	"initial":        "Possible until finalize. After this plan, it only stops the controllers.",
	"load":           "Possible until finalize. After this plan, it takes one rolling restart.",
	"hybrid":         "Possible until finalize. After this plan, it takes two rolling restarts instead of one.",
	"dual-write":     "Possible until finalize, with two rolling restarts.",
	catalog.Software: "Possible with one rolling restart, until the protocol version is raised.",
	catalog.Upgrade:  "Possible with one restart of each node, until the feature levels are raised.",
}

func (p *Plan) revertibility() SummaryItem {
	switch {
	case p.Revert:
		return statement("Topic data stays on the brokers. You can go forward again after this revert.")
	case p.Name == string(cluster.Finalize):
		return caution("Not possible after this plan: the cluster can never return to ZooKeeper.")
	case p.Final():
		return caution("This plan cannot be undone.")
	default:
		return statement("%s", cmp.Or(revertAfter[p.Name], "This plan does not change whether you can revert."))
	}
}

func (p *Plan) otherChanges() SummaryItem {
	return statement("%s", "Beyond Kafka's guide: "+cmp.Or(strings.Join(p.BeyondGuide, "; "), "nothing")+".")
}
