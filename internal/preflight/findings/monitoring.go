package findings

import "migrator/internal/kafka/monitoring"

var unmonitoredControllers = row{Row{Code: "MIG480", Severity: Warn, UntilFinalized: true, Title: "The brokers are monitored, but a controller does not serve its metrics.",
	Why: "After the metadata migration, only the controllers report offline partitions and the active controller, so those alerts would stop working.", Reference: "Kafka documentation, KRaft monitoring"}, checkUnmonitoredControllers}

// monitoring is empty until the controllers are running.
func (l *look) monitoring() monitoring.Report {
	seen, read := l.s.Snapshot.Monitoring.Get()
	if !read {
		return monitoring.Report{}
	}
	return monitoring.Assess(l.s.Migration.Inventory(), seen)
}

func checkUnmonitoredControllers(l *look) {
	report := l.monitoring()
	for _, p := range report.Faults {
		l.found(p.Node, p.Text, l.remedy("MIG480"))
	}
	for _, p := range report.Unchecked {
		l.unsure("the metrics of "+p.Node+": "+p.Text, "Verify in your monitoring system that every controller reports OfflinePartitionsCount.")
	}
}

var movingMetrics = row{Row{Code: "MIG481", Severity: Info, UntilFinalized: true, Title: "Your monitoring must include the controllers.",
	Why: "An alert that reads only the brokers cannot fire for an offline partition after the metadata migration.", Reference: "Kafka documentation, KRaft monitoring"}, checkMovingMetrics}

func checkMovingMetrics(l *look) {
	if report := l.monitoring(); report.Monitored {
		for _, text := range report.Advice() {
			l.found("monitoring", text, Remedy("MIG481"))
		}
	}
}
