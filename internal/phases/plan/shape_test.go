package plan

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/kafka/cluster"
)

func rolled(id int32, keys ...string) Step {
	s := Step{Kind: Roll, Batch: []int32{id}, Mode: cluster.KRaft, Diffs: []Diff{{Node: id}}}
	for _, k := range keys {
		s.Diffs[0].Reasons = append(s.Diffs[0].Reasons, Reason{Op: "set", Key: k})
	}
	return s
}

func TestAShapeForgetsHowManyNodesThereAre(t *testing.T) {
	small := Plan{Phase: cluster.Hybrid, Steps: []Step{rolled(1, "node.id", "a"), {Kind: Elect}}}
	large := Plan{Phase: cluster.Hybrid, Steps: []Step{rolled(11, "a"), rolled(12, "node.id"), rolled(13, "a", "node.id"), {Kind: Elect}}}
	want := []Turn{{Plan: cluster.Hybrid, Role: cluster.Broker, Mode: cluster.KRaft, Keys: []string{"set a", "set node.id"}}}
	for _, p := range []Plan{small, large} {
		if diff := cmp.Diff(want, p.Turns()); diff != "" {
			t.Errorf("turns (-want +got):\n%s", diff)
		}
	}
	large.Revert = true
	if got := large.Turns(); len(got) != 0 {
		t.Errorf("a way back has turns: %v", got)
	}
}

// A way back leaves controllers' files where they are: the next attempt changes
// nothing in them, and its rehearsal did not speak for production's first.
func TestAControllersShapeIsWhatItsFileHasToSay(t *testing.T) {
	provision := func(reasons ...Reason) Plan {
		return Plan{Phase: cluster.Initial, Steps: []Step{{Kind: Provision, Mode: cluster.KRaftMigrating, Diffs: []Diff{{Reasons: reasons, Keys: []string{"node.id", "listeners"}}}}}}
	}
	first, second := provision(Reason{Op: "add", Key: "node.id"}, Reason{Op: "add", Key: "listeners"}), provision()
	if diff := cmp.Diff(first.Turns(), second.Turns()); diff != "" {
		t.Errorf("turns of the first and the second attempt (-first +second):\n%s", diff)
	}
}

func TestWhatARehearsalDoesNotSpeakFor(t *testing.T) {
	turn := func(role cluster.Role, keys ...string) Turn {
		return Turn{Plan: cluster.Load, Role: role, Mode: cluster.ZKMigrating, Keys: keys}
	}
	rehearsed := Shape{KafkaVersion: "3.9.2", Batch: "node", Turns: []Turn{turn(cluster.Broker, "set a", "set b"), {Plan: cluster.Finalize, Role: cluster.Controller, Mode: cluster.KRaft}}}
	for name, test := range map[string]struct {
		here Shape
		want []string
	}{
		"the same, and not all of it yet": {Shape{KafkaVersion: "3.9.2", Batch: "node", Turns: []Turn{turn(cluster.Broker, "set a", "set b")}}, nil},
		"another version":                 {Shape{KafkaVersion: "3.9.1", Batch: "node"}, []string{"this cluster runs Kafka 3.9.1, but the rehearsal ran 3.9.2"}},
		"by racks":                        {Shape{KafkaVersion: "3.9.2", Batch: "rack"}, []string{"brokers are restarted by rack here, but by node in the rehearsal"}},
		"other keys": {Shape{KafkaVersion: "3.9.2", Batch: "node", Turns: []Turn{turn(cluster.Broker, "set a", "set c")}},
			[]string{"plan load, brokers to mode zk-migrating: only in this cluster: set c", "plan load, brokers to mode zk-migrating: only in the rehearsal: set b"}},
		"a key that the file had with another value": {Shape{KafkaVersion: "3.9.2", Batch: "node", Turns: []Turn{turn(cluster.Broker, "add a", "set b")}}, nil},
		"what goes, and a default that is written out": {Shape{KafkaVersion: "3.9.2", Batch: "node",
			Turns: []Turn{turn(cluster.Broker, "set a", "set b", "remove zookeeper.connect", "set num.partitions")}}, nil},
		"another role": {Shape{KafkaVersion: "3.9.2", Batch: "node", Turns: []Turn{turn(cluster.Controller)}}, []string{"plan load, controllers to mode zk-migrating: not rehearsed"}},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(test.want, rehearsed.Differences(test.here)); diff != "" {
				t.Errorf("differences (-want +got):\n%s", diff)
			}
		})
	}
}
