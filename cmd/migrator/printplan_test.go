package main

import (
	"strings"
	"testing"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// A person who is asked for a word must have met the warning before the digest.
func TestAPrintedPlanWarnsBeforeItAsks(t *testing.T) {
	p := plan.Plan{Digest: "9c1b", Steps: []plan.Step{{ID: "roll", Sentence: "restart broker 2", Warnings: []string{`Lost with it: "num.io.threads=9".`}}}}
	var b strings.Builder
	if err := printPlan(&b, "payments", summarized(p), true); err != nil {
		t.Fatal(err)
	}
	warned, asked := strings.Index(b.String(), `WARNING: Lost with it: "num.io.threads=9".`), strings.Index(b.String(), "digest: 9c1b")
	if warned < 0 || asked < warned {
		t.Errorf("the warning stands at %d, the digest at %d:\n%s", warned, asked, b.String())
	}
}

// Thirty files that change alike drowned the line that differs, and nothing told whose they were.
func TestAPrintedPlanNamesNodesAndGivesAReasonOnce(t *testing.T) {
	diff := func(id int32, host, voters string) plan.Diff {
		return plan.Diff{Node: id, Host: host, Path: "/p", Unified: "+node.id=" + host + "\n      ^ its id\n+voters=" + voters + "\n      ^ who votes\n"}
	}
	p := plan.Plan{Steps: []plan.Step{{ID: "provision", Diffs: []plan.Diff{diff(1, "z1", "a"), diff(2, "z2", "b")}}}}
	var b strings.Builder
	if err := printPlan(&b, "payments", summarized(p), true); err != nil {
		t.Fatal(err)
	}
	text := b.String()
	for want, times := range map[string]int{"node 1 on z1\n": 1, "node 2 on z2\n": 1, "+node.id=z2": 1, "+voters=b": 1, "^ its id": 1, "^ who votes": 1} {
		if got := strings.Count(text, want); got != times {
			t.Errorf("%q stands there %d times, want %d:\n%s", want, got, times, text)
		}
	}
}

func TestADrillSaysWhatItCost(t *testing.T) {
	ms := func(v int64) *int64 { return &v }
	for want, d := range map[string]facts.Drill{
		"crash drill on controller 3001: new leader after 3.2s, metadata writes resumed after 3.9s, dual write resumed after 8.2s": {Kind: "crash", Node: 3001, LeaderMS: ms(3200), UnavailableMS: ms(3900), DualWriteMS: ms(8200), Passed: true},
		"baseline failover in ZooKeeper mode: metadata writes resumed after 1s":                                                    {Kind: "clean", Node: 2, UnavailableMS: ms(1000), Baseline: true, Passed: true},
		"clean drill on controller 3002: failed: nobody led within 15s":                                                            {Kind: "clean", Node: 3002, Why: "nobody led within 15s"},
	} {
		if got := drillText(d); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
