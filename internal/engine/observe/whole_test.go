package observe

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// withTopics is a healthy cluster whose brokers tell of some topics while
// ZooKeeper has others too. hidden may not be described; what is in neither does
// not exist for brokers.
func withTopics(told, inZooKeeper, hidden []string) sources {
	s := healthy()
	md := facts.Metadata{ClusterID: "abc"}
	for _, name := range told {
		md.Partitions = append(md.Partitions, facts.Partition{Topic: name})
	}
	s.brokers.metadata = says(md)
	s.zk.names = says(inZooKeeper)
	s.brokers.hidden = func(_ context.Context, asked []string) (denied, absent []string, err error) {
		for _, name := range asked {
			if slices.Contains(hidden, name) {
				denied = append(denied, name)
			} else if !slices.Contains(told, name) {
				absent = append(absent, name)
			}
		}
		return denied, absent, nil
	}
	return s
}

// With allow.everyone.if.no.acl.found only the topics with rules for somebody
// else are hidden: the ISR gates passed while those had one replica left.
func TestATopicThatBrokersHideMakesPartitionsUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newObserver(threeAndThree(), Deps{}, withTopics([]string{"free"}, []string{"free", "orders"}, []string{"orders"}))
		wantCause(t, o.Round(t.Context(), Want{}).Metadata.Cause(), "1 topic is missing from the response, because migrator is not authorized to describe every topic: orders")
		closed(t, o)
	})
}

func TestATopicBeingMadeIsNoAlarmUntilItStaysAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := withTopics([]string{"old"}, []string{"old", "new"}, nil)
		missing := true
		whole := withTopics([]string{"old", "new"}, []string{"old", "new"}, nil)
		answers := s.brokers.metadata
		s.brokers.metadata = func(ctx context.Context) (facts.Metadata, error) {
			if missing {
				return answers(ctx)
			}
			return whole.brokers.metadata(ctx)
		}
		o := newObserver(threeAndThree(), Deps{}, s)
		for range 2 {
			f := o.Round(t.Context(), Want{}).Metadata
			if md, ok := f.Get(); !ok || len(md.Unreported) != 1 {
				t.Errorf("a topic that brokers have not heard of yet: unreported %v: %s", md.Unreported, f.Cause())
			}
			time.Sleep(absentLimit)
		}
		time.Sleep(time.Second)
		wantCause(t, o.Round(t.Context(), Want{}).Metadata.Cause(), "1 topic is in /brokers/topics but unknown to the brokers")
		missing = false
		if md := o.Round(t.Context(), Want{}).Metadata; !md.Known() {
			t.Errorf("all topics are told, and still: %s", md.Cause())
		}
		closed(t, o)
	})
}

func TestWhichStoreNamesTheTopics(t *testing.T) {
	tests := []struct {
		name     string
		state    cluster.MigrationState
		inLog    string
		deleting []string
		missing  string // in Metadata's cause; empty: known
	}{
		{"before the copy the log has none", cluster.StatePreMigration, "", nil, "zk-only"},
		{"a topic in deletion is gone for brokers", cluster.StatePreMigration, "", []string{"zk-only"}, ""},
		{"in dual write ZooKeeper may lag", cluster.StateMigration, "told", nil, ""},
		{"after finalize ZooKeeper says nothing", cluster.StatePostMigration, "log-only", nil, "log-only"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := withTopics([]string{"told"}, []string{"told", "zk-only"}, []string{"zk-only", "log-only"})
				s.zk.deleting = says(test.deleting)
				s.controllers.log = func(_ context.Context, leader int32, _ facts.Quorum) (facts.Log, error) {
					return facts.Log{Leader: leader, Image: kraftlog.Image{State: test.state, HasState: true, Topics: map[string]kraftlog.Topic{test.inLog: {}}}}, nil
				}
				o := newObserver(threeAndThree(), Deps{}, s)
				md := o.Round(t.Context(), Want{Quorum: true, Log: true}).Metadata
				if test.missing == "" && !md.Known() {
					t.Errorf("unknown: %s", md.Cause())
				}
				wantCause(t, md.Cause(), test.missing)
				closed(t, o)
			})
		})
	}
}

func TestWithoutAListOfTopicsPartitionsAreUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := withTopics([]string{"orders"}, nil, nil)
		s.zk.names = fails[[]string]("no member answers")
		o := newObserver(threeAndThree(), Deps{}, s)
		wantCause(t, o.Round(t.Context(), Want{}).Metadata.Cause(), "no member answers")
		closed(t, o)
	})
}
