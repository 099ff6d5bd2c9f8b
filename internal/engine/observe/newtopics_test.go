package observe

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/kafka/facts"
)

func TestMinISROfANewTopicIsKnownInTheSameRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var asked []string
		s := healthy()
		s.brokers.minISR = fromFiles(func(_ context.Context, topics []string) (map[string]int, error) {
			if len(topics) == 0 { // the full read
				return map[string]int{"orders": 2}, nil
			}
			asked = append(asked, topics...)
			return map[string]int{"new": 3}, nil
		})
		o := newObserver(threeAndThree(), Deps{}, s)
		before, _ := o.Round(t.Context(), Want{MinISR: true}).MinISR.Get()
		o.sources.brokers.metadata = says(facts.Metadata{Partitions: []facts.Partition{{Topic: "orders"}, {Topic: "new"}}})
		for range 2 {
			if got, _ := o.Round(t.Context(), Want{MinISR: true}).MinISR.Get(); got["new"] != 3 || got["orders"] != 2 {
				t.Errorf("min.insync.replicas: %v", got)
			}
		}
		if !slices.Equal(asked, []string{"new"}) || len(before) != 1 {
			t.Errorf("asked for %v; the earlier snapshot has %v", asked, before)
		}
		closed(t, o)
	})
}

func TestATopicThatBrokersDoNotKnowIsAskedForLessOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asked := 0
		s := healthy()
		s.brokers.metadata = says(facts.Metadata{Partitions: []facts.Partition{{Topic: "gone"}}})
		s.brokers.minISR = fromFiles(func(context.Context, []string) (map[string]int, error) {
			asked++
			return map[string]int{}, nil
		})
		o := newObserver(threeAndThree(), Deps{}, s)
		for range 100 {
			o.Round(t.Context(), Want{MinISR: true})
			wait(t, 200*time.Millisecond)
		}
		if asked < 20 || asked > 40 {
			t.Errorf("asked %d times in 100 rounds", asked)
		}
		closed(t, o)
	})
}
