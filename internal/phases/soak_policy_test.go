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

func TestSoak_ToleratesLagForTheStepTimeoutOfALargeCluster(t *testing.T) {
	for timeout, reset := range map[time.Duration]bool{0: true, time.Hour: false} {
		k := beginSoak(t)
		k.timeout, k.b.s.Run.Plan.Limits = timeout, plan.Limits{TolerantSoak: true, StepTimeout: 10 * time.Minute}
		k.seen(poll, good())
		k.seen(poll, good())
		lagging := gates.Judged{Verdict: gates.Verdict{Gate: gates.DualWrite, Result: gates.Fail, Lagging: true}, Sets: []string{SoakSet}}
		lagging.Since = k.now.Add(-20 * time.Minute)
		k.seen(poll, gates.Judgement{Verdicts: []gates.Judged{lagging}})
		if (k.clock.Elapsed == 0) != reset {
			t.Errorf("timeout %s: the soak is at %s", timeout, k.clock.Elapsed)
		}
	}
}
