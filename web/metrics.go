package web

import (
	"cmp"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/phases/gates"
)

// Metric is a current value.
type Metric struct{ Title, Value, Note, Tone string }

// RevertCard shows whether a revert can start now.
type RevertCard struct{ Value, Note, Tone string }

func metrics(s status.Status, c series.Curves) []Metric {
	var out []Metric
	for _, m := range []struct {
		name        series.Name
		title, note string
		expected    bool // otherwise the card appears only with a value
		format      func(float64) string
	}{
		{series.Write, "Longest produce wait", "in the last poll", canaryExpected(s), formatMillis},
		{series.OutOfSync, "Under-replicated", "", true, formatInteger},
		{series.Offline, "Offline partitions", "", true, formatInteger},
	} {
		card := Metric{Title: m.title, Value: "Unknown", Tone: "running"}
		value, known := c.Latest[m.name]
		if !known && !m.expected {
			continue
		}
		known = known && !outdatedMetric(s, m.name, value)
		if m.name == series.Offline && known && offlineAsPlanned(s, value) {
			card.Note = "The plan announced " + humanize.Count(len(s.Step.Impact), "unavailable partition", "unavailable partitions") + " for this step."
		}
		limit := c.Of(m.name).Limit
		switch {
		case !known:
			card.Tone = ""
		case value == 0:
			card.Tone = "pass"
		case m.name == series.Write && s.PlannedStall:
			card.Note = "The plan announced this downtime."
		case limit != nil && value > *limit, limit == nil && s.Critical():
			card.Tone = "fail"
		}
		if known {
			card.Value, card.Note = m.format(value), cmp.Or(card.Note, m.note)
		}
		stallEnded := s.ClientStall != nil && *s.ClientStall < 1 && value >= 1000
		if m.name == series.Write && card.Tone == "fail" && stallEnded {
			card.Value += ", ended"
		}
		out = append(out, card)
	}
	if s.Applications != nil {
		out = append(out, applicationsCard(*s.Applications))
	}
	return out
}

func canaryExpected(s status.Status) bool {
	return s.Canary != nil && (gateIs(s, gates.CanaryHealthy, "unknown") || gateIs(s, gates.CanaryHealthy, "fail"))
}

func applicationsCard(a status.Applications) Metric {
	card := Metric{Title: "Working applications"}
	card.Value, card.Note = a.Describe()
	switch {
	case len(a.Unresolved()) > 0:
		card.Tone = "fail"
	case a.Working():
		card.Tone = "pass"
	}
	return card
}

// gateIs ignores a verdict that is normal for the current step.
func gateIs(s status.Status, name, verdict string) bool {
	g := gateOf(s, name)
	return g.Verdict == verdict && !g.Pending && !g.Later
}

// downButInSync is a failed broker that Kafka has not fenced yet.
func downButInSync(n status.Node) bool {
	return !n.Idle && n.Running != nil && !*n.Running && n.Replicas != nil && n.Replicas.InSync > 0
}

func revertCard(s status.Status) RevertCard {
	r := s.Revert
	card := RevertCard{Value: r.Label(), Note: humanize.Sentence(r.Note)}
	if r.Discouraged() {
		card.Tone = "unknown"
	}
	return card
}

// outdatedMetric reports whether a value may hide a fault. The metadata is outdated until dead brokers are fenced.
func outdatedMetric(s status.Status, name series.Name, value float64) bool {
	switch name {
	case series.Offline:
		return value == 0 && !slices.ContainsFunc(brokersOf(s), responds)
	case series.OutOfSync:
		return value == 0 && (!slices.ContainsFunc(brokersOf(s), responds) || slices.ContainsFunc(s.Nodes, downButInSync))
	case series.Write:
		return !s.Critical() && gateIs(s, gates.CanaryHealthy, "unknown")
	default:
		return false
	}
}

func offlineAsPlanned(s status.Status, offline float64) bool {
	announced := offline > 0 && s.Step != nil && int(offline) <= len(s.Step.Impact)
	return announced && !s.Has(status.PartitionsOffline)
}

func responds(n status.Node) bool { return n.Mode != nil }
