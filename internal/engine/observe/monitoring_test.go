package observe

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
)

func TestMonitoring_RepeatsSoonOnlyAfterAProblem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var checks atomic.Int32
		probe := func(context.Context, config.Migration, facts.Snapshot) []facts.NodeMetrics {
			if checks.Add(1) == 1 {
				return []facts.NodeMetrics{{Node: 1, Unchecked: "unreachable"}}
			}
			return []facts.NodeMetrics{{Node: 1}}
		}
		o := newObserver(threeAndThree(), Deps{Monitoring: probe}, healthy())
		for range 10 {
			o.Round(t.Context(), Want{Logins: true})
			wait(t, monitoringSoon)
		}
		if got := checks.Load(); got != 2 {
			t.Errorf("%d checks, want 2", got)
		}
		o.Round(t.Context(), Want{})
		if o.Round(t.Context(), Want{Logins: true}).Monitoring.Known() {
			t.Error("a check from before a plan counts after it")
		}
		closed(t, o)
	})
}
