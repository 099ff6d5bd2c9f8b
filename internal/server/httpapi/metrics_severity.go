package httpapi

import (
	"github.com/prometheus/client_golang/prometheus"

	"migrator/internal/engine/status"
)

// severityGauges show the on-call operator whether a cluster needs attention.
type severityGauges struct{ severity, condition, approvalPending *prometheus.Desc }

func newSeverityGauges() severityGauges {
	return severityGauges{
		severity:        describe("severity", "1 for the current severity of the cluster, 0 for the other severities.", "severity"),
		condition:       describe("condition", "1 for each active condition. An inactive condition has no sample.", "condition", "severity"),
		approvalPending: describe("approval_pending", "1 while a plan or revert has its first approval and needs the second, otherwise 0."),
	}
}

func (g severityGauges) all() []*prometheus.Desc {
	return []*prometheus.Desc{g.severity, g.condition, g.approvalPending}
}

func (g severityGauges) collect(s status.Status, gauge func(d *prometheus.Desc, v float64, labels ...string)) {
	// Before the first poll, the absence of conditions does not mean that the cluster is healthy.
	if s.ObservedAt != nil || len(s.Conditions()) > 0 {
		for _, severity := range status.Severities() {
			gauge(g.severity, flag(severity == s.Severity), string(severity))
		}
	}
	for _, c := range s.Conditions() {
		gauge(g.condition, 1, string(c.ID), string(c.Severity))
	}
	gauge(g.approvalPending, flag(s.Approvals.Pending()))
}
