package lab_test

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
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
	if exit, out, errs := op.ask("pause", op.name); exit != 0 {
		t.Fatalf("pause exited %d: %s%s", exit, out, errs)
	}
	op.until("the plan is paused after the metadata migration", 2*time.Minute, func() bool {
		exit, _, _ := op.ask("compare", op.name)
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
	repairs := op.outcomesOf(plan.CreateStates)
	if !slices.ContainsFunc(repairs, func(o record.Outcome) bool { return o.OK && mentionsAll(o.Detail, "ledger-0") }) {
		t.Errorf("the journal does not have the repair: %+v", repairs)
	}
	if exit, out, errs := op.ask("compare", op.name); exit != 0 {
		t.Errorf("compare exited %d: %s%s", exit, out, errs)
	}
}
