package status

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// maxEffects keeps the summary of a plan with a step for each node on one screen.
const maxEffects = 4

// effects describes the steps that the plan is run for, and leaves out those that prepare or verify them.
func (p *Plan) effects() (out []SummaryItem) {
	for _, g := range p.StepGroups() {
		switch first := g.Steps[0]; first.Kind {
		case plan.Roll:
			out = append(out, statement("%s.", humanize.Capitalize(g.Sentence)))
		case plan.Provision:
			out = append(out, statement("Format and start %s. No broker restarts.", humanize.Count(len(first.Batch), "controller", "controllers")))
		case plan.Copy:
			out = append(out, statement("Let Kafka migrate the metadata to KRaft."))
		case plan.DrillStep:
			out = append(out, statement("Stop the active controller in %s.", humanize.Count(len(p.stepsOf(plan.DrillStep)), "failover drill", "failover drills")))
		case plan.SoakEnd:
			out = append(out, statement("Soak for %s.", humanize.Span(Seconds(p.SoakSeconds))))
		case plan.StopControllers:
			out = append(out, statement("Stop the controllers permanently."))
		case plan.Znodes:
			out = append(out, statement("Return the controller role to a broker."))
		case plan.Adopt, plan.Edit, plan.Raise, plan.Retire, plan.Repair, plan.Membership, plan.FlagBack:
			out = append(out, statement("%s.", humanize.Capitalize(truncateReason(g.Sentence))))
		default:
		}
	}
	if out = slices.Compact(out); len(out) > maxEffects {
		return append(out[:maxEffects-1], statement("%d more steps follow.", len(out)-maxEffects+1))
	}
	if len(out) == 0 {
		return []SummaryItem{statement("No node restarts.")}
	}
	return out
}

// clientImpactOf lists what clients notice, each effect once.
func (s Status) clientImpactOf(p *Plan) (out []SummaryItem) {
	var usual, risks []SummaryItem
	var unavailable []string
	for _, step := range p.Steps {
		unavailable = append(unavailable, step.Impact...)
		switch stall := humanize.Span(Seconds(step.StallSeconds)); {
		case step.StallSeconds > 0 && step.Kind == plan.Roll:
			risks = append(risks, caution("Partitions can be unavailable for about %s at each stop.", stall))
		case step.StallSeconds > 0:
			risks = append(risks, caution("Leader elections and metadata changes stop for about %s.", stall))
		case step.Kind == plan.Roll && p.RoleOf(step.Batch[0]) == cluster.Broker:
			usual = append(usual, statement("Clients reconnect at each broker restart%s.", s.longestWaitSoFar()))
		case slices.Contains([]plan.StepKind{plan.Roll, plan.Copy, plan.DrillStep, plan.Follow}, step.Kind):
			usual = append(usual, statement("Metadata changes pause while the controller changes."))
		}
		if step.LimitsConnections {
			usual = append(usual, statement("Where acks=1 may be used, they are disconnected just before the stop, and wait several seconds longer."))
		}
		if step.RisksAcksOne {
			risks = append(risks, caution("Producers with acks=1 can lose records."))
		}
	}
	if slices.Sort(unavailable); len(unavailable) > 0 {
		risks = append(risks, caution("Unavailable while their broker restarts: %s.", humanize.List(slices.Compact(unavailable), namedAtOnce)))
	}
	if out = lists.Distinct(slices.Concat(usual, risks)); len(out) == 0 {
		return []SummaryItem{statement("No effect is expected.")}
	}
	return out
}

func (s Status) longestWaitSoFar() string {
	const idle = 500 // milliseconds; a shorter wait shows that the canary has not met a restart
	if s.Canary == nil || s.Canary.LongestStallMS < idle {
		return ""
	}
	return fmt.Sprintf("; the longest produce wait so far was %.1f s", s.Canary.LongestStallMS/1000)
}
