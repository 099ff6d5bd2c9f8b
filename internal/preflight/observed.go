package preflight

import (
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight/findings"
)

// Observed is the report from what a service has already read, so it puts no load on the
// cluster. The service looks for findings only until the first plan is approved.
func Observed(m config.Migration, s status.Status, snap facts.Snapshot) Report {
	seen := SeenByService(s, snap)
	doc := Report{Name: s.Name, ClusterID: s.ClusterID, Phase: s.Phase, Plan: seen.Offered, Passed: true, Findings: []Finding{}}
	if s.RunStatus == status.Finished {
		return doc
	}
	doc.Remaining = seen.Remaining(m)
	survey, surveyed := snap.Preflight.Get()
	// With a survey, its findings replace the two gates that summarize them.
	replaced := func(gate string) bool { return surveyed && (gate == gates.Preflight || gate == gates.PreflightUse) }
	var overridden []string
	for _, g := range s.Gates {
		if g.Name == gates.PreflightUse && g.Accepted {
			overridden = g.Subjects
		}
		if !g.Later && !g.Pending && !replaced(g.Name) && !slices.Contains(survey.Says, g.Name) {
			doc.addFinding(observedGate(g))
		}
	}
	for _, f := range surveyFindings(survey) {
		f.Blocks = f.Blocks && !slices.Contains(overridden, f.Code)
		doc.addFinding(f)
	}
	doc.Problems = slices.DeleteFunc(s.OpenProblems(), func(p status.Problem) bool {
		return p.Recovering || p.Transient || slices.ContainsFunc(p.Gates, replaced)
	})
	// Gates that are still being checked are not listed, so only the service's own decision proves readiness.
	doc.Passed = doc.Passed && s.Story.Problem == "" && (s.RunStatus == status.NeedsApproval || s.Hold != nil)
	return doc
}

// SeenByService returns the result that a dry run would have with access to the journal.
func SeenByService(s status.Status, snap facts.Snapshot) dryrun.Seen {
	seen := dryrun.Seen{Snapshot: snap, Offered: cluster.Initial}
	if s.Phase == nil {
		return seen
	}
	seen.Located, seen.Offered = phases.Located{OK: true, Phase: *s.Phase}, *s.Phase
	if next, ok := catalog.Next(*s.Phase); ok && s.PhaseComplete {
		seen.Offered = next
	}
	if s.Plan != nil {
		seen.Offered = s.Plan.Phase
	}
	return seen
}

func observedGate(g status.Gate) Finding {
	info, _ := gates.Describe(g.Name)
	f := newSafetyFinding(info.Code, info.Title)
	f.Gate, f.Kind, f.Source = &info.Name, kindOf(gates.Kind(g.Kind)), g.Source
	f.Verdict, f.Evidence, f.ToDo, f.Blocks = g.Verdict, g.Evidence, g.ToDo, g.Verdict != "pass"
	return f
}

func surveyFindings(survey facts.Preflight) []Finding {
	var out []Finding
	for _, row := range findings.All() {
		if i := slices.IndexFunc(survey.Found, func(f facts.Finding) bool { return f.Code == row.Code }); i >= 0 {
			out = append(out, fromFinding(restoreFinding(row, survey.Found[i])))
		} else if slices.Contains(survey.RuledOut, row.Code) {
			out = append(out, fromFinding(findings.Finding{Row: row, Verdict: findings.Clear}))
		}
	}
	return out
}

func restoreFinding(row findings.Row, kept facts.Finding) findings.Finding {
	f := findings.Finding{Row: row, Verdict: findings.Found, Waived: kept.Waived}
	for _, p := range kept.Places {
		f.Items = append(f.Items, findings.Item{Where: p.Where, Seen: p.Seen, Fix: p.Fix})
	}
	if kept.More > 0 {
		f.Items = append(f.Items, findings.Item{Where: humanize.Count(kept.More, "more location", "more locations"), Seen: "not listed", Fix: "Run preflight with --json to list all locations."})
	}
	if kept.Unknown || len(f.Items) == 0 {
		f.Verdict = findings.Unknown
	}
	return f
}
