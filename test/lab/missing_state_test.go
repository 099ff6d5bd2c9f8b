package lab_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// The race is too short to aim at, so the test removes the znodes that it would leave uncreated.
func TestMissingState_OfATopicCreatedDuringTheTakeoverIsCreated(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "1m"})
	if _, err := adminOf(t, c).CreateTopic(t.Context(), 1, 3, nil, "ledger"); err != nil {
		t.Fatal(err)
	}
	restarted := map[string]bool{}
	op.drive(5*time.Minute, func(s status.Status) bool {
		if s.Step != nil && s.Step.Kind == plan.Roll && s.Step.StoppedNode() {
			restarted[s.Step.ID] = true
		}
		return len(restarted) == len(c.BrokerIDs())
	})
	op.unplant(cluster.HoldZnode) // so that Kafka takes over during the pause
	if exit, out, errs := op.ask("pause", op.name); exit != 0 {
		t.Fatalf("pause exited %d: %s%s", exit, out, errs)
	}
	op.until("the plan is paused after the metadata migration", 2*time.Minute, func() bool {
		exit, _, _ := op.ask("migration", "compare", op.name)
		return exit == 0 && op.status().RunStatus == status.Paused
	})
	zk := connectZooKeeper(t, c)
	for _, path := range []string{"/0/state", "/0", ""} {
		if err := zk.Delete("/brokers/topics/ledger/partitions"+path, -1); err != nil {
			t.Fatal(err)
		}
	}
	op.ask("resume", op.name)

	// Each restart changes the partition, which dual write must now be able to store.
	op.drive(5*time.Minute, offers("dual-write"))
	if !op.repaired("ledger-0") {
		t.Error("the journal does not have the repair")
	}
	if exit, out, errs := op.ask("migration", "compare", op.name); exit != 0 {
		t.Errorf("compare exited %d: %s%s", exit, out, errs)
	}
}

func (op *operator) repaired(partition string) bool {
	for _, e := range op.events(0) {
		if r := e.Body.Repair; r != nil && mentionsAll(r.Partitions, partition) {
			return true
		}
	}
	return false
}

// ZooKeeper is left as by a controller that dies while it writes the second partition of a new topic.
func TestMissingState_AfterAControllerCrashNoLongerFailsEveryFullSync(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "1m"})
	nodes := op.drive(5*time.Minute, offers("hybrid")).Nodes
	leader := nodes[slices.IndexFunc(nodes, func(n status.Node) bool { return n.Leader })].ID
	k, zk := newKRaft(t, c), connectZooKeeper(t, c)
	before, _, err := zk.Get("/migration")
	k.must(err)
	_, err = k.admin.CreateTopic(t.Context(), 2, 3, nil, "ledger")
	k.must(err)
	k.verifyTopics()

	op.kill()
	for _, path := range []string{"/1/state", "/1"} {
		k.must(zk.Delete("/brokers/topics/ledger/partitions"+path, -1))
	}
	_, err = zk.Set("/migration", before, -1) // the new version also fences the controller's further writes
	k.must(err)
	k.must(c.Kill(t.Context(), fmt.Sprint(leader)))
	k.must(c.Start(t.Context(), fmt.Sprint(leader)))
	op.start()

	begun := time.Now()
	op.until("the repair is in the journal", 5*time.Minute, func() bool { return op.repaired("ledger-1") })
	t.Logf("repaired after %s: %+v", time.Since(begun), op.status().Story)
	op.until("the next plan is offered again", 3*time.Minute, func() bool { return offers("hybrid")(op.status()) })
	t.Logf("dual write resumed after %s", time.Since(begun))
	k.verifyTopics()
	if exit, out, errs := op.ask("migration", "compare", op.name); exit != 0 {
		t.Errorf("compare exited %d: %s%s", exit, out, errs)
	}
}
