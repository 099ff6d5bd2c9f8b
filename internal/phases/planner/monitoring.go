package planner

import (
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/kafka/monitoring"
)

// monitoringWarnings tells the approver of load how to keep the alerts working. The digest does not
// cover warnings, so the result of the check never cancels an approval.
func (b *Builder) monitoringWarnings() []string {
	fact := b.In.Snapshot.Monitoring
	if fact.Begun().IsZero() {
		return nil
	}
	seen, known := fact.Get()
	if !known {
		return append(monitoring.Report{}.Advice(), "The controllers' metrics have not been checked yet. "+cmdline.For(b.In.Migration.Name, "migrator preflight").Code()+" checks them, and prints the scrape targets.")
	}
	report := monitoring.Assess(b.In.Migration.Inventory(), seen)
	problems := slices.Concat(groupProblems("Metrics could not be checked: ", report.Unchecked), groupProblems("Metrics are missing: ", report.Faults))
	if len(report.Faults) > 0 {
		problems = append(problems, monitoring.Remedy(b.In.Migration.Name))
	}
	return append(problems, report.Advice()...)
}

func groupProblems(prefix string, problems []monitoring.Problem) []string {
	groups := warningGroups{}
	for _, p := range problems {
		groups.add(prefix+p.Text, p.Node)
	}
	return groups.lines()
}
