package observe

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/kafka/kraftlog"
)

func TestSampler_TakesNewsFirstAndEverythingInTurn(t *testing.T) {
	var s sampler
	versions := map[string]int64{"a": 1, "b": 1, "c": 1, "d": 1}
	next := func(urgent map[string]bool, want ...string) {
		t.Helper()
		items := map[string]sampledItem{}
		for name, version := range versions {
			items[name] = sampledItem{version: version, weight: 5}
		}
		if got := s.next(items, urgent, 10); !slices.Equal(got, want) {
			t.Errorf("turn %d: %v, want %v", s.turn, got, want)
		}
	}
	next(nil, "a", "b")
	next(nil, "c", "d")
	versions["d"], versions["new"] = 2, 1
	next(nil, "new", "d")
	next(map[string]bool{"new": true}, "new", "a")
	next(nil, "b", "c")
}

// probed is a cluster in dual write whose broker 2 can be given another view.
type probed struct {
	*Observer
	epoch   int32 // of orders-0, in the metadata log
	topic   func() kafkaread.TopicVersion
	logins  facts.ScramUsers
	avoided []string
}

func newProbed(m config.Migration) *probed {
	p := &probed{epoch: 3, logins: facts.ScramUsers{"app": {"SCRAM-SHA-512"}}}
	current := func() kafkaread.TopicVersion {
		return kafkaread.TopicVersion{ID: "A", LeaderEpochs: map[int32]int32{0: p.epoch}}
	}
	s := healthy()
	s.controllers.log = func(_ context.Context, leader int32, _ facts.Quorum) (facts.Log, error) {
		return facts.Log{Leader: leader, Image: kraftlog.Image{State: cluster.StateMigration, HasState: true,
			Topics: map[string]kraftlog.Topic{"orders": {ID: "A", Partitions: map[int32]kraftlog.Partition{0: {LeaderEpoch: p.epoch}}}},
			Scram:  kraftlog.ScramHistory{Last: map[kraftlog.UserCredential]kraftlog.ScramWrite{{User: "app", Mechanism: "SCRAM-SHA-512"}: {}, {User: "gone"}: {Deleted: true}}}}}, nil
	}
	s.brokers.api = func(context.Context, int32, string) (facts.API, error) { return facts.API{DescribeQuorum: true}, nil }
	s.brokers.hidden = func(_ context.Context, topics []string) (_, absent []string, _ error) { return nil, topics, nil }
	s.brokers.avoid = func(address string) { p.avoided = append(p.avoided, address) }
	s.brokers.topicsAt = func(_ context.Context, address string, _ []string) (kafkaread.TopicView, error) {
		if address == "h:9002" {
			return kafkaread.TopicView{Topics: map[string]kafkaread.TopicVersion{"orders": p.topic()}}, nil
		}
		return kafkaread.TopicView{Topics: map[string]kafkaread.TopicVersion{"orders": current()}}, nil
	}
	s.brokers.scram = func(_ context.Context, address string, _ []string) (facts.ScramUsers, error) {
		if address == "h:9002" {
			return p.logins, nil
		}
		return facts.ScramUsers{"app": {"SCRAM-SHA-512"}}, nil
	}
	p.topic, p.Observer = current, newObserver(m, Deps{}, s)
	return p
}

func TestProbe_DatesALackOnlyIfOneChangeNeverArrives(t *testing.T) {
	has := func(v kafkaread.TopicVersion) func(*probed) {
		return func(p *probed) { p.topic = func() kafkaread.TopicVersion { return v } }
	}
	for name, tt := range map[string]struct {
		fault func(*probed)
		want  facts.LackKind
	}{
		"healthy":                  {func(*probed) {}, ""},
		"an unknown topic":         {has(kafkaread.TopicVersion{}), facts.LacksMetadata},
		"a missed election":        {has(kafkaread.TopicVersion{ID: "A", LeaderEpochs: map[int32]int32{0: 2}}), facts.LacksMetadata},
		"a topic of the same name": {has(kafkaread.TopicVersion{ID: "B", LeaderEpochs: map[int32]int32{0: 900}}), facts.LacksMetadata},
		"a dropped credential":     {func(p *probed) { p.logins = facts.ScramUsers{"app": nil} }, facts.LacksLogin},
		"always one election behind": {func(p *probed) {
			p.topic = func() kafkaread.TopicVersion {
				return kafkaread.TopicVersion{ID: "A", LeaderEpochs: map[int32]int32{0: p.epoch - 1}}
			}
		}, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newProbed(threeAndThree())
			tt.fault(p)
			var s facts.Snapshot
			for range 20 {
				p.epoch++
				wait(t, time.Second)
				s = p.Round(t.Context(), Want{Log: true, Probes: true})
			}
			lasting := map[int32]facts.LackKind{}
			for id, f := range s.Probes {
				probe, _ := f.Get()
				for _, lack := range probe.Lacks {
					if f.Begun().Sub(lack.Since) > 2*probeEvery {
						lasting[id] = lack.Kind
					}
				}
			}
			if len(s.Probes) != 3 || lasting[2] != tt.want || len(lasting) > 1 || slices.Contains(p.avoided, "h:9002") != (tt.want != "") {
				t.Errorf("%s: %d probes, lasting %v, avoided %v", name, len(s.Probes), lasting, p.avoided)
			}
			if md, known := s.Metadata.Get(); !known || len(md.Partitions) != 1 {
				t.Errorf("%s: a topic that the brokers do not report must come from the log: %+v, %s", name, md, s.Metadata.Cause())
			}
			closed(t, p.Observer)
		})
	}
}

func TestProbe_ALargeClusterRestsOnlyWhileNoNodeIsAboutToStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := threeAndThree()
		for id := int32(4); id <= 600; id++ {
			m.Nodes = append(m.Nodes, node(id, cluster.Broker))
		}
		p := newProbed(m)
		oldest := func(idle bool) (age time.Duration) {
			for range 8 {
				wait(t, 10*time.Second)
				s := p.Round(t.Context(), Want{Log: true, Probes: true, Idle: idle, Machines: []int32{}})
				age = max(age, s.Begun.Sub(s.Probes[2].Begun()))
			}
			return age
		}
		if age, gap := oldest(true), facts.IdleProbeGap(600); age <= 2*probeEvery || age > gap {
			t.Errorf("an idle probe gets %s old, with a gap of %s", age, gap)
		}
		if age := oldest(false); age > probeEvery {
			t.Errorf("a probe gets %s old before a stop", age)
		}
		closed(t, p.Observer)
	})
}
