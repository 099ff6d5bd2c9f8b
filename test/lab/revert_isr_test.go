package lab_test

import (
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// The failover puts the versions of the state znodes ahead of the partition epochs. Unless the
// revert raises the leader epochs, the broker never rejoins the ISR, and the roll cannot begin.
func TestRevert_ABrokerThatWasDownRejoinsAfterAFailover(t *testing.T) {
	nightly(t)
	t.Parallel()
	const broker = "3"
	c := startCluster(t, lab.Options{})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m"})
	originals := op.files(c.BrokerIDs())
	op.drive(5*time.Minute, complete(cluster.Load))
	op.forceElection()
	if err := c.Stop(t.Context(), broker); err != nil {
		t.Fatal(err)
	}
	op.until("the revert is approved", time.Minute, func() bool { // the plan changes when the stop is seen
		exit, _, _ := op.run("revert", op.name, "--to", "initial", "--digest", op.wayBack(cluster.Initial).Digest, "--confirm", op.name)
		return exit == 0
	})
	op.until("a broker is the controller", 3*time.Minute, func() bool {
		w := op.status().Window
		return w != nil && !w.Open
	})
	if err := c.Start(t.Context(), broker); err != nil {
		t.Fatal(err)
	}
	op.until("the revert has ended", 5*time.Minute, func() bool {
		s := op.status()
		if s.RunStatus == status.Blocked {
			t.Fatalf("blocked: %+v", *s.Blocked)
		}
		return s.RunStatus == status.NeedsApproval && s.Phase != nil && *s.Phase == cluster.Initial
	})
	op.isPlainZooKeeper(originals)
	op.comparedTheFinalLog()
}
