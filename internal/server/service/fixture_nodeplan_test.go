package service

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/datadir/schema"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// In the fixture "node-plan" of dee25b82, a topic ID was repaired before load. After load, partition
// states were repaired, ZooKeeper was down for 40 s, and stopInNodePlan ran.

func offers(name string) func(*orchestrate.Machine, status.Status) bool {
	return func(_ *orchestrate.Machine, st status.Status) bool {
		return st.RunStatus == status.NeedsApproval && st.Plan.Name == name
	}
}

// approveShown sends a command, and then approves the plan that it has shown.
func approveShown(t *testing.T, m *orchestrate.Machine, c orchestrate.Command) {
	t.Helper()
	var shown *orchestrate.Refusal
	if err := m.Do(t.Context(), c); !errors.As(err, &shown) || shown.Plan == nil {
		t.Fatalf("no plan was shown: %v", err)
	}
	c.Digest = shown.Plan.Digest
	if err := m.Do(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// stopInNodePlan replaces broker 2 after load, and stops the service while that broker catches up.
func stopInNodePlan(t *testing.T, sim *simcluster.Cluster, dir string) {
	t.Helper()
	serveUntil(t, sim, dir, func(m *orchestrate.Machine, st status.Status) bool {
		if !offers("hybrid")(m, st) {
			return false
		}
		sim.WipeDisk(2)
		sim.Lag(2, true)
		approveShown(t, m, orchestrate.Command{Verb: orchestrate.Node, Actor: "alice", Kind: "replace", Node: new(int32(2))})
		time.Sleep(30 * time.Second) // virtual
		return true
	})
}

func TestReleasedDataDirectory_ContinuesItsNodePlan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second})
		stopInNodePlan(t, sim, t.TempDir())
		asProvisionedByRelease10(t, sim)
		sim.Lag(2, false)
		time.Sleep(time.Hour) // virtual: past the fixture's last entry
		var plans []string
		serveUntil(t, sim, unpackFixture(t, "dee25b82", "node-plan"), func(_ *orchestrate.Machine, st status.Status) bool {
			if st.Canceled != nil {
				t.Fatalf("a plan was canceled: %+v", *st.Canceled)
			}
			if st.Plan != nil && st.Plan.Running {
				plans = slices.Compact(append(plans, st.Plan.Name))
			}
			return st.RunStatus == status.Finished
		})
		if want := []string{plan.NodeReplace, "hybrid", "dual-write", "finalize"}; !slices.Equal(plans, want) {
			t.Errorf("the plans %q ran, want %q", plans, want)
		}
		if broken := sim.Violations(); len(broken) > 0 {
			t.Errorf("the simulator's rules were broken: %v", broken)
		}
	})
}

func TestDataDirectoryOfDee25b82_KeepsItsRepairsAndIncidents(t *testing.T) {
	entries, err := start(t, unpackFixture(t, "dee25b82", "node-plan"), "payments").Journal("payments", 0)
	if err != nil {
		t.Fatal(err)
	}
	events, err := schema.Events(entries)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, e := range events {
		if r := e.Body.Repair; r != nil {
			got = append(got, "repair "+r.TopicIDs+r.Result+r.Partitions)
		}
		if c := e.Body.Condition; c != nil {
			got = append(got, fmt.Sprint(e.Kind, " ", c.ID))
		}
	}
	want := []string{
		"repair orders=topic0000000000000001A", "repair done",
		"raised safety-alarm", "repair orders-0, orders-1, orders-2, orders-3, orders-4, orders-5", "cleared safety-alarm",
		"raised zookeeper-unavailable", "cleared zookeeper-unavailable",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
