package findings

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

func TestRights_AnOpenClusterGetsACLsOnlyWhereItHasSome(t *testing.T) {
	s := protectedBy(map[string]string{"/kafka-acl-extended/prefixed/Topic/ord": rulesOf("User:alice", "All")}, nil)
	file, _ := s.Snapshot.Files[1].Get()
	s = withFile(s, 1, "="+string(file.Content)+"allow.everyone.if.no.acl.found=true\n")
	l := &look{s: &s}
	if checkMissingRights(l); len(l.items) != 2 {
		t.Fatalf("want Describe and DescribeConfigs, got %+v", l.items)
	}
	for _, item := range l.items {
		if _, topics, _ := strings.Cut(item.Fix, "--topic "); topics != "'orders'" {
			t.Errorf("the remedy is %s", item.Fix)
		}
	}
}

func TestRights_OneOpenBrokerRulesOutAFirstACL(t *testing.T) {
	s := protectedBy(nil, nil)
	judgeAll(t, []seen{{"no broker is open", s, "MIG337", Found, "--cluster"}})
	file, _ := s.Snapshot.Files[2].Get()
	s = withFile(s, 2, "="+string(file.Content)+"allow.everyone.if.no.acl.found=true\n")
	judgeAll(t, []seen{{"broker 2 is open", s, "MIG337", Found, "Do not add an ACL"}})
}

func TestRights_DependOnTheMigration(t *testing.T) {
	from := func(version string) Survey { return protected(func(s *Survey) { s.Migration.Kafka.Version = version }) }
	toKafka4 := protected(func(s *Survey) { s.Migration.Nodes[0].Software = []config.Software{{Version: "4.4.0"}} })
	critical := func(group, aclPath string) Survey {
		all := rulesOf(migratorName, "All")
		return protectedBy(map[string]string{"/kafka-acl/Cluster/kafka-cluster": all, "/kafka-acl/Topic/*": all, aclPath: all},
			func(s *Survey) { s.Migration.Gates.CriticalGroups = []string{group} })
	}
	judgeAll(t, []seen{
		{"Kafka 2.7", from("2.7.2"), "MIG337", Found, "--operation IdempotentWrite --cluster"},
		{"Kafka 2.8", from("2.8.0"), "MIG337", Clear, ""},
		{"an upgrade to 4.x", toKafka4, "MIG337", Found, "--operation AlterConfigs --cluster"},
		{"a hidden group", critical("billing", "/kafka-acl/Group/billing2"), "MIG337", Found, "--operation Describe --group 'billing'"},
		{"all groups", critical("billing", "/kafka-acl/Group/*"), "MIG337", Clear, ""},
		{"a hidden prefix", critical("bill*", "/kafka-acl/Group/other"), "MIG337", Found, "--group 'bill' --resource-pattern-type prefixed"},
		{"a shorter prefix", critical("bill*", "/kafka-acl-extended/prefixed/Group/b"), "MIG337", Clear, ""},
		{"a group with the prefix", critical("bill*", "/kafka-acl/Group/billing"), "MIG337", Clear, ""},
	})
}

// After finalize, a new ACL does not reach ZooKeeper, so the remedy could never clear the finding.
func TestRights_AreNotReadFromAnOutdatedZooKeeper(t *testing.T) {
	for _, f := range Judge(protectedBy(nil, nil), new(cluster.Finalize)) {
		if f.Code == "MIG337" && f.Verdict != Skipped {
			t.Errorf("MIG337 is %s", f.Verdict)
		}
	}
}
