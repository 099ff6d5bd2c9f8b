package web

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
)

// AddDiagnosis shows the verdict of the last poll until diagnose returns a report.
func (p *NodesPage) AddDiagnosis(s status.Status, diagnose func(name string) *quorum.Report, now time.Time) {
	if slices.ContainsFunc(s.Nodes, needsDiagnosis) || s.Phase == nil {
		polled := cmp.Or(s.Quorum, &quorum.Summary{Verdict: quorum.Unknown, Headline: "The first check is running."})
		report := cmp.Or(diagnose(s.Name), &quorum.Report{Name: s.Name, Health: quorum.Health{Summary: *polled}})
		p.Diagnosis = new(newDiagnosis(*report, now))
	}
}

func needsDiagnosis(n status.Node) bool {
	return n.Role == cluster.Controller && (!n.Idle || n.Mode != nil)
}
