package report

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/history/evidence"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
)

func TestEnding_CreditsOnlyTheRetryThatHelped(t *testing.T) {
	began := time.Date(2027, 1, 2, 3, 0, 0, 0, time.UTC)
	retried, ended := began.Add(time.Minute), began.Add(5*time.Minute)
	for by, want := range map[string]string{"migrator": "Resolved at 03:05", "bob": "bob cleared the block"} {
		p := evidence.Pack{Blocked: []evidence.Blocked{{At: began, Until: &retried, By: "ann"}, {At: retried, Until: &ended, By: by, Repeated: true}}}
		if got := ending(p, evidence.Incident{Began: began, Ended: &ended, Conditions: make([]record.Condition, 1)}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestChecks_SayWhatARevertHasVoided(t *testing.T) {
	at := time.Date(2027, 1, 2, 3, 0, 0, 0, time.UTC)
	p := evidence.Pack{Drill: evidence.Drill{Kinds: []string{"clean"}, Runs: []facts.Drill{{Kind: "clean", Passed: true, At: at}}}}
	if c := drillCheck(p); c.Tone != good {
		t.Errorf("before the revert: %+v", c)
	}
	p.Voided = []evidence.Voided{{At: at.Add(time.Hour), Soak: true, Drills: true}}
	for _, c := range []check{drillCheck(p), soakCheck(p)} {
		if c.Tone != neutral || !strings.HasPrefix(c.Detail, "voided") {
			t.Errorf("after the revert: %+v", c)
		}
	}
}

func TestProgress_ARestorationDoesNotHideItsRevert(t *testing.T) {
	at := time.Date(2027, 1, 2, 3, 0, 0, 0, time.UTC)
	plans := []evidence.Plan{{Name: "back-to-initial", Revert: true, Ended: new(at.Add(time.Hour))}, {Name: "node-restore", Ended: &at}}
	if got := progressOf(evidence.Pack{Plans: plans}); got.Label != "Reverted" {
		t.Errorf("%+v", got)
	}
}
