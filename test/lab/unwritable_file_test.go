package lab_test

import (
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

func TestImmutableFile_BlocksPreflightAndTheStop(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	y := quick()
	y.Name = "payments"
	op := newOperator(t, c, y)
	files, _ := filepath.Glob(filepath.Join(c.Dir(), "nodes", "?", "server.properties"))
	chattr := func(change string) {
		if out, err := exec.Command("chattr", append([]string{change}, files...)...).CombinedOutput(); err != nil {
			t.Fatalf("chattr needs root and the brokers' files %q: %s", files, out)
		}
	}
	t.Cleanup(func() { chattr("-i") })

	chattr("+i")
	exit, out, errs := runMigratorWith(t.Context(), t, nil, "preflight", "--config", op.config)
	if exit == 0 || !mentionsAll(out, "MIG475", "immutable") {
		t.Errorf("preflight exited %d:\n%s%s", exit, out, errs)
	}
	chattr("-i")

	op.drive(5*time.Minute, complete(cluster.Initial))
	before := op.starts(c.BrokerIDs())
	chattr("+i")
	op.blockedBy(plan.Roll, "could not be replaced", "immutable")
	op.startedSince(before, 0)
	chattr("-i")
	op.must("retry", op.name)
	op.drive(8*time.Minute, complete(cluster.Load))
	op.startedSince(before, 1)
}
