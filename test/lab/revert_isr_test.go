package lab_test

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
	"migrator/internal/zkread"
)

// Unless the revert raises the leader epochs, the broker never rejoins the ISR, and the roll waits.
func TestRevert_ABrokerRejoinsAlthoughStateVersionsAreAhead(t *testing.T) {
	nightly(t)
	t.Parallel()
	const broker = "3"
	c := startCluster(t, lab.Options{})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m"})
	originals := op.files(c.BrokerIDs())
	op.drive(5*time.Minute, complete(cluster.Load))
	op.advanceStateVersions()
	if err := c.Stop(t.Context(), broker); err != nil {
		t.Fatal(err)
	}
	op.approveRevert()
	op.until("a broker is the controller", 3*time.Minute, func() bool {
		w := op.status().Window
		return w != nil && !w.Open
	})
	if err := c.Start(t.Context(), broker); err != nil {
		t.Fatal(err)
	}
	op.drive(3*time.Minute, reverted)
	op.isPlainZooKeeper(originals)
	op.comparedTheFinalLog()
}

// advanceStateVersions rewrites the state znodes unchanged, as the full syncs of several failovers can.
func (op *operator) advanceStateVersions() {
	conn := connectZooKeeper(op.t, op.c)
	for partition := range int32(3) {
		for range 10 {
			path := zkread.StatePath("__migrator_canary", partition)
			data, stat, err := conn.Get(path)
			if err == nil {
				_, err = conn.Set(path, data, stat.Version)
			}
			if err != nil {
				op.t.Fatal(err)
			}
		}
	}
}
