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
)

// requestRevert gives the first approval and returns the command for the second.
func requestRevert(t *testing.T, r *run, to cluster.Phase) orchestrate.Command {
	t.Helper()
	revert := orchestrate.Command{Verb: orchestrate.Revert, To: to}
	revert.Digest = requireRefusal(t, doAsApprover(t, r, "ann", revert), "no-digest").Plan.Digest
	if err := doAsApprover(t, r, "ann", revert); err != nil {
		t.Fatal(err)
	}
	return revert
}

func TestPendingRevert_ReplacesTheForwardPlan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _, offered := runUntilFinalize(t, withTwoApprovals)
		defer r.end()
		revert := requestRevert(t, r, cluster.Load)
		s := r.m.Status()
		if label, _ := s.Label(); label != status.StateNeedsApproval || s.Story.State != status.StoryYourTurn || s.Plan != nil {
			t.Errorf("label %q, state %s, plan %v", label, s.Story.State, s.Plan)
		}
		if want := "migrator revert simulated --to load"; s.Story.Act.CLI != want || !strings.Contains(s.Next, want) {
			t.Errorf("the second approver is told %q and %q, want %q", s.Story.Act.CLI, s.Next, want)
		}
		for _, forward := range []orchestrate.Command{{Verb: orchestrate.Advance, Digest: offered.Plan.Digest}, {Verb: orchestrate.Drill, Kind: "clean"}} {
			_ = requireRefusal(t, doAsApprover(t, r, "bob", forward), "revert-pending")
		}
		override := orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.Parity, Reason: "known"}
		_ = requireRefusal(t, doAsApprover(t, r, "bob", override), "not-failing") // an override alone does not go forward
		override.Digest = offered.Plan.Digest
		_ = requireRefusal(t, doAsApprover(t, r, "bob", override), "revert-pending")
		if err := doAsApprover(t, r, "bob", revert); err != nil || r.m.Status().RunStatus != status.Reverting {
			t.Errorf("after the second approval: %v, %s", err, r.m.Status().Detail)
		}
	})
}

func TestPendingRevert_HoldsARollUntilItIsWithdrawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tr := &upgradeFixture{t: t, c: simcluster.New(simcluster.Options{Seed: 1}), s: simcluster.NewStore()}
		// No plan waits for an approval, so only the pending revert holds the migration.
		automatic := func(m *config.Migration) { withTwoApprovals(m); m.Approve = []cluster.Phase{cluster.Finalize} }
		tr.start(automatic)
		defer func() { tr.end() }()
		tr.pauseAfterFirstBroker("hybrid")
		requestRevert(t, tr.run, cluster.Initial)
		tr.do(orchestrate.Command{Verb: orchestrate.Resume})
		tr.end()
		tr.start(automatic)
		if moved, s := tr.await(10*time.Minute, func(s status.Status) bool { return s.Step != nil || !s.Approvals.Pending() }); moved {
			t.Fatalf("the migration went on: %s", s.Detail)
		}
		withdraw := orchestrate.Command{Verb: orchestrate.Withdraw}
		_ = requireRefusal(t, tr.m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Withdraw, Actor: "otto", Role: config.Operator}), "role")
		if err := doAsApprover(t, tr.run, "bob", withdraw); err != nil {
			t.Fatal(err)
		}
		_ = requireRefusal(t, doAsApprover(t, tr.run, "bob", withdraw), "nothing-pending")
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
		tr := &upgradeFixture{t: t, c: simcluster.New(simcluster.Options{Seed: 1}), s: simcluster.NewStore()}
		tr.start(withTwoApprovals)
		defer func() { tr.end() }()
		tr.advanceUntil(isOffered("dual-write"))
		revert := requestRevert(t, tr.run, cluster.Load)
		tr.end()
		tr.start(func(m *config.Migration) { withTwoApprovals(m); m.Gates.StepTimeout *= 2 }) // the digest covers it
		revert.Digest = requireRefusal(t, doAsApprover(t, tr.run, "bob", revert), "stale-digest").Plan.Digest
		if s := tr.m.Status(); s.Plan != nil || !s.Approvals.By("ann") {
			t.Errorf("the rejected command released the migration: %s", s.Detail)
		}
		if err := doAsApprover(t, tr.run, "bob", revert); err != nil {
			t.Fatal(err)
		}
		if s := tr.m.Status(); s.RunStatus == status.Reverting || !s.Approvals.By("bob") {
			t.Errorf("%s, approvals %+v", s.RunStatus, s.Approvals)
		}
	})
}
