package findings

import (
	"slices"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

func TestRights_AnOpenClusterGetsACLsOnlyWhereItHasSome(t *testing.T) {
	s := protectedBy(map[string]string{"/kafka-acl-extended/prefixed/Topic/ord": rulesOf("User:alice", "All")}, nil)
	file, _ := s.Snapshot.Files[1].Get()
	s = withFile(s, 1, "="+string(file.Content)+"allow.everyone.if.no.acl.found=true\n")
	grants, err := MissingGrants(s)
	acl := cluster.ACL{Principal: migratorName, Resource: "Topic", Name: "ord", Prefixed: true}
	describe, configs := acl, acl
	describe.Operation, configs.Operation = "Describe", "DescribeConfigs"
	if err != nil || !slices.Equal(grants.ACLs, []cluster.ACL{describe, configs}) {
		t.Errorf("%+v, %v", grants, err)
	}
}

func TestGrants_IncludeGroupsAndNeverOpenTheClusterToAnonymousClients(t *testing.T) {
	s := protectedBy(nil, nil)
	groups := cluster.ACL{Principal: migratorName, Operation: "Describe", Resource: "Group", Name: "*"}
	if grants, err := MissingGrants(s); err != nil || !slices.Contains(grants.ACLs, groups) || len(grants.Manual) > 0 {
		t.Errorf("%+v, %v", grants, err)
	}
	if root := RootCause(Judge(s, nil)); root != "MIG337" {
		t.Errorf("the root cause is %q", root)
	}
	s.Migration.Kafka.TLS = nil
	if grants, err := MissingGrants(s); err != nil || len(grants.ACLs) > 0 || len(grants.Manual) != 1 {
		t.Errorf("without a certificate: %+v, %v", grants, err)
	}
}

func TestRights_OneOpenBrokerRulesOutAFirstACL(t *testing.T) {
	s := protectedBy(nil, nil)
	judgeAll(t, []seen{{"no broker is open", s, "MIG337", Found, "migrator grant"}})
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
		{"Kafka 2.7", from("2.7.2"), "MIG337", Found, "allowed to IdempotentWrite"},
		{"Kafka 2.8", from("2.8.0"), "MIG337", Clear, ""},
		{"an upgrade to 4.x", toKafka4, "MIG337", Found, "allowed to AlterConfigs"},
		{"a hidden group", critical("billing", "/kafka-acl/Group/billing2"), "MIG337", Found, "group billing"},
		{"all groups", critical("billing", "/kafka-acl/Group/*"), "MIG337", Clear, ""},
		{"a hidden prefix", critical("bill*", "/kafka-acl/Group/other"), "MIG337", Found, "group bill*"},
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

func TestGrants_AreNotCompleteWhileTheBrokersRejectTheLogin(t *testing.T) {
	s := withZnodes(map[string]*string{"/config/users/migrator": new(`{"version":1,"config":{"SCRAM-SHA-512":"salt=c2FsdA=="}}`)})
	s.Migration.Kafka.SASL = &config.SASL{Mechanism: "SCRAM-SHA-512", User: "migrator"}
	s.Snapshot.Metadata = facts.Unknown[facts.Metadata]("SASL_AUTHENTICATION_FAILED", "test", s.Snapshot.Begun)
	grants, err := MissingGrants(s)
	if text := strings.Join(grants.Manual, " "); err != nil || grants.User || !strings.Contains(text, "has another password") {
		t.Errorf("%+v, %v", grants, err)
	}
}

func TestJudge_CallsNoConfigPrematureWhileTheMigrationMayBeUnderWay(t *testing.T) {
	s := withFile(healthy(), 1, migrationFlag+"=true\n")
	s.Snapshot.API, s.Snapshot.Metadata = nil, facts.Unknown[facts.Metadata]("permission denied", "test", s.Snapshot.Begun)
	for hasZnode, want := range map[bool]Verdict{false: Found, true: Skipped} {
		s.Snapshot.Migration = known(facts.MigrationZnode{Present: hasZnode})
		list := Judge(s, nil)
		if got := list[slices.IndexFunc(list, func(f Finding) bool { return f.Code == "MIG313" })].Verdict; got != want {
			t.Errorf("with /migration %v, MIG313 is %v", hasZnode, got)
		}
	}
}
