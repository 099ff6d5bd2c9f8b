package orchestrate_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

func requireRefusal(t *testing.T, err error, code string) *orchestrate.Refusal {
	t.Helper()
	var r *orchestrate.Refusal
	if !errors.As(err, &r) || r.Code != code {
		t.Fatalf("got %v, want a rejection with code %s", err, code)
	}
	return r
}

// runUntilFinalize runs a migration until the finalize plan is ready for approval.
func runUntilFinalize(t *testing.T, cfg func(*config.Migration)) (*fixture, *simcluster.Store, status.Status) {
	t.Helper()
	c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
	m := c.Migration()
	if cfg != nil {
		cfg(&m)
	}
	r := newFixture(t, c, s).start(withMigration(m))
	ok, last := r.forth(turn{offered: cluster.Finalize})
	if !ok {
		r.end()
		t.Fatalf("finalize is not offered: %s", last.Detail)
	}
	return r, s, last
}

func TestApproval_OperatorCannotApproveFinalizeOrRevert(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _, s := runUntilFinalize(t, nil)
		as := func(role config.Role, c orchestrate.Command) error {
			c.Actor, c.Role, c.Confirm = "otto", role, s.Name
			return r.m.Do(t.Context(), c)
		}
		_ = requireRefusal(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}), "role")
		revert := requireRefusal(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load}), "no-digest")
		_ = requireRefusal(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load, Digest: revert.Plan.Digest}), "role")
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval {
			t.Fatalf("a rejected command started a plan: %s", now.Story.Headline)
		}
		if err := as(config.Approver, orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}); err != nil {
			t.Errorf("the approver was rejected: %v", err)
		}
	})
}

func withTwoApprovals(m *config.Migration) {
	m.Approvals, m.Approvers = 2, []string{"ann", "bob", "carol"}
}

func TestApproval_FinalizeRequiresTwoUsers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, s, last := runUntilFinalize(t, withTwoApprovals)
		approve := orchestrate.Command{Verb: orchestrate.Advance, Digest: last.Plan.Digest}
		anonymousErr := r.m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Actor: "MIGRATOR_TOKEN", Digest: last.Plan.Digest, Confirm: last.Name})
		_ = requireRefusal(t, anonymousErr, "role")
		for _, ann := range []string{"ann", "ann", "Ann"} { // the same user counts once
			r.must(r.tryAs(ann, approve))
			now := r.m.Status()
			if now.RunStatus != status.NeedsApproval || !now.Approvals.Half(last.Plan.Digest) || now.Approvals.Awaited != "bob or carol" {
				t.Fatalf("after ann: %s, approvals %+v", now.RunStatus, now.Approvals)
			}
		}
		// The first approval survives a restart of the service.
		if first := fold(t, s).Agreed; first == nil || first.By != "ann" || first.From != "10.0.0.7" {
			t.Fatalf("first approval in the journal: %+v", first)
		}
		r.must(r.tryAs("bob", approve))
		if now := r.m.Status(); now.RunStatus != status.Executing || now.Plan.Phase != cluster.Finalize || now.Approvals != nil {
			t.Errorf("after bob: %s, %s, approvals %+v", now.RunStatus, now.Story.Headline, now.Approvals)
		}
		if run := fold(t, s).Run; run == nil || run.Actor != "bob" {
			t.Errorf("run in the journal: %+v", run)
		}
	})
}

func TestApproval_RevertRequiresTwoUsers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _, _ := runUntilFinalize(t, withTwoApprovals)
		revert := orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load}
		revert.Digest = requireRefusal(t, r.tryAs("ann", revert), "no-digest").Plan.Digest
		r.must(r.tryAs("ann", revert))
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval || now.Approvals.Text() != "ann approved the revert to load; it still needs approval by bob or carol" {
			t.Fatalf("after ann: %s, %+v", now.RunStatus, now.Approvals)
		}
		r.must(r.tryAs("bob", revert))
		if now := r.m.Status(); now.RunStatus != status.Reverting {
			t.Errorf("after bob: %s, %s", now.RunStatus, now.Story.Headline)
		}
	})
}

// The plan changes after Ann has approved it.
func TestApproval_ExpiresWhenDigestChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		cfg := c.Migration()
		withTwoApprovals(&cfg)
		r := newFixture(t, c, s).start(withMigration(cfg))
		_, last := r.forth(turn{offered: cluster.Finalize})
		approve := orchestrate.Command{Verb: orchestrate.Advance, Digest: last.Plan.Digest}
		r.must(r.tryAs("ann", approve))
		r.end()
		cfg.Gates.StepTimeout *= 2 // the digest covers this timeout
		r.start(withMigration(cfg))
		ok, now := r.await(time.Minute, hasRunStatus(status.NeedsApproval))
		if !ok || now.Plan.Digest == last.Plan.Digest || now.Approvals == nil || len(now.Approvals.Given) > 0 {
			t.Fatalf("offered again %t, approvals %+v", ok, now.Approvals)
		}
		_ = requireRefusal(t, r.tryAs("bob", approve), "stale-digest")
		approve.Digest = now.Plan.Digest
		r.must(r.tryAs("bob", approve))
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval || !now.Approvals.By("bob") || now.Approvals.By("ann") {
			t.Errorf("after only bob approved: %s, approvals %+v", now.RunStatus, now.Approvals)
		}
	})
}
