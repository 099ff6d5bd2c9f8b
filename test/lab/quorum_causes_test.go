package lab_test

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/quorum"
)

// awaitStatus polls status until it is as wanted, and returns it with the complete output.
func (k *kraft) awaitStatus(what string, wanted func(quorumStatus) bool) (s quorumStatus, output string) {
	k.t.Helper()
	poll(k.ctx, k.t, "status shows "+what, func() bool {
		s, output = k.pollStatus()
		k.t.Log(output)
		return wanted(s)
	})
	return s, output
}

func (k *kraft) awaitFollowers(brokers ...int32) {
	k.t.Helper()
	k.awaitStatus(fmt.Sprint("that the leader is followed by brokers ", brokers), func(s quorumStatus) bool { return s.followedBy(brokers...) })
}

func TestQuorumStatus_NamesWhyAControllerDoesNotStart(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.4.0", voters: 3})
	text, err := os.ReadFile(k.config)
	k.must(err)
	logs := fmt.Sprintf("{id: 3003, logs: [%q], ", k.LogPath(3003, "server.log"))
	k.must(os.WriteFile(k.config, []byte(strings.Replace(string(text), "{id: 3003, ", logs, 1)), 0o600))
	configure := func(text string) { k.must(os.WriteFile(k.PropertiesPath(3003), []byte(text), 0o600)) }
	startAndExit := func() {
		_ = k.Start(k.ctx, "3003") // it may have exited already
		poll(k.ctx, t, "the controller exits", func() bool { running, err := k.Running(k.ctx, "3003"); return err == nil && !running })
	}
	const secret, foreignID = "hunter2", "b3RoZXItY2x1c3Rlci1pZA"
	// The advice to start a controller quotes its start command from migrations.yaml.
	advisesStart := func(s quorumStatus) bool { return anyEntryHas(s.Advice, k.Dir()+" start 3003") }
	awaitObstacle := func(what string, found func(quorumStatus) bool) {
		t.Helper()
		s, output := k.awaitStatus(what, found)
		k.expect(!advisesStart(s), "no advice to start the controller")
		k.expect(!strings.Contains(output, secret), "no config value in the output")
	}
	awaitCause := func(kind, logged string) {
		t.Helper()
		awaitObstacle(kind, func(s quorumStatus) bool {
			cause := s.controller(3003).Cause
			return cause != nil && cause.Kind == kind && anyEntryHas(s.Advice, "3003", logged)
		})
	}
	k.createTopics("orders", 1)
	k.each(k.Kill, 3003)
	k.awaitStatus("the start command", advisesStart)

	holder, err := net.Listen("tcp", k.address(3003))
	k.must(err)
	startAndExit()
	k.must(holder.Close())
	awaitCause("port-in-use", "Address already in use")

	configure(k.properties(3003) + "num.io.threads=" + secret + "\n")
	startAndExit()
	awaitCause("invalid-config", "for configuration num.io.threads")

	configure(strings.Replace(k.properties(3003), "3001@", "3004@", 1))
	awaitObstacle("the edited voter list", func(s quorumStatus) bool {
		return s.hasProblem(3003, quorum.EditedVoters) && anyEntryHas(s.Advice, "3003", "controller.quorum.voters")
	})
	configure(k.properties(3003))
	k.awaitStatus("the start command", advisesStart) // the error in its log is older than the fix

	// Controller 3003 runs with another cluster's ID, and the quorum needs its vote.
	meta := filepath.Join(k.DataDir(3003), "meta.properties")
	ours, err := os.ReadFile(meta)
	k.must(err)
	k.must(os.WriteFile(meta, []byte(strings.Replace(string(ours), kraftClusterID, foreignID, 1)), 0o600))
	k.each(k.Start, 3003)
	k.each(k.Kill, 3002)
	s, _ := k.awaitStatus("Kafka's error", func(s quorumStatus) bool { return anyEntryHas(s.Advice, "INCONSISTENT_CLUSTER_ID") })
	k.expect(s.hasProblem(3003, quorum.ForeignCluster) && anyEntryHas(s.Advice, "3003", foreignID), "the foreign cluster ID as the cause")
	k.each(k.Kill, 3003)
	k.must(os.WriteFile(meta, ours, 0o600))
	k.each(k.Start, 3002, 3003)
	k.awaitFollowers(1, 2)
}

// The controllers advertise a host name that only they can resolve.
func TestQuorumStatus_SeesBrokersCutOffFromTheLeader(t *testing.T) {
	nightly(t)
	t.Parallel()
	ownHosts := []string{"-Djdk.net.hosts.file=hosts"} // relative to each node's directory
	k := startKRaft(t, kraftShape{version: "4.4.0", dynamic: true, voters: 3, jvm: ownHosts})
	k.createTopics("orders", 1)
	k.expect(k.status(0, quorum.Healthy).followedBy(1, 2), "both brokers to follow the leader")
	k.expectOutput(k.args("probe"), 0)
	name, err := os.Hostname()
	k.must(err)
	resolve := func(ids ...int32) {
		for _, id := range ids {
			home := filepath.Dir(filepath.Dir(k.LogPath(id, "server.log")))
			k.must(os.WriteFile(filepath.Join(home, "hosts"), []byte("127.0.0.1 "+name+"\n127.0.0.1 localhost\n"), 0o600))
		}
	}
	resolve(k.ids...)
	for _, id := range k.ids {
		k.must(os.WriteFile(k.PropertiesPath(id), []byte(strings.Replace(k.properties(id), "CONTROLLER://127.0.0.1", "CONTROLLER://", 1)), 0o600))
		k.each(k.Stop, id)
		k.each(k.Start, id)
		k.each(k.Ready, id)
	}
	k.awaitStatus("a broker that does not follow", func(s quorumStatus) bool { return s.Verdict == quorum.Degraded && len(quorum.Straying(s.Brokers)) > 0 })
	k.expectOutput(k.args("probe"), 0) // brokers wait for ready controllers, so readiness must not wait for brokers

	resolve(k.brokers()...)
	k.awaitFollowers(1, 2)
	k.each(k.Kill, 2)
	k.awaitFollowers(1)
	k.waitForVerdict(quorum.Healthy)
}
