package readiness

import (
	"bytes"
	"encoding/csv"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight"
)

func fleet() Report {
	id := "-Q2xM3aRT0mZ8pL1vN4k7w"
	unknown := preflight.Finding{Code: "MIG101", Title: "ZooKeeper is down.", Verdict: "unknown", Blocks: true}
	failed := preflight.Finding{Code: "MIG200", Title: "A topic is odd.", Verdict: "fail", Blocks: true, Evidence: "<script>alert(1)</script>"}
	warning := preflight.Finding{Code: "MIG300", Title: "A throttle is left.", Verdict: "fail"}
	return Of([]Result{
		{Migration: config.Migration{Name: "prod", After: []string{"007", "dark"}}, Report: preflight.Report{Findings: []preflight.Finding{unknown, failed}}},
		{Migration: config.Migration{Name: "dark", After: []string{"007"}}, Report: preflight.Report{Findings: []preflight.Finding{unknown}}},
		{Migration: config.Migration{Name: "007"}, Report: preflight.Report{Passed: true, ClusterID: &id, Findings: []preflight.Finding{warning}}},
		{Migration: config.Migration{Name: "broken"}, Err: errors.New(`=HYPERLINK("x"),y`)},
	}, time.Time{})
}

func TestCSV_ListsClustersByWaveAndKeepsTextAsText(t *testing.T) {
	var out bytes.Buffer
	if err := Writer("r.CSV")(&out, fleet()); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(&out).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, row := range rows[1:] {
		got = append(got, strings.Join(slices.Concat(row[:4], row[7:10]), "|"))
	}
	want := []string{"'007|1|ready|'-Q2xM3aRT0mZ8pL1vN4k7w|0|1|", `broken|1|unknown||0|0|'=HYPERLINK("x"),y`,
		"dark|2|unknown||1|0|MIG101 Not ruled out: ZooKeeper is down. ",
		"prod|3|blocked||2|0|MIG101 Not ruled out: ZooKeeper is down. \nMIG200 A topic is odd. <script>alert(1)</script>"}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestHTML_EscapesWhatNodesSay(t *testing.T) {
	var out bytes.Buffer
	report := fleet()
	if err := Writer("r.html")(&out, report); err != nil {
		t.Fatal(err)
	}
	if page := out.String(); report.Passed || strings.Contains(page, "<script>") || !strings.Contains(page, "&lt;script&gt;") || !strings.Contains(page, "plan: 1 of 4.") {
		t.Error(page)
	}
}

func TestSummary_OfAFailedGateStatesTheFault(t *testing.T) {
	gate, _ := gates.Describe(gates.Ensemble)
	c := clusterOf(Result{Report: preflight.Report{Findings: []preflight.Finding{failedGate(gate.Name)}}})
	if got := c.Summary(); gate.Fault == "" || got != gate.Fault {
		t.Error(got)
	}
}
