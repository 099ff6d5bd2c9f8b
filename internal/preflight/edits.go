package preflight

import (
	"fmt"
	"slices"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight/findings"
)

// NewFindings returns the blocking findings that edited properties files add. It reads nothing, so it
// covers the checks that need only the files and the snapshot.
func NewFindings(m config.Migration, recorded, edited facts.Snapshot) (risks []gates.EditRisk) {
	before := evaluateInitial(findings.Survey{Migration: m, Snapshot: recorded})
	for _, f := range evaluateInitial(findings.Survey{Migration: m, Snapshot: edited}) {
		old := before[slices.IndexFunc(before, func(other findings.Finding) bool { return other.Code == f.Code })]
		if f.Severity != findings.Block || len(f.Items) <= len(old.Items) {
			continue
		}
		isNew := func(item findings.Item) bool {
			return !slices.ContainsFunc(old.Items, func(other findings.Item) bool { return other.Seen == item.Seen })
		}
		item := f.Items[max(slices.IndexFunc(f.Items, isNew), 0)]
		risks = append(risks, gates.EditRisk{Subject: f.Code, Text: fmt.Sprintf("%s: %s %s: %s", f.Code, f.Title, item.Where, item.Seen), Fix: item.Fix})
	}
	return risks
}
