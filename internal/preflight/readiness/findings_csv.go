package readiness

import (
	"cmp"
	"io"
	"strconv"
	"strings"

	"migrator/internal/preflight"
)

// WriteFindingsCSV writes one row for each cause and each warning of each cluster.
func WriteFindingsCSV(w io.Writer, r Report) error {
	rows := [][]string{{"cluster", "wave", "verdict", "id", "severity", "finding", "evidence", "action", "recheck", "waived"}}
	for _, c := range r.Clusters {
		add := func(cause preflight.Cause, severity, waived string) {
			rows = append(rows, []string{text(c.Name), strconv.Itoa(c.Wave), c.Verdict, text(cause.ID), severity,
				text(cause.Headline), text(cause.Evidence), text(cause.Action), strings.Join(cause.Recheck, " "), text(waived)})
		}
		for _, cause := range c.toFix() {
			add(cause, map[bool]string{true: "block", false: "warn"}[c.held()], "")
		}
		for _, f := range c.Warnings {
			add(f.Cause(), f.Severity, *cmp.Or(f.Waived, new("")))
		}
	}
	return writeRows(w, rows)
}
