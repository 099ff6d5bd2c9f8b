package main

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
)

func printed(t *testing.T, verdicts []gates.Verdict, list []findings.Finding, all bool) string {
	t.Helper()
	var seen dryrun.Seen
	for _, v := range verdicts {
		seen.Judgement.Verdicts = append(seen.Judgement.Verdicts, gates.Judged{Verdict: v})
	}
	seen.Offered = "initial"
	doc := preflight.Of(seen, config.Migration{Name: "payments"})
	doc.Add(list)
	var out strings.Builder
	if err := printFindings(&out, doc, all); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestPreflight_ReportsARootCauseOnceAndNamesWhatItHides(t *testing.T) {
	gap := []findings.Gap{{Cause: "connection closed", How: "set kafka.sasl"}}
	got := printed(t, []gates.Verdict{
		{Gate: gates.NoOffline, Result: gates.Unknown, Evidence: "no metadata"},
		{Gate: gates.NoMigration, Result: gates.Fail, Evidence: "offset 244"},
	}, []findings.Finding{
		{Row: findings.Row{Code: "MIG210", Severity: findings.Block, Root: true, Title: "The brokers are unreachable."}, Verdict: findings.Unknown, Missing: gap},
		{Row: findings.Row{Code: "MIG274", Severity: findings.Block, Title: "A disk is offline."}, Verdict: findings.Unknown, Missing: gap},
	}, false)
	if first, _, _ := strings.Cut(got, "\n"); first != "payments: 2 blocking findings, 0 warnings. The phase is unknown, so no plan can start." {
		t.Errorf("the first line is %q", first)
	}
	for text, want := range map[string]int{
		"MIG210 BLOCK   The brokers are unreachable.": 1, "set kafka.sasl": 1, "offset 244": 1, "no metadata": 0,
		"Not checked because of MIG210: MIG001, MIG165, MIG274.": 1,
	} {
		if n := strings.Count(got, text); n != want {
			t.Errorf("%q occurs %d times, want %d:\n%s", text, n, want, got)
		}
	}
}

func TestPreflight_EachHeadlineAgreesWithItsResult(t *testing.T) {
	row := func(code string) findings.Row {
		return findings.Row{Code: code, Severity: findings.Block, Title: "A disk is offline."}
	}
	got := printed(t, []gates.Verdict{
		{Gate: gates.NoReassign, Result: gates.Fail}, {Gate: gates.NoOffline, Result: gates.Unknown}, {Gate: gates.NothingDeleting, Result: gates.Pass},
	}, []findings.Finding{{Row: row("MIG901"), Verdict: findings.Clear}, {Row: row("MIG902"), Verdict: findings.Unknown}}, true)
	for _, want := range []string{
		"MIG145 BLOCK   A partition reassignment makes the next restart unsafe.", "MIG165 UNKNOWN Cannot verify: Every partition has a leader.",
		"MIG117 PASS    No topic deletion is stuck.", "MIG901 PASS    Ruled out: A disk is offline.", "MIG902 UNKNOWN Cannot rule out: A disk is offline.",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in:\n%s", want, got)
		}
	}
}

func TestPreflight_DoesNotBlameACheckThatPassed(t *testing.T) {
	got := printed(t, nil, []findings.Finding{
		{Row: findings.Row{Code: "MIG348"}, Verdict: findings.Clear},
		{Row: findings.Row{Code: "MIG421"}, Verdict: findings.Skipped, Behind: "MIG348"},
	}, false)
	if !strings.Contains(got, "Not checked: MIG421. The related check MIG348 found nothing.") {
		t.Error(got)
	}
}
