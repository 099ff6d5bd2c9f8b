package web

import "migrator/internal/preflight/readiness"

// ReadinessPage shows what must be fixed in the fleet, and how long its migration takes.
type ReadinessPage struct {
	Frame
	Report readiness.Report
}

// NewReadinessPage shows a report.
func NewReadinessPage(r readiness.Report) ReadinessPage {
	return ReadinessPage{Frame{Title: "migrator: Readiness", Again: "/readiness", RefreshSeconds: 15}, r}
}
