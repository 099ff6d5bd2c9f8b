package report

import (
	"testing"
	"time"

	"migrator/internal/history/evidence"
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
