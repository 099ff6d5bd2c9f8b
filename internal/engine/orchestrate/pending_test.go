package orchestrate_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/statusdoc"
)

// requestRevert gives the first approval and returns the command for the second.
func requestRevert(t *testing.T, r *fixture, to cluster.Phase) orchestrate.Command {
	t.Helper()
	revert := orchestrate.Command{Verb: orchestrate.Revert, To: to}
	revert.Digest = requireRefusal(t, r.tryAs("ann", revert), "no-digest").Plan.Digest
	r.must(r.tryAs("ann", revert))
	return revert
}

func TestPendingRevert_ReplacesTheForwardPlan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _, offered := runUntilFinalize(t, withTwoApprovals)
		revert := requestRevert(t, r, cluster.Load)
		s := r.m.Status()
		if label, _ := s.Label(); label != status.StateNeedsApproval || s.Story.State != status.StoryYourTurn || s.Plan != nil {
			t.Errorf("label %q, state %s, plan %v", label, s.Story.State, s.Plan)
		}
		if want := "migrator revert simulated --to load"; s.Story.Act.CLI != want || !strings.Contains(statusdoc.Of(s).Next, want) {
			t.Errorf("the second approver is told %q and %q, want %q", s.Story.Act.CLI, statusdoc.Of(s).Next, want)
		}
		r.requireNoWaveOffers()
		for _, forward := range []orchestrate.Command{{Verb: orchestrate.Advance, Digest: offered.Plan.Digest}, {Verb: orchestrate.Drill, Kind: "clean"}} {
			_ = requireRefusal(t, r.tryAs("bob", forward), "revert-pending")
		}
		override := orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.Parity, Reason: "known"}
		_ = requireRefusal(t, r.tryAs("bob", override), "not-failing") // an override alone does not go forward
		override.Digest = offered.Plan.Digest
		_ = requireRefusal(t, r.tryAs("bob", override), "usage")
		if err := r.tryAs("bob", revert); err != nil || r.m.Status().RunStatus != status.Reverting {
			t.Errorf("after the second approval: %v, %s", err, r.m.Status().Detail)
		}
	})
}

func TestPendingRevert_HoldsARollUntilItIsWithdrawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newFixture(t, simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore())
		// No plan waits for an approval, so only the pending revert holds the migration.
		automatic := func(m *config.Migration) { withTwoApprovals(m); m.Approve = []cluster.Phase{cluster.Finalize} }
		tr.start(withConfig(automatic))
		tr.pauseAfterFirstBroker("hybrid")
		requestRevert(t, tr, cluster.Initial)
		tr.do(orchestrate.Command{Verb: orchestrate.Resume})
		tr.restart(withConfig(automatic))
		if moved, s := tr.await(10*time.Minute, func(s status.Status) bool { return s.Step != nil || !s.Approvals.Pending() }); moved {
			t.Fatalf("the migration went on: %s", s.Detail)
		}
		withdraw := orchestrate.Command{Verb: orchestrate.Withdraw}
		_ = requireRefusal(t, tr.m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Withdraw, Actor: "otto", Role: config.Operator}), "role")
		if err := tr.tryAs("bob", withdraw); err != nil {
			t.Fatal(err)
		}
		_ = requireRefusal(t, tr.tryAs("bob", withdraw), "nothing-pending")
		if moved, s := tr.await(time.Minute, func(s status.Status) bool { return s.RunStatus != status.Paused }); moved {
			t.Fatalf("withdraw let the plan continue: %s", s.Detail)
		}
		tr.do(orchestrate.Command{Verb: orchestrate.Resume})
		if ok, s := tr.await(time.Hour, isOffered("finalize")); !ok {
			t.Errorf("the migration did not continue: %s", s.Detail)
		}
	})
}

func TestPendingRevert_AChangedPlanNeedsTwoNewApprovals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := newFixture(t, simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()).start(withConfig(withTwoApprovals))
		tr.reachUnblocked(isOffered("dual-write"))
		revert := requestRevert(t, tr, cluster.Load)
		tr.restart(withConfig(func(m *config.Migration) { withTwoApprovals(m); m.Gates.StepTimeout *= 2 })) // the digest covers it
		revert.Digest = requireRefusal(t, tr.tryAs("bob", revert), "stale-digest").Plan.Digest
		if s := tr.m.Status(); s.Plan != nil || !s.Approvals.By("ann") {
			t.Errorf("the rejected command released the migration: %s", s.Detail)
		}
		if err := tr.tryAs("bob", revert); err != nil {
			t.Fatal(err)
		}
		if s := tr.m.Status(); s.RunStatus == status.Reverting || !s.Approvals.By("bob") {
			t.Errorf("%s, approvals %+v", s.RunStatus, s.Approvals)
		}
	})
}
