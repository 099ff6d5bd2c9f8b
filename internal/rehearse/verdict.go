package rehearse

import (
	"fmt"
	"path/filepath"

	"migrator/internal/base/sanitize"
	"migrator/internal/history/evidence"
	"migrator/internal/history/report"
)

// recordVerdict adds the result to the evidence in dir. failure is empty if the rehearsal passed.
func recordVerdict(dir, failure string, promises []Promise) error {
	if err := evidence.Conclude(dir, evidence.Outcome{Passed: failure == "", Why: sanitize.Cause(failure), Checks: promises}, report.Render); err != nil {
		return fmt.Errorf("record the result in the evidence: %w", err)
	}
	return nil
}

// ReportLine names the report of the evidence in dir.
func ReportLine(dir string) string {
	return "Report: " + filepath.Join(dir, evidence.ReportFile) + "\n"
}
