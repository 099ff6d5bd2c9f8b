package phases

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func TestATolerantSoakResetsOnlyForWhatSpeaksAgainstDualWrite(t *testing.T) {
	limits := plan.Limits{TolerantSoak: true, StepTimeout: 5 * time.Minute}
	for name, tt := range map[string]struct {
		gate        string
		lagging     bool
		failing     time.Duration
		electedAgo  time.Duration // 0: never
		lost        uint64
		wantedReset bool
	}{
		"a difference":                    {gate: gates.Parity, wantedReset: true},
		"an offline partition":            {gate: gates.NoOffline, failing: time.Hour},
		"a canary stall":                  {gate: gates.CanaryHealthy},
		"a lost record":                   {gate: gates.CanaryHealthy, lost: 1, wantedReset: true},
		"a stall":                         {gate: gates.DualWrite, wantedReset: true},
		"a stall after an election":       {gate: gates.DualWrite, failing: time.Minute, electedAgo: time.Minute},
		"no resumption after an election": {gate: gates.DualWrite, failing: 6 * time.Minute, electedAgo: 6 * time.Minute, wantedReset: true},
		"a stall long after an election":  {gate: gates.DualWrite, electedAgo: 6 * time.Minute, wantedReset: true},
		"lag":                             {gate: gates.DualWrite, lagging: true, failing: time.Minute},
		"lag that lasts":                  {gate: gates.DualWrite, lagging: true, failing: 6 * time.Minute, wantedReset: true},
	} {
		t.Run(name, func(t *testing.T) {
			var c Clock
			if tt.electedAgo > 0 {
				c.Soak = record.Soak{Elections: []time.Time{moment.Add(-tt.electedAgo)}}
			}
			j := gates.Judgement{Verdicts: []gates.Judged{{Verdict: gates.Verdict{Gate: tt.gate, Result: gates.Fail, Lagging: tt.lagging}, Sets: []string{SoakSet}, Since: moment.Add(-tt.failing)}}}
			snap := facts.Snapshot{CanaryStats: facts.Known(facts.Canary{Client: facts.Client{Lost: tt.lost}}, "test", moment)}
			if v := c.judgeSoak(j, snap, limits, moment); (v.reset != "") != tt.wantedReset || (v.hold != "") == tt.wantedReset {
				t.Errorf("%+v", v)
			}
		})
	}
}
