// Package wide migrates a large simulated cluster with the real service. Its readers, executor and
// canary use as many sockets, files and commands as they would on a real cluster of that size.
package wide

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse"
	"migrator/internal/rehearse/simcluster"
	"migrator/test/simnodes"
	"migrator/test/simwire"
)

// startCluster starts a cluster with 100 partitions per topic and returns it with its
// configuration.
func startCluster(t testing.TB, brokers, racks, topics int) (*simcluster.Cluster, *simwire.Front, config.Migration) {
	t.Helper()
	o := simcluster.Options{Name: "wide", Brokers: brokers, ByRack: true, Racks: racks, Soak: time.Second, Seed: 1, Speed: 20}
	for i := range topics {
		o.Topics = append(o.Topics, simcluster.Topic{Name: fmt.Sprintf("topic-%04d", i), Partitions: 100, Replicas: 3, MinISR: 2})
	}
	c := simcluster.New(o)
	front, err := simwire.Serve(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(front.Close)
	nodes, err := simnodes.Make(c, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := nodes.Close(); err != nil {
			t.Error(err)
		}
	})
	m := c.Migration()
	front.Describe(&m)
	if err := nodes.Describe(&m); err != nil {
		t.Fatal(err)
	}
	m.Rehearsal, m.Roll.First = true, "rack"
	m.Gates.PollInterval, m.Gates.GoodPolls = 500*time.Millisecond, 1
	return c, front, m
}

// runRehearsal drives the service to a phase through its API, and optionally reverts.
func runRehearsal(t *testing.T, m config.Migration, to cluster.Phase, revert bool) {
	t.Helper()
	o := rehearse.Existing{File: config.File{Path: "migrations.yaml", Migrations: []config.Migration{m}}, Name: m.Name,
		Out: filepath.Join(t.TempDir(), "out"), To: to, Revert: revert, Patience: 5 * time.Minute, Stderr: t.Output()}
	if r, err := o.Rehearse(t.Context()); err != nil || r.Result != rehearse.Green {
		t.Fatalf("rehearsal to %s (revert: %t): %s: %v", to, revert, r.Result, err)
	}
}

// checkCluster verifies the brokers' mode, the topics, replication and the simulator's invariants.
func checkCluster(t *testing.T, c *simcluster.Cluster, mode cluster.Mode, topics int) simcluster.End {
	t.Helper()
	end := c.End()
	brokers, _ := c.NodeIDs()
	for _, id := range brokers {
		if end.Modes[id] != mode {
			t.Errorf("broker %d runs in mode %q, want %s", id, end.Modes[id], mode)
		}
	}
	if end.Short > 0 || len(end.Topics) != topics {
		t.Errorf("%d under-replicated partitions; %d topics in ZooKeeper and the metadata log, want %d", end.Short, len(end.Topics), topics)
	}
	if broken := c.Violations(); len(broken) > 0 {
		t.Errorf("invariant violations: %v", broken)
	}
	return end
}

func TestLargeCluster_MigrateRevertAndFinalize(t *testing.T) {
	if testing.Short() {
		t.Skip("takes minutes")
	}
	migrateRevertAndFinalize(t, 60, 4, 200)
}

// migrateRevertAndFinalize migrates to dual-write with both drills, reverts, and then completes the
// migration.
func migrateRevertAndFinalize(t *testing.T, brokers, racks, topics int) {
	c, _, m := startCluster(t, brokers, racks, topics)
	before := c.End()
	runRehearsal(t, m, cluster.DualWrite, true)
	reverted := checkCluster(t, c, cluster.ZK, topics+1) // including the canary topic
	for id, file := range before.Files {
		if reverted.Files[id] != file {
			t.Errorf("the revert did not restore the properties file of broker %d", id)
		}
	}
	runRehearsal(t, m, cluster.Finalize, false)
	if end := checkCluster(t, c, cluster.KRaft, topics); end.State != cluster.StatePostMigration {
		t.Errorf("the migration ended in state %s", end.State)
	}
}
