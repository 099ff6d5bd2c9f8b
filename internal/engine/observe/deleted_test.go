package observe

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"migrator/internal/kafka/facts"
)

// withStaleCache is a cluster whose broker 1 reports the topic "gone", which ZooKeeper and broker 2 do not have.
func withStaleCache() sources {
	s := healthy()
	s.brokers.metadata = says(facts.Metadata{ClusterID: "abc",
		Brokers:    []facts.MetadataBroker{{ID: 1, Host: "b1", Port: 9092}, {ID: 2, Host: "b2", Port: 9092}},
		Partitions: []facts.Partition{{Topic: "gone", TopicID: "old"}, {Topic: "orders"}}})
	s.zk.names = says([]string{"orders"})
	s.brokers.absentAt = func(_ context.Context, host string, _ int, topics []string) ([]string, error) {
		if host == "b1" {
			return nil, nil
		}
		return topics, nil
	}
	return s
}

func TestRound_DropsADeletedTopicOnlyOnTwoSignals(t *testing.T) {
	witnesses := func(err error) func(*sources) {
		return func(s *sources) {
			s.brokers.absentAt = func(context.Context, string, int, []string) ([]string, error) { return nil, err }
		}
	}
	secondList := func(second func(context.Context) ([]string, error)) func(*sources) {
		return func(s *sources) {
			next := s.zk.names
			s.zk.names = func(ctx context.Context) ([]string, error) {
				defer func() { next = second }()
				return next(ctx)
			}
		}
	}
	both := []string{"gone", "orders"}
	for name, tt := range map[string]struct {
		edit func(*sources)
		want []string
	}{
		"one broker missed the deletion":  {func(*sources) {}, []string{"orders"}},
		"every broker serves it":          {witnesses(nil), both},
		"no broker can be asked":          {witnesses(errors.New("timeout")), both},
		"it has just been created":        {secondList(says(both)), both},
		"ZooKeeper cannot be asked again": {secondList(fails[[]string]("timeout")), both},
		"the controller is unknown":       {func(s *sources) { s.zk.holder = fails[facts.Holder]("timeout") }, both},
		"dual write may lag":              {func(s *sources) { s.zk.holder = says(facts.Holder{Present: true, ID: 3001, KRaftEpoch: new(int32(1))}) }, both},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := withStaleCache()
				tt.edit(&s)
				o := newObserver(threeAndThree(), Deps{}, s)
				defer closed(t, o)
				if md, _ := o.Round(t.Context(), Want{}).Metadata.Get(); !slices.Equal(topicNames(md), tt.want) {
					t.Errorf("got the topics %v, want %v", topicNames(md), tt.want)
				}
			})
		})
	}
}

func TestRound_RemembersADeletedTopicUntilZooKeeperListsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, names, lists := withStaleCache(), []string{"orders"}, 0
		s.zk.names = func(context.Context) ([]string, error) {
			lists++
			return names, nil
		}
		o := newObserver(threeAndThree(), Deps{}, s)
		defer closed(t, o)
		for _, names = range [][]string{{"orders"}, {"orders"}, {"gone", "orders"}} {
			if md, _ := o.Round(t.Context(), Want{}).Metadata.Get(); !slices.Equal(topicNames(md), names) {
				t.Errorf("got the topics %v, want %v", topicNames(md), names)
			}
		}
		if lists != 4 {
			t.Errorf("ZooKeeper was listed %d times, want once per round and one confirmation", lists)
		}
	})
}
