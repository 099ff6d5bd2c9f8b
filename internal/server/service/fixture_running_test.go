package service

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// Release 1.2.0 wrote the fixtures "hybrid", "restoration" and "scheduled" with these three functions.

// stopInHybrid stops the service without a pause, after the first broker of hybrid has been restarted.
func stopInHybrid(t *testing.T, sim *simcluster.Cluster, dir string) {
	t.Helper()
	serveUntil(t, sim, dir, func(_ *orchestrate.Machine, st status.Status) bool {
		return st.Step != nil && st.Plan.Name == "hybrid" && st.Step.StoppedNode()
	})
}

// stopInRestoration lets broker 1 exit in hybrid, and stops the service while it restores that broker.
func stopInRestoration(t *testing.T, sim *simcluster.Cluster, dir string) {
	t.Helper()
	serveUntil(t, sim, dir, offers("hybrid"))
	sim.RejectChanges(1)
	serveUntilEvenBlocked(t, sim, dir, func(_ *orchestrate.Machine, st status.Status) bool {
		return st.Step != nil && st.Plan.Name == plan.NodeRestore && st.Step.StoppedNode()
	})
}

// scheduleLoad approves load for a later time.
func scheduleLoad(t *testing.T, sim *simcluster.Cluster, dir string, at time.Time) {
	t.Helper()
	serveUntil(t, sim, dir, func(m *orchestrate.Machine, st status.Status) bool {
		if !offers("load")(m, st) {
			return false
		}
		c := orchestrate.Command{Verb: orchestrate.Advance, Actor: "alice", Digest: st.Plan.Digest, At: at}
		return m.Do(t.Context(), c) == nil
	})
}

// runUntilOffer returns the plans that run before the first one that needs an approval, and that one.
// It retries the block that follows a restoration.
func runUntilOffer(t *testing.T, sim *simcluster.Cluster, dir string) (ran []string, offered string) {
	t.Helper()
	st := serveUntilEvenBlocked(t, sim, dir, func(m *orchestrate.Machine, st status.Status) bool {
		if st.Plan != nil && st.Plan.Running {
			ran = slices.Compact(append(ran, st.Plan.Name))
		}
		if st.RunStatus == status.Blocked {
			if !slices.Contains(ran, plan.NodeRestore) {
				t.Fatal(st.Detail)
			}
			sim.AcceptChanges()
			_ = m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Retry, Actor: "alice"}) // repeated with the next status
		}
		return st.RunStatus == status.NeedsApproval
	})
	return ran, st.Plan.Name
}

func TestDataDirectoryOf9467a68b_ContinuesWithoutANewApproval(t *testing.T) {
	const scheduledAfter = 70 * time.Minute
	for name, tt := range map[string]struct {
		prepare func(*testing.T, *simcluster.Cluster, string)
		ran     []string
		offered string
	}{
		"hybrid":      {stopInHybrid, []string{"hybrid"}, "dual-write"},
		"restoration": {stopInRestoration, []string{plan.NodeRestore, "hybrid"}, "dual-write"},
		"scheduled": {func(t *testing.T, sim *simcluster.Cluster, dir string) {
			scheduleLoad(t, sim, dir, time.Now().Add(scheduledAfter))
		}, []string{"load"}, "hybrid"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				sim := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second})
				tt.prepare(t, sim, t.TempDir())
				sim.ForgetJournal()
				time.Sleep(scheduledAfter - 5*time.Minute) // virtual: past the fixture's last entry

				dir := unpackFixture(t, "9467a68b", name)
				if ran, offered := runUntilOffer(t, sim, dir); !slices.Equal(ran, tt.ran) || offered != tt.offered {
					t.Fatalf("the plans %q ran before the offer of %s, want %q and %s", ran, offered, tt.ran, tt.offered)
				}
				serveUntil(t, sim, dir, func(_ *orchestrate.Machine, st status.Status) bool { return st.RunStatus == status.Finished })
				if broken := sim.Violations(); len(broken) > 0 {
					t.Errorf("the simulator's rules were broken: %v", broken)
				}
			})
		})
	}
}

// stopAfterProtectedStop wrote the fixtures of formats 3 to 5. The second stop of hybrid has a connection limit.
func stopAfterProtectedStop(t *testing.T, dir string) *simcluster.Cluster {
	t.Helper()
	topics := []simcluster.Topic{{Name: "clicks", Partitions: 6, Replicas: 3, MinISR: 2}}
	sim := simcluster.New(simcluster.Options{Name: "payments", Seed: 1, Soak: time.Second, Topics: topics, AcksOne: "clicks"})
	serveUntil(t, sim, dir, func(_ *orchestrate.Machine, st status.Status) bool {
		inHybrid := st.Step != nil && st.Plan.Name == "hybrid"
		return inHybrid && st.Step.StoppedNode() && st.Step.Batch[0] == 2
	})
	return sim
}

func TestDataDirectoryOfFormats3To5_ContinuesAfterAProtectedStop(t *testing.T) {
	t.Parallel()
	for _, commit := range []string{"03f81d5c", "6176c55a", "4e6b9062"} {
		continuesAfterAProtectedStop(t, commit)
	}
}

func continuesAfterAProtectedStop(t *testing.T, commit string) {
	synctest.Test(t, func(t *testing.T) {
		sim := stopAfterProtectedStop(t, t.TempDir())
		sim.ForgetJournal()
		time.Sleep(time.Hour) // virtual: past the fixture's last entry

		dir := unpackFixture(t, commit, "hybrid")
		if ran, offered := runUntilOffer(t, sim, dir); !slices.Equal(ran, []string{"hybrid"}) || offered != "dual-write" {
			t.Fatalf("the plans %q ran before the offer of %s", ran, offered)
		}
		serveUntil(t, sim, dir, func(_ *orchestrate.Machine, st status.Status) bool { return st.RunStatus == status.Finished })
		if broken := sim.Violations(); len(broken) > 0 {
			t.Errorf("the simulator's rules were broken: %v", broken)
		}
	})
}
