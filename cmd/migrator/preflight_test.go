package main

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
)

func TestNothingUnknownOrFailingPassesPreflight(t *testing.T) {
	verdict := func(r gates.Result) gates.Judgement {
		return gates.Judgement{Verdicts: []gates.Judged{{Verdict: gates.Verdict{Gate: gates.NoReassign, Kind: gates.Availability, Result: r, Evidence: "seen", ToDo: "wait"}}}}
	}
	for name, row := range map[string]struct {
		seen dryrun.Seen
		code string // of the finding that blocks
	}{
		"a gate that fails":                  {dryrun.Seen{Judgement: verdict(gates.Fail)}, "MIG145"},
		"a gate without an answer":           {dryrun.Seen{Judgement: verdict(gates.Unknown)}, "MIG145"},
		"a phase that cannot be told":        {dryrun.Seen{Judgement: verdict(gates.Pass), Located: phases.Located{Why: "broker 1: timeout"}}, "MIG001"},
		"a state that nobody may touch":      {dryrun.Seen{Located: phases.Located{Emergency: "finalized too early"}}, "MIG001"},
		"a cluster that can only go back":    {dryrun.Seen{Located: phases.Located{OK: true, Phase: cluster.Load, Refused: "only safe action is a revert"}}, "MIG001"},
		"a plan that cannot be made of this": {dryrun.Seen{Located: phases.Located{OK: true, Phase: cluster.Initial}, ClusterID: "A43R"}, "MIG002"},
	} {
		t.Run(name, func(t *testing.T) {
			doc := preflight.Of(row.seen, config.Migration{Name: "payments"})
			if doc.Passed {
				t.Error("preflight passes")
			}
			for _, f := range doc.Findings {
				if f.Code == row.code && (!f.Blocks || f.ToDo == "" || f.Evidence == "") {
					t.Errorf("finding %+v", f)
				}
			}
			var out strings.Builder
			if err := printFindings(&out, doc, false); err != nil || !strings.Contains(out.String(), row.code+" ") {
				t.Errorf("%v: no %s in\n%s", err, row.code, &out)
			}
		})
	}
}

func TestAFindingTakesThePlaceOfTheGateThatWatchesTheSameFault(t *testing.T) {
	s := dryrun.Seen{Judgement: gates.Judgement{Verdicts: []gates.Judged{{Verdict: gates.Verdict{Gate: gates.NoMigration, Kind: gates.Safety, Result: gates.Fail, Evidence: "seen"}}}}}
	doc := preflight.Of(s, config.Migration{Name: "payments"})
	row := findings.Row{Code: "MIG202", Severity: findings.Block, Kind: gates.Safety, Gate: gates.NoMigration, Title: "left over"}
	doc.Add([]findings.Finding{{Row: row, Verdict: findings.Found, Items: []findings.Item{{Where: "/migration", Seen: "offset 4711", Fix: "delete it"}}}})
	var out strings.Builder
	if err := printFindings(&out, doc, false); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); strings.Contains(got, "MIG113") || !strings.Contains(got, "MIG202 BLOCK ") || !strings.Contains(got, "/migration: offset 4711") || !strings.Contains(got, "what to do: delete it") {
		t.Errorf("one fault must be named once, by the finding:\n%s", got)
	}
}
