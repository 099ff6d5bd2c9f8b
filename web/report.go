package web

import (
	"html/template"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/history/report"
)

// ReportPage shows the report of the evidence pack.
type ReportPage struct {
	Still
	Report template.HTML
}

// NewReportPage renders a pack.
func NewReportPage(s status.Status, p evidence.Pack, notice *Notice, now time.Time) (ReportPage, error) {
	html, err := report.Fragment(p)
	page := ReportPage{newSubpage(s, "/report", notice, now), html}
	page.Stylesheet = ReportStylesheet
	return page, err
}

// ReportStylesheet is the path of report.Style. The content security policy forbids inline styles.
const ReportStylesheet = "/static/report.css"
