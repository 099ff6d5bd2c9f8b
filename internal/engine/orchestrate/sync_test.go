package orchestrate_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// withManyUsers runs a test on a cluster where Kafka reads silently for more than 30 s, and syncs for minutes.
func withManyUsers(t *testing.T, test func(*fixture)) {
	t.Parallel()
	simulate(t, simcluster.Options{Seed: 1, Soak: 2 * time.Minute,
		Topics: []simcluster.Topic{{Name: "orders", Partitions: 3, Replicas: 3, MinISR: 2}},
		Size:   facts.ZKSize{Users: 20_000, ACLResources: 20_000, Read: time.Millisecond, Write: 2 * time.Millisecond}}, test)
}

// reachQuietly fails the test for an alert or a block on the way.
func (f *fixture) reachQuietly(good func(status.Status) bool) status.Status {
	f.t.Helper()
	alerts := func(s status.Status) bool { return s.Severity != status.SeverityNone || s.Blocked != nil }
	s := f.reach(func(s status.Status) bool { return alerts(s) || good(s) })
	if alerts(s) {
		f.t.Fatalf("a false alarm: %+v\n%+v\n%s", s.Story, s.Conditions(), tail(f.store, 6))
	}
	return s
}

func syncs(s status.Status) bool {
	return s.Story.Problem == status.MetadataSync
}

// failOver causes an election that migrator has not planned.
func (f *fixture) failOver() {
	nodes := f.m.Status().Nodes
	id := nodes[slices.IndexFunc(nodes, func(n status.Node) bool { return n.Leader })].ID
	f.c.Crash(id, false)
	time.Sleep(5 * time.Second)
	f.c.Repair(id)
}

func TestSync_OutlastsItsEstimateAndTheStepTimeoutWithoutAnAlarm(t *testing.T) {
	withManyUsers(t, func(h *fixture) {
		h.c.ImpairSync(5, 0)
		for _, step := range h.reach(isOffered("load")).Plan.Steps {
			if step.ID == "copy" && (len(step.Warnings) != 1 || *step.Expected < 120) {
				h.t.Errorf("the plan expects %.0f s, and warns %q", *step.Expected, step.Warnings)
			}
		}
		h.reachQuietly(syncs)
		begun := time.Now()
		if h.reachQuietly(isOffered("hybrid")); time.Since(begun) < h.c.Migration().Gates.StepTimeout {
			h.t.Fatalf("the sync took only %s", time.Since(begun))
		}
		h.c.ImpairSync(1, 0)
		h.reachQuietly(func(s status.Status) bool { return s.RunStatus == status.Finished })
	})
}

func TestSync_ANewServiceAndARevertStopNoBrokerBeforeItEnds(t *testing.T) {
	withManyUsers(t, func(h *fixture) {
		h.reach(func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) == 1 && s.Step != nil })
		h.do(orchestrate.Command{Verb: orchestrate.Pause})
		time.Sleep(time.Minute)
		h.failOver()
		h.kill().start()
		time.Sleep(20 * time.Second)
		starts := h.c.Starts()
		h.must(turnBack(h.t.Context(), h.m, "simulated", cluster.Load))
		if time.Sleep(2 * time.Minute); !maps.Equal(starts, h.c.Starts()) || !syncs(h.m.Status()) {
			h.t.Errorf("starts %v, then %v: %+v", starts, h.c.Starts(), h.m.Status().Story)
		}
		h.reachQuietly(isOffered("hybrid"))
	})
}

func TestSync_WithoutProgressIsCriticalUntilItContinues(t *testing.T) {
	for name, fault := range map[string]simcluster.SyncFault{"hangs": simcluster.SyncHangs, "repeats": simcluster.SyncRepeats} {
		t.Run(name, func(t *testing.T) {
			withManyUsers(t, func(h *fixture) {
				h.reachQuietly(syncs)
				h.c.ImpairSync(1, fault)
				s := h.reach(func(s status.Status) bool { return s.Critical() })
				if !slices.Contains(s.Problems[0].Gates, gates.SomeoneActs) || !strings.Contains(s.Story.ToDo, "gates.sync_stall_timeout") {
					h.t.Errorf("%+v", s.Problems)
				}
				h.c.ImpairSync(1, 0)
				h.reach(isOffered("hybrid"))
			})
		})
	}
}

func TestSync_AfterAnUnplannedElectionOnlyPausesTheSoak(t *testing.T) {
	withManyUsers(t, func(h *fixture) {
		before := h.reach(func(s status.Status) bool {
			return s.Step != nil && s.Step.Kind == plan.SoakEnd && s.Soak.ElapsedSeconds > 60
		})
		h.failOver()
		h.reachQuietly(syncs)
		if after := h.reachQuietly(func(s status.Status) bool { return !syncs(s) }); after.Soak.ElapsedSeconds < before.Soak.ElapsedSeconds {
			h.t.Errorf("the soak was reset: %+v", after.Soak)
		}
		h.reachQuietly(isOffered("finalize"))
	})
}
