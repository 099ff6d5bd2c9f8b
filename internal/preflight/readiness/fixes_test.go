package readiness

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
)

func failedGate(name string) preflight.Finding {
	gate, _ := gates.Describe(name)
	return preflight.Finding{Code: gate.Code, Gate: &gate.Name, Title: gate.Title, Verdict: "fail", Blocks: true}
}

func TestFixes_FoldConsequencesAndKeepIndependentFindings(t *testing.T) {
	leftover := preflight.Finding{Code: "MIG202", Verdict: "fail", Blocks: true, Evidence: "=1+1"}
	down := preflight.Report{Problems: []status.Problem{{ID: status.NodeDown, Nodes: []int32{3}, Gates: []string{gates.Inventory}}},
		Findings: []preflight.Finding{failedGate(gates.BrokersZK), leftover, {Code: "MIG274", Verdict: "unknown", Blocks: true}}}
	for _, row := range findings.All() {
		if row.Code == "MIG217" || row.Code == "MIG221" {
			down.Add([]findings.Finding{{Row: row, Verdict: findings.Found, Items: []findings.Item{{Where: "broker 3"}}}})
		}
	}
	report := Of([]Result{{Migration: config.Migration{Name: "a"}, Report: down},
		{Migration: config.Migration{Name: "b"}, Report: preflight.Report{Findings: []preflight.Finding{leftover}}}}, time.Time{})
	if fixes := report.Fixes; len(fixes) != 2 || fixes[0].ID != "MIG202" || !slices.Equal(fixes[0].Clusters(), []string{"a", "b"}) {
		t.Errorf("%+v", fixes)
	}
	var out bytes.Buffer
	if err := WriteFindingsCSV(&out, report); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(&out).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, row := range rows[1:] {
		got = append(got, strings.Join([]string{row[0], row[3], row[6], row[8]}, "|"))
	}
	if want := []string{"a|node-down||" + down.Findings[0].Code + " MIG274 MIG217 MIG221", "a|MIG202|'=1+1|", "b|MIG202|'=1+1|"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestObserved_IsReadyOnlyWithARecentOffer(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		status status.Status
		want   string
	}{
		{status.Status{RunStatus: status.NeedsApproval, ObservedAt: &now}, Ready},
		{status.Status{RunStatus: status.NeedsApproval, ObservedAt: new(now.Add(-time.Hour))}, Unknown},
		{status.Status{RunStatus: status.Waiting, ObservedAt: &now}, Unknown},
		{status.Status{RunStatus: status.Blocked, ObservedAt: &now, Blocked: &status.Reason{}, Plan: &status.Plan{Running: true}}, Blocked},
	} {
		if got := clusterOf(Observed(config.Migration{}, c.status, facts.Snapshot{}, now)).Verdict; got != c.want {
			t.Errorf("%s at %s: %s, want %s", c.status.RunStatus, c.status.ObservedAt, got, c.want)
		}
	}
}

func TestObserved_APauseDoesNotHideABlockingFinding(t *testing.T) {
	now := time.Now()
	survey := facts.Preflight{Blocks: []facts.Blocking{{Code: "MIG202"}}, Found: []facts.Finding{{Code: "MIG202", Places: []facts.Place{{Where: "/migration"}}}}}
	paused := status.Status{RunStatus: status.Paused, Pause: &status.Pause{}, ObservedAt: &now}
	if got := clusterOf(Observed(config.Migration{}, paused, facts.Snapshot{Preflight: facts.Known(survey, "survey", now)}, now)).Verdict; got != Blocked {
		t.Error(got)
	}
}
