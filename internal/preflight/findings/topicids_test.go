package findings

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

const otherID = "Zm9vYmFyYmF6cXV4MTIzNA"

// withTopicIDs gives the topic orders an ID in its znode, in Metadata, and on the disks of brokers 1 to 3.
func withTopicIDs(s Survey, stored, served string, onDisk ...string) Survey {
	field := `"topic_id":"` + stored + `",`
	if stored == "" {
		field = ""
	}
	s.Tree = withZnodes(map[string]*string{"/brokers/topics/orders": is(`{"version":2,` + field + `"partitions":{"0":[1,2,3],"1":[2,3,1]}}`)}).Tree
	s.Snapshot.Metadata = known(facts.Metadata{ClusterID: clusterID, Partitions: []facts.Partition{{Topic: "orders", TopicID: served}}})
	for i, id := range onDisk {
		folder := Folder{TopicIDs: map[string]string{"orders-0": id}}
		if id == "" {
			folder = Folder{Bare: []string{"orders-0"}}
		}
		s.Machines[int32(i+1)] = Machine{Way: known(true), Folders: map[string]facts.Fact[Folder]{"/data": known(folder)}}
	}
	return s
}

func TestTopicIDs_EachStateHasItsRemedy(t *testing.T) {
	current := func(stored, served string, onDisk ...string) Survey {
		return withTopicIDs(withZnodes(nil), stored, served, onDisk...)
	}
	old := func(onDisk ...string) Survey {
		return withTopicIDs(upgradeSurvey(config.Documented, func(s *Survey) { s.Migration.Kafka.Version = "2.8.2" }), "", "", onDisk...)
	}
	beside := func(s Survey, znodes map[string]*string) Survey {
		znodes[orders] = is(`{"version":2,"partitions":{"0":[1,2,3],"1":[2,3,1]}}`)
		s.Tree = withZnodes(znodes).Tree
		return s
	}
	judgeAll(t, []seen{
		{"lost", current("", ordersID, ordersID, ordersID, ordersID), "MIG212", Found, "migrator migration repair"},
		{"lost, and only the disks know", old(ordersID, "", ordersID), "MIG212", Found, "migrator migration repair"},
		{"never had one", old("", "", ""), "MIG212", Clear, ""},
		{"never had one on 3.9", current("", "", "", "", ""), "MIG212", Found, "no replica has one"},
		{"a replica is out of reach", func() Survey { s := current("", "", "", "", ""); s.Machines[3] = Machine{}; return s }(), "MIG212", Found, "Only then restart"},
		{"another topic has lost its ID", beside(current("", ordersID, ordersID, ordersID, ordersID), withTopic("legacy", `{"version":1,"partitions":{"0":[1,2]}}`)), "MIG212", Found, "Repair the lost topic IDs first"},
		{"the next controller would fail", beside(current("", "", "", "", ""), map[string]*string{"/controller_epoch": is("x")}), "MIG212", Found, "znodes of MIG207 before"},
		{"replicas disagree", current("", ordersID, ordersID, otherID, ordersID), "MIG212", Found, "different IDs"},
		{"an old znode was restored", current(otherID, ordersID, ordersID, ordersID, ordersID), "MIG212", Found, "migrator migration repair"},
		{"which is one fault", current(otherID, ordersID, ordersID, ordersID, ordersID), "MIG358", Clear, ""},
		{"the assignment is unknown", func() Survey {
			s := current(ordersID, ordersID, "", "", "")
			s.Tree = withZnodes(map[string]*string{"/brokers/topics/orders": is("{")}).Tree
			return s
		}(), "MIG358", Found, "Keep the directory, because the partition's assignment is unknown"},
		{"a controller has invented one", current(otherID, otherID, ordersID, ordersID, ordersID), "MIG358", Found, "Keep the directory"},
		{"one follower is stale", current(ordersID, ordersID, ordersID, otherID, ordersID), "MIG358", Found, "The leader has the correct ID"},
		{"the leader is stale", current(ordersID, ordersID, otherID, ordersID, ordersID), "MIG358", Found, "Keep the directory"},
		{"a replica has no file", current(ordersID, ordersID, ordersID, "", ordersID), "MIG358", Found, "Keep the directory"},
	})
}

func TestRemedies_PutTheRepairBeforeAnyRestart(t *testing.T) {
	restarts := regexp.MustCompile(`(?i)restart (the|that) (broker|node)|rolling restart[,.]? (before|run)|stop the (broker|node)|delete /controller`)
	for code, text := range remedies("") {
		if restarts.MatchString(text) && !slices.Contains(electing, code) && !slices.Contains([]string{"MIG390"}, code) {
			t.Errorf("%s is not listed in electing: %s", code, text)
		}
	}
	s := withTopicIDs(withZnodes(nil), "", ordersID, ordersID, ordersID, ordersID)
	s.LogDirs[2] = known([]LogDir{{Path: "/d2/a", Offline: true}})
	phase := cluster.Initial
	all := Judge(s, &phase)
	if fix := judged(t, s, "MIG274").Items[0].Fix; !strings.HasPrefix(fix, "Correct the znodes of MIG212 before") || len(Summary(all).LostTopicIDs) != 1 {
		t.Errorf("%s; %+v", fix, Summary(all).LostTopicIDs)
	}
}
