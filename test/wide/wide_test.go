// Package wide takes a large simulated cluster through the real service: its
// readers, its executor and its own client meet sockets, files and commands, as
// many as a large cluster has.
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

// stand makes a cluster of so many brokers in racks, with topics of a hundred
// partitions, and describes it as migrations.yaml would.
func stand(t testing.TB, brokers, racks, topics int) (*simcluster.Cluster, *simwire.Front, config.Migration) {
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

// rehearsed drives the service through its API up to a phase, and perhaps back.
func rehearsed(t *testing.T, m config.Migration, to cluster.Phase, back bool) {
	t.Helper()
	o := rehearse.Existing{File: config.File{Path: "migrations.yaml", Migrations: []config.Migration{m}}, Name: m.Name,
		Out: filepath.Join(t.TempDir(), "out"), To: to, Revert: back, Patience: 5 * time.Minute, Stderr: t.Output()}
	if r, err := o.Rehearse(t.Context()); err != nil || r.Result != rehearse.Green {
		t.Fatalf("up to %s, back %t: %s: %v", to, back, r.Result, err)
	}
}

// stands compares how all of the cluster stands with what is wanted.
func stands(t *testing.T, c *simcluster.Cluster, mode cluster.Mode, topics int) simcluster.End {
	t.Helper()
	end := c.End()
	brokers, _ := c.NodeIDs()
	for _, id := range brokers {
		if end.Modes[id] != mode {
			t.Errorf("broker %d runs in mode %q, want %s", id, end.Modes[id], mode)
		}
	}
	if end.Short > 0 || len(end.Topics) != topics {
		t.Errorf("%d partitions lack a replica; %d topics in both stores, want %d", end.Short, len(end.Topics), topics)
	}
	if broken := c.Violations(); len(broken) > 0 {
		t.Errorf("rules broken: %v", broken)
	}
	return end
}

func TestAWideClusterGoesThereAndBackAndToTheEnd(t *testing.T) {
	if testing.Short() {
		t.Skip("takes minutes")
	}
	journey(t, 60, 4, 200)
}

// journey is the way to dual-write with both drills, back, and forward to the end.
func journey(t *testing.T, brokers, racks, topics int) {
	c, _, m := stand(t, brokers, racks, topics)
	before := c.End()
	rehearsed(t, m, cluster.DualWrite, true)
	back := stands(t, c, cluster.ZK, topics+1) // and that of our client
	for id, file := range before.Files {
		if back.Files[id] != file {
			t.Errorf("the way back left broker %d another file than it had", id)
		}
	}
	rehearsed(t, m, cluster.Finalize, false)
	if end := stands(t, c, cluster.KRaft, topics); end.State != cluster.StatePostMigration {
		t.Errorf("the migration ended in state %s", end.State)
	}
}
