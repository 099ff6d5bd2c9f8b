package observe

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"migrator/internal/kafka/facts"
)

func TestCatchUp_CountsOnlyReplicasThatFellBehindOnLiveBrokers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var copied atomic.Int64
		s := healthy()
		// Broker 2 is behind, 3 is being added, and 4 is down.
		s.brokers.metadata = says(facts.Metadata{Brokers: []facts.MetadataBroker{{ID: 1, Port: 1}, {ID: 2, Port: 2}, {ID: 3, Port: 3}},
			Partitions: []facts.Partition{{Topic: "orders", HasLeader: true, Leader: 1, Replicas: []int32{1, 2, 3, 4}, ISR: []int32{1}}}})
		s.brokers.reassigning = says([]facts.Reassignment{{Topic: "orders", Adding: []int32{3}}})
		s.brokers.logSizes = func(_ context.Context, _ string, port int, _ map[string][]int32) (map[string]map[int32]int64, error) {
			return map[string]map[int32]int64{"orders": {0: map[int]int64{1: 1000, 2: copied.Load()}[port]}}, nil
		}
		o := newObserver(threeAndThree(), Deps{}, s)
		measure := func() facts.CatchUp {
			o.Round(t.Context(), Want{CatchUp: true})
			synctest.Wait()
			got, _ := o.Round(t.Context(), Want{CatchUp: true}).CatchUp.Get()
			return got
		}
		if got := measure(); got.Of(nil) != (facts.Backlog{Replicas: 1, BytesLeft: 1000}) || got.Of([]int32{1, 2, 3}) != got.Of(nil) || got.BytesPerSecond != nil {
			t.Errorf("first: %+v", got)
		}
		copied.Store(400)
		wait(t, catchUpEvery)
		if got := measure(); got.BytesLeft != 600 || got.BytesPerSecond == nil || *got.BytesPerSecond != 80 {
			t.Errorf("second: %+v", got)
		}
		closed(t, o)
	})
}
