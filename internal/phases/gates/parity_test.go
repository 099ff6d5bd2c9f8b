package gates

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestParityNamesWhatDiffersTwice(t *testing.T) {
	topic := func(edit func(*facts.ZKTopic)) func(*View) {
		return func(v *View) {
			change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) {
				o := z.Topics["orders"]
				edit(&o)
				z.Topics["orders"] = o
			})
		}
	}
	part := func(edit func(*facts.ZKPartition)) func(*View) {
		return topic(func(o *facts.ZKTopic) {
			p := o.Partitions[1]
			edit(&p)
			o.Partitions[1] = p
		})
	}
	cases := []struct {
		name string
		edit func(*View)
		says string
	}{
		{"a topic only in ZooKeeper", func(v *View) {
			change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Topics["ghost"] = facts.ZKTopic{ID: "g", HasID: true} })
		}, "topic ghost is only in ZooKeeper"},
		{"a topic only in the log", func(v *View) {
			change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Topics = nil })
		}, "topic orders is only "},
		{"a recreated topic", topic(func(o *facts.ZKTopic) { o.ID = "other" }), "has ID other in ZooKeeper and topicid in the metadata log"},
		{"a topic without an id", topic(func(o *facts.ZKTopic) { o.HasID, o.ID = false, "" }), "has no ID in ZooKeeper"},
		{"a partition missing in ZooKeeper", topic(func(o *facts.ZKTopic) { delete(o.Partitions, 2) }), "2 partitions in ZooKeeper and 3 in the metadata log"},
		{"another assignment", part(func(p *facts.ZKPartition) { p.Replicas = []int32{2, 1, 3} }), "orders-1: replicas [2 1 3] in ZooKeeper, [1 2 3] in the metadata log"},
		{"another ISR", part(func(p *facts.ZKPartition) { p.ISR = []int32{1, 2} }), "orders-1: ISR [1 2] in ZooKeeper, [1 2 3] in the metadata log"},
		{"another leader epoch", part(func(p *facts.ZKPartition) { p.LeaderEpoch = 4 }), "orders-1: leader epoch 4 in ZooKeeper, 5 in the metadata log"},
		{"a partition without state", part(func(p *facts.ZKPartition) { p.HasState = false }), "orders-1: no state in ZooKeeper"},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			first, second := loaded(moment.Add(-2*time.Second)), loaded(moment)
			c.edit(&first)
			c.edit(&second)
			if v := judged(t, Parity, first); v.Result != Unknown || !strings.Contains(v.Evidence, "found in one scan; checking again") {
				t.Errorf("first look: %s: %s", v.Result, v.Evidence)
			}
			if v := judged(t, Parity, first, second); v.Result != Fail || !strings.Contains(v.Evidence, c.says) {
				t.Errorf("second look: %s: %s", v.Result, v.Evidence)
			}
			if v := judged(t, Parity, first, second); strings.Contains(v.Action, "/partitions/N/state") != strings.Contains(c.says, "no state") {
				t.Errorf("wrong remedy: %s", v.Action)
			}
			if v := judged(t, Parity, first, loaded(moment)); v.Result != Pass {
				t.Errorf("when it is gone at the second look: %s: %s", v.Result, v.Evidence)
			}
		})
	}
}

// withSettings gives both stores settings beside the topics.
func withSettings(v *View, zk, log kraftlog.Settings) {
	change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Settings = known(zk, moment) })
	change(&v.Snapshot.Log, func(l *facts.Log) {
		l.Image.TopicConfigs = map[string]map[string]string{}
		l.Image.Carried = kraftlog.Settings{}
		for of, settings := range log {
			if of.Kind == kraftlog.TopicConfig {
				l.Image.TopicConfigs[of.Name] = settings
			} else {
				l.Image.Carried[of] = settings
			}
		}
	})
}

// On the way back an ACL or a quota that only the metadata log had would be gone.
func TestParityComparesWhatTheCopyCarriesBesidesTopics(t *testing.T) {
	orders := kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: "orders"}
	acl := kraftlog.RulesOf("Topic", "orders", false)
	alice := kraftlog.Rule("User:alice", "Allow", "Read", "*")
	scram := kraftlog.Entity{Kind: kraftlog.Scram, Name: "alice"}
	one := func(of kraftlog.Entity, key, value string) kraftlog.Settings {
		return kraftlog.Settings{of: {key: value}}
	}
	cases := []struct {
		name    string
		zk, log kraftlog.Settings
		says    string // empty: they agree
	}{
		{"alike", one(orders, "retention.ms", "5"), one(orders, "retention.ms", "5"), ""},
		{"another value", one(orders, "retention.ms", "5"), one(orders, "retention.ms", "6"), "config of topic orders: retention.ms is 5 in ZooKeeper and 6 in the metadata log"},
		{"only in ZooKeeper", one(orders, "retention.ms", "5"), nil, "config of topic orders: retention.ms=5 is only in ZooKeeper"},
		{"an ACL only in the log", nil, one(acl, alice, ""), `ACL of Topic "orders": Allow "User:alice" Read from host * is only `},
		{"another password", one(scram, "SCRAM-SHA-256", "digest 1"), one(scram, "SCRAM-SHA-256", "digest 2"), "SCRAM credential of user alice: SCRAM-SHA-256 is digest 1"},
		{"the config of a topic that is gone is not copied", one(kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: "gone"}, "a", "b"), nil, ""},
		{"the canary writes all the time", one(kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: "__migrator_canary"}, "delete.retention.ms", "1"), nil, ""},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			first, second := loaded(moment.Add(-2*time.Second)), loaded(moment)
			withSettings(&first, c.zk, c.log)
			withSettings(&second, c.zk, c.log)
			v := judged(t, Parity, first, second)
			if want := map[bool]Result{true: Pass, false: Fail}[c.says == ""]; v.Result != want || !strings.Contains(v.Evidence, c.says) {
				t.Errorf("%s: %s", v.Result, v.Evidence)
			}
		})
	}
	v := loaded(moment)
	change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Settings = unknown[kraftlog.Settings]() })
	if got := judged(t, Parity, v); got.Result != Unknown || !strings.Contains(got.Evidence, "configs, quotas and ACLs in ZooKeeper") {
		t.Errorf("when they cannot be read: %s: %s", got.Result, got.Evidence)
	}
}

// A setting that Kafka never copies would have kept a cluster in load for ever.
// A topic that one store lacks is accepted by nobody.
func TestASettingThatStaysDifferentCanBeAccepted(t *testing.T) {
	kept := kraftlog.Settings{{Kind: kraftlog.Quota, Name: "user alice"}: {"odd_rate": "5"}}
	first, second := loaded(moment.Add(-2*time.Second)), loaded(moment)
	withSettings(&first, kept, nil)
	withSettings(&second, kept, nil)
	v := judged(t, Parity, first, second)
	if v.Result != Fail || len(v.Subjects) != 1 {
		t.Fatalf("%s: %s, subjects %q", v.Result, v.Evidence, v.Subjects)
	}
	second.Accepted = []Acceptance{{Gate: Parity, Subjects: v.Subjects}}
	if v := judged(t, Parity, first, second); v.Result != Pass || !v.Accepted {
		t.Errorf("once accepted: %s: %s", v.Result, v.Evidence)
	}
	back := controllersGone(moment)
	back.Accepted = second.Accepted
	change(&back.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Settings = known(kept, moment) })
	if v := judged(t, StoresAgree, back); v.Result != Pass {
		t.Errorf("with the controllers down: %s: %s", v.Result, v.Evidence)
	}
	for _, at := range []*View{&first, &second} {
		change(&at.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Topics["ghost"] = facts.ZKTopic{ID: "g", HasID: true} })
	}
	if v := judged(t, Parity, first, second); v.Result != Fail || len(v.Subjects) > 0 {
		t.Errorf("beside a topic that differs: %s: %s, subjects %q", v.Result, v.Evidence, v.Subjects)
	}
}

// A client that changes a config every second kept parity from ever passing;
// one whose writes do not reach ZooKeeper must still be told.
func TestASettingThatChangesAllTheTimeIsNoDifference(t *testing.T) {
	orders := kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: "orders"}
	at := func(second int, zk, log string) View {
		v := loaded(moment.Add(time.Duration(second) * time.Second))
		withSettings(&v, kraftlog.Settings{orders: {"retention.ms": zk}}, kraftlog.Settings{orders: {"retention.ms": log}})
		return v
	}
	for name, row := range map[string]struct {
		looks []View
		want  Result
	}{
		"the first look cannot tell":            {[]View{at(0, "1", "2")}, Unknown},
		"ZooKeeper follows":                     {[]View{at(0, "1", "2"), at(2, "3", "4"), at(4, "5", "6")}, Pass},
		"the first change after a long time":    {[]View{at(0, "1", "1"), at(2, "1", "2")}, Pass},
		"it never arrives":                      {[]View{at(0, "1", "1"), at(2, "1", "2"), at(4, "1", "2"), at(6, "1", "2")}, Fail},
		"ZooKeeper stands still behind the log": {[]View{at(0, "1", "1"), at(2, "1", "2"), at(4, "1", "3"), at(6, "1", "4")}, Fail},
	} {
		if v := judged(t, Parity, row.looks...); v.Result != row.want {
			t.Errorf("%s: %s: %s", name, v.Result, v.Evidence)
		}
	}
}

func TestParityTakesASecondLookOnlyAtANewScan(t *testing.T) {
	differs := func(at time.Time) View {
		v := loaded(at)
		change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Topics["ghost"] = facts.ZKTopic{ID: "g", HasID: true} })
		return v
	}
	old := differs(moment.Add(-5 * time.Second))
	again := differs(moment)
	again.Snapshot.ZKTopics = old.Snapshot.ZKTopics
	if v := judged(t, Parity, old, again); v.Result != Unknown {
		t.Errorf("the same scan judged twice: %s: %s", v.Result, v.Evidence)
	}
	if v := judged(t, Parity, differs(moment.Add(-500*time.Millisecond)), differs(moment)); v.Result != Unknown {
		t.Errorf("two scans half a second apart: %s: %s", v.Result, v.Evidence)
	}
	other := differs(moment.Add(-5 * time.Second))
	change(&other.Snapshot.ZKTopics, func(z *facts.ZKTopics) {
		delete(z.Topics, "ghost")
		z.Topics["other"] = facts.ZKTopic{ID: "o", HasID: true}
	})
	if v := judged(t, Parity, other, differs(moment)); v.Result != Unknown {
		t.Errorf("two different differences: %s: %s", v.Result, v.Evidence)
	}
}

func TestParityIsNotUndoneByTopicsMadeAfterTheScan(t *testing.T) {
	first, later := loaded(moment.Add(-4*time.Second)), loaded(moment)
	later.Snapshot.ZKTopics = first.Snapshot.ZKTopics
	change(&later.Snapshot.Log, func(l *facts.Log) { l.Image.Topics["new"] = kraftlog.Topic{ID: "n"} })
	if v := judged(t, Parity, first, later); v.Result != Pass {
		t.Errorf("%s: %s", v.Result, v.Evidence)
	}
}

func TestParityLeavesOutTopicsAboutToBeDeleted(t *testing.T) {
	v := loaded(moment)
	change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Topics["ghost"] = facts.ZKTopic{ID: "g", HasID: true} })
	v.Snapshot.Deleting = known([]string{"ghost"}, moment)
	if got := judged(t, Parity, v); got.Result != Pass {
		t.Errorf("%s: %s", got.Result, got.Evidence)
	}
	v.Snapshot.Deleting = unknown[[]string]()
	if got := judged(t, Parity, v); got.Result != Unknown {
		t.Errorf("with pending deletions unknown: %s: %s", got.Result, got.Evidence)
	}
}

func TestAScanMayBeOlderThanOtherFacts(t *testing.T) {
	for age, want := range map[time.Duration]Result{30 * time.Second: Pass, 2 * time.Minute: Unknown} {
		v := loaded(moment)
		scan, _ := v.Snapshot.ZKTopics.Get()
		v.Snapshot.ZKTopics = known(scan, moment.Add(-age))
		if got := judged(t, Parity, v); got.Result != want {
			t.Errorf("a scan %s old: %s: %s", age, got.Result, got.Evidence)
		}
	}
}
