package phases

import (
	"testing"
	"time"

	"migrator/internal/phases/gates"
)

func TestWaitingFor_AGateThatWasJustAskedIsNoFailure(t *testing.T) {
	now := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, tt := range []struct {
		result gates.Result
		age    time.Duration
		want   string
	}{
		{gates.Unknown, time.Second, "polling the cluster for the gates settings-known"},
		{gates.Unknown, firstPolls, "settings-known unknown: no response"},
		{gates.Fail, time.Second, "settings-known fail: no response"},
	} {
		var in Situation
		in.Snapshot.Begun = now
		in.Judgement.Verdicts = []gates.Judged{{Verdict: gates.Verdict{Gate: gates.SettingsKnown, Result: tt.result, Evidence: "no response"}, Sets: []string{"step"}, Since: now.Add(-tt.age)}}
		if got := waitingFor(in, "step"); got != tt.want {
			t.Errorf("%s for %s: got %q, want %q", tt.result, tt.age, got, tt.want)
		}
	}
}
