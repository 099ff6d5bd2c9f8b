package phases

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/restartorder"
)

// disjointTopics returns a snapshot in which brokers 1 to 3 share no topic. The named topics are
// under-replicated. Broker 2 holds /controller.
func disjointTopics(underReplicated ...string) facts.Snapshot {
	s := heldBy(2)
	s.MinISR = known(map[string]int{"one": 1, "two": 1, "three": 1})
	s.Reassigning, s.Settings = known([]facts.Reassignment{}), map[int32]facts.Fact[[]facts.Setting]{}
	s.LogDirs = map[int32]facts.Fact[[]string]{}
	md := facts.Metadata{}
	for i, topic := range []string{"one", "two", "three"} {
		id := int32(i + 1)
		md.Partitions = append(md.Partitions, facts.Partition{Topic: topic, HasLeader: true, Leader: id, Replicas: []int32{id, 4}, ISR: []int32{id, 4}})
		s.Settings[id], s.LogDirs[id] = known([]facts.Setting{{Name: "broker.id"}}), known([]string{"/data"})
	}
	for i := range md.Partitions {
		if slices.Contains(underReplicated, md.Partitions[i].Topic) {
			md.Partitions[i].ISR = md.Partitions[i].ISR[:1]
		}
	}
	s.Metadata = known(md)
	s.Probes = map[int32]facts.Fact[facts.Probe]{1: known(facts.Probe{}), 2: known(facts.Probe{}), 3: known(facts.Probe{})}
	return s
}

func TestGoesAhead_OvertakesABlockedBatch(t *testing.T) {
	node := built(t, cluster.Load, heldBy(2)).Plan // 1, 3, 2
	tests := []struct {
		name   string
		plan   plan.Plan
		snap   facts.Snapshot
		change func(*story)
		want   restartorder.Ahead
		why    string
	}{
		{"keeps the planned order while the first batch passes its gates", node, disjointTopics(), nil, restartorder.Ahead{}, ""},
		{"picks another batch when the first is blocked", node, disjointTopics("one"), nil, restartorder.Ahead{Step: "roll-broker-3"}, "broker 1 waits: isr-full fail: one-0: ISR 1 of replicas 1, 4; broker 3 is restarted first"},
		{"never picks the last batch", node, disjointTopics("one", "three"), nil, restartorder.Ahead{}, "no other batch can be restarted in the meantime"},
		{"picks no batch when a cluster-wide gate blocks", node, func() facts.Snapshot {
			s := disjointTopics("one")
			s.Reassigning = facts.Unknown[[]facts.Reassignment]("timed out", "test", s.Begun)
			return s
		}(), nil, restartorder.Ahead{}, ""},
		{"picks no batch while paused", node, disjointTopics("one"), func(b *story) { b.add(record.KindPaused, record.Body{}) }, restartorder.Ahead{}, ""},
		{"keeps the order while a gate of the first batch is unknown", node, func() facts.Snapshot {
			s := disjointTopics()
			delete(s.Settings, 1)
			return s
		}(), nil, restartorder.Ahead{}, ""},
		{"queries the configs of a candidate first", node, func() facts.Snapshot {
			s := disjointTopics("one")
			delete(s.Settings, 3)
			return s
		}(), nil, restartorder.Ahead{Asks: []int32{3}}, ""},
		{"picks no larger batch before the first has succeeded", rackPlan(t), disjointTopics("three"), nil, restartorder.Ahead{}, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := begin(t).at(cluster.Initial).approved(tt.plan)
			if tt.change != nil {
				tt.change(b)
			}
			for i := range b.s.Run.Plan.Steps {
				b.s.Run.Plan.Steps[i].Before = []string{gates.ISRWithout, gates.ISRFull, gates.NoReassign, gates.SettingsKnown}
			}
			next := restartorder.NextStep(b.s, tt.snap, inventory(), restartorder.Ahead{})
			v := gates.View{Snapshot: tt.snap, Settings: GateSettings(migration(), testCluster, tt.snap, nil), Phase: cluster.Initial, Now: moment,
				Step: &gates.Step{ID: next.Step.ID, Kind: plan.Roll, Batch: next.Step.Batch}}
			j, memory := gates.Judge(gates.Memory{}, v, Sets(b.s, tt.snap, inventory(), restartorder.Ahead{}, config.Gates{GoodPolls: 3}, traffic.Summary{}))
			v.Memory = memory
			got := restartorder.GoesAhead(b.s, inventory(), v, j)
			tt.want.Why = tt.why
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("ahead (-want +got):\n%s", diff)
			}
			if up := restartorder.NextStep(b.s, tt.snap, inventory(), got); got.Step != "" && (up.Step.ID != got.Step || !strings.HasSuffix(up.Why, "is restarted first")) {
				t.Errorf("next is %s (%s)", up.Step.ID, up.Why)
			}
		})
	}
}
