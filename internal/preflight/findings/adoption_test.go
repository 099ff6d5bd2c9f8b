package findings

import (
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// begunByHand has one running controller, whose file ends with the given lines.
func begunByHand(brokers, controller string) Survey {
	s := withFile(everyFile(healthy(), brokers), 3001, "=process.roles=controller\nnode.id=3001\ncontroller.quorum.voters=3001@c1:9093\ncontroller.listener.names=CONTROLLER\n"+
		"log.dirs=/var/lib/kafka/metadata\nzookeeper.connect=zk1:2181,zk2:2181,zk3:2181/kafka\nzookeeper.metadata.migration.enable=true\n"+
		"inter.broker.listener.name=PLAINTEXT\nlistener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT\n"+controller)
	s.Migration.Nodes = s.Migration.Nodes[:4]
	s.Snapshot.API = map[int32]facts.Fact[facts.API]{3001: known(facts.API{DescribeQuorum: true, ZkMigrationReady: true})}
	s.Snapshot.Log = known(facts.Log{Image: kraftlog.Image{HasState: true, State: cluster.StatePreMigration}})
	s.Snapshot.Dynamic = known(map[string]map[string]*string{})
	return s
}

func TestAdoption_Findings(t *testing.T) {
	const (
		secured   = authorizerKey + "=" + aclAuthorizer + "\nsuper.users=User:broker\n"
		mutualTLS = secured + "listeners=SSL://:9092\nsecurity.inter.broker.protocol=SSL\nssl.client.auth=required\n"
		open      = "super.users=User:ANONYMOUS\n"
		tuned     = "leader.imbalance.check.interval.seconds=999999999\nzookeeper.max.in.flight.requests=200\n"
	)
	unprovisioned := healthy()
	unprovisioned.Migration.Nodes = unprovisioned.Migration.Nodes[:4]
	randomID := begunByHand("", "")
	randomID.Snapshot.Meta[3001] = known([]facts.MetaProperties{{Dir: "/var/lib/kafka/metadata", Exists: true, ClusterID: "random"}})
	judgeAll(t, []seen{
		{"a random cluster ID", randomID, "MIG306", Found, "revert"},
		{"a correct controller", begunByHand("", tuned), codeUncorrected, Clear, ""},
		{"Kafka's rebalancing", begunByHand("", ""), codeUncorrected, Found, "leader.imbalance.check.interval.seconds"},
		{"no authorizer", begunByHand(secured, ""), codeUncorrected, Found, authorizerKey},
		{"no topic default", begunByHand("log.cleanup.policy=compact\n", ""), codeUncorrected, Found, "log.cleanup.policy"},
		{"another topic default", begunByHand("log.roll.hours=168\n", "log.roll.hours=1\n"), codeUncorrected, Found, "log.roll.hours"},
		{"Kafka's topic default", begunByHand("log.roll.hours=168\n", tuned), codeUncorrected, Clear, ""},
		{"another directory", begunByHand("", "log.dirs=/tmp/logs\n"), codeUncorrected, Unknown, "correct its log_dirs"},
		{"settings move the directories", begunByHand("", "log.dirs=/first,/var/lib/kafka/metadata\n"), codeUncorrected, Unknown, "without its metadata log"},
		{"another listener", begunByHand("", "controller.listener.names=CTL\n"), codeUncorrected, Unknown, "quorum.listener"},
		{"another kind of quorum", begunByHand("", "controller.quorum.voters=\n"), codeUncorrected, Unknown, "quorum.mode"},
		{"anonymous clients", begunByHand(secured, open), "MIG468", Found, "PLAINTEXT"},
		{"optional certificates", begunByHand(mutualTLS+"ssl.client.auth=requested\n", open), "MIG468", Found, "SSL"},
		{"only anonymous nodes", begunByHand(mutualTLS, open), "MIG468", Clear, ""},
		{"an existing single controller", begunByHand("", ""), "MIG469", Found, "3001"},
		{"it does not block", begunByHand("", ""), "MIG471", Clear, ""},
		{"a new single controller", unprovisioned, "MIG471", Found, "3001"},
	})
}

func TestJudge_NoLeftoversWhileThePhaseIsUnknown(t *testing.T) {
	s := healthy()
	s.Snapshot.API = map[int32]facts.Fact[facts.API]{1: known(facts.API{DescribeQuorum: true})}
	for _, f := range Judge(s, nil) {
		if f.Start && (f.Verdict != Skipped || f.Behind != "") {
			t.Errorf("%s is %s, although a broker runs in KRaft mode", f.Code, f.Verdict)
		}
	}
}
