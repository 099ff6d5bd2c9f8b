package findings

import (
	"testing"

	"migrator/internal/kafka/facts"
)

// `migrator findings CODE` must print a remedy for every code.
func TestRemedies_MatchFindingsOneToOne(t *testing.T) {
	left := remedies("")
	for _, r := range All() {
		if left[r.Code] == "" {
			t.Errorf("%s has no remedy: %s", r.Code, r.Title)
		}
		delete(left, r.Code)
	}
	for code, text := range left {
		t.Errorf("%s has a remedy but no finding: %s", code, text)
	}
}

func TestRemedies_PrintTheZnodeToWrite(t *testing.T) {
	const state = orders + "/partitions/0/state"
	serving := func(znodes map[string]*string, partitions ...facts.Partition) Survey {
		s := withZnodes(znodes)
		s.Snapshot.Metadata = known(facts.Metadata{ClusterID: clusterID, Partitions: partitions})
		return s
	}
	unread := func(znodes map[string]*string) Survey {
		s := withZnodes(znodes)
		s.Snapshot.Metadata = facts.Fact[facts.Metadata]{}
		return s
	}
	served := func(number int32, id string, replicas ...int32) facts.Partition {
		return facts.Partition{Topic: "orders", TopicID: id, Partition: number, HasLeader: true, Leader: 2, LeaderEpoch: 4, Replicas: replicas, ISR: replicas}
	}
	truncated := map[string]*string{orders: is("{")}
	const noAssignment = "no valid assignment"
	judgeAll(t, []seen{
		{"topic in the brokers' metadata", serving(truncated, served(1, ordersID, 2, 1), served(0, ordersID, 1, 2)), "MIG211", Found,
			"`set " + orders + ` {"version":3,"topic_id":"` + ordersID + `","partitions":{"0":[1,2],"1":[2,1]}}`},
		{"before topic IDs", serving(truncated, served(0, facts.NoTopicID, 1, 2)), "MIG211", Found, `{"version":1,"partitions":{"0":[1,2]}}`},
		{"no broker knows the topic", serving(truncated), "MIG211", Found, noAssignment},
		{"partition missing from the brokers' metadata", serving(truncated, served(1, ordersID, 1, 2)), "MIG211", Found, noAssignment},
		{"duplicate replica in the brokers' metadata", serving(truncated, served(0, ordersID, 1, 1)), "MIG211", Found, noAssignment},
		{"deleted partition state", serving(map[string]*string{state: is("absent")}, served(0, ordersID, 2, 1)), "MIG215", Found, "`create " + state + "`, then `set " + state},
		{"truncated partition state", serving(map[string]*string{state: is("{")}, served(0, ordersID, 2, 1)), "MIG215", Found, `"leader":2,"leader_epoch":5,"isr":[2,1]}`},
		{"unserved partition", serving(map[string]*string{state: is("{")}), "MIG215", Found, "delete its state znode"},
		{"unknown metadata", unread(map[string]*string{state: is("{")}), "MIG215", Found, "Do not change the znode"},
		{"a deleted epoch", withZnodes(map[string]*string{"/controller_epoch": is("absent")}), "MIG207", Found, "`create /controller_epoch EPOCH`"},
		{"an unparsable epoch", withZnodes(map[string]*string{"/controller_epoch": is("x")}), "MIG207", Found, "`set /controller_epoch EPOCH`"},
		{"producer ID block without a timestamp", withZnodes(map[string]*string{"/latest_producer_id_block": is("7")}), "MIG208", Found, `"block_start":"1000000000000000"`},
	})
}

func TestRemedies_PutBrokenZnodesBeforeAnyElection(t *testing.T) {
	s := withZnodes(map[string]*string{"/controller_epoch": is("x"), orders + "/partitions/0/state": is("{")})
	s.LogDirs[2] = known([]LogDir{{Path: "/d2/a", Offline: true}})
	judgeAll(t, []seen{
		{"a restart", s, "MIG274", Found, "znodes of MIG207, MIG215 before"},
		{"an election", s, "MIG207", Found, "znodes of MIG215 before"},
	})
}
