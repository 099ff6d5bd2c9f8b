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
func runUntilFinalize(t *testing.T, cfg func(*config.Migration)) (*run, *simcluster.Store, status.Status) {
	t.Helper()
	c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
	m := c.Migration()
	if cfg != nil {
		cfg(&m)
	}
	r := beginWith(t, m, c, s, afterEntry, nil)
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
		defer r.end()
		as := func(role config.Role, c orchestrate.Command) error {
			c.Actor, c.Role, c.Confirm = "otto", role, s.Name
			return r.m.Do(t.Context(), c)
		}
		_ = requireRefusal(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}), "role")
		revert := requireRefusal(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load}), "no-digest")
		_ = requireRefusal(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load, Digest: revert.Plan.Digest}), "role")
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval {
			t.Fatalf("a rejected command started a plan: %s", now.Headline)
		}
		if err := as(config.Approver, orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}); err != nil {
			t.Errorf("the approver was rejected: %v", err)
		}
	})
}

func withTwoApprovals(m *config.Migration) {
	m.Approvals, m.Approvers = 2, []string{"ann", "bob", "carol"}
}

// doAsApprover sends a command as the named approver.
func doAsApprover(t *testing.T, r *run, name string, c orchestrate.Command) error {
	t.Helper()
	c.Actor, c.From, c.Role, c.Confirm = name, "10.0.0.7", config.Approver, r.m.Status().Name
	return r.m.Do(t.Context(), c)
}

func TestApproval_FinalizeRequiresTwoUsers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, s, last := runUntilFinalize(t, withTwoApprovals)
		defer r.end()
		approve := orchestrate.Command{Verb: orchestrate.Advance, Digest: last.Plan.Digest}
		anonymousErr := r.m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Actor: "MIGRATOR_TOKEN", Digest: last.Plan.Digest, Confirm: last.Name})
		_ = requireRefusal(t, anonymousErr, "role")
		for _, ann := range []string{"ann", "ann", "Ann"} { // the same user counts once
			if err := doAsApprover(t, r, ann, approve); err != nil {
				t.Fatal(err)
			}
			now := r.m.Status()
			if now.RunStatus != status.NeedsApproval || !now.Approvals.Half(last.Plan.Digest) || now.Approvals.Awaited != "bob or carol" {
				t.Fatalf("after ann: %s, approvals %+v", now.RunStatus, now.Approvals)
			}
		}
		// The first approval survives a restart of the service.
		if first := fold(t, s).Agreed; first == nil || first.By != "ann" || first.From != "10.0.0.7" {
			t.Fatalf("first approval in the journal: %+v", first)
		}
		if err := doAsApprover(t, r, "bob", approve); err != nil {
			t.Fatal(err)
		}
		if now := r.m.Status(); now.RunStatus != status.Executing || now.Plan.Phase != cluster.Finalize || now.Approvals != nil {
			t.Errorf("after bob: %s, %s, approvals %+v", now.RunStatus, now.Headline, now.Approvals)
		}
		if run := fold(t, s).Run; run == nil || run.Actor != "bob" {
			t.Errorf("run in the journal: %+v", run)
		}
	})
}

func TestApproval_RevertRequiresTwoUsers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _, _ := runUntilFinalize(t, withTwoApprovals)
		defer r.end()
		revert := orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load}
		revert.Digest = requireRefusal(t, doAsApprover(t, r, "ann", revert), "no-digest").Plan.Digest
		if err := doAsApprover(t, r, "ann", revert); err != nil {
			t.Fatal(err)
		}
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval || now.Approvals.Text() != "ann approved the revert to load; it still needs approval by bob or carol" {
			t.Fatalf("after ann: %s, %+v", now.RunStatus, now.Approvals)
		}
		if err := doAsApprover(t, r, "bob", revert); err != nil {
			t.Fatal(err)
		}
		if now := r.m.Status(); now.RunStatus != status.Reverting {
			t.Errorf("after bob: %s, %s", now.RunStatus, now.Headline)
		}
	})
}

// The plan changes after Ann has approved it.
func TestApproval_ExpiresWhenDigestChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		cfg := c.Migration()
		withTwoApprovals(&cfg)
		r := beginWith(t, cfg, c, s, afterEntry, nil)
		_, last := r.forth(turn{offered: cluster.Finalize})
		approve := orchestrate.Command{Verb: orchestrate.Advance, Digest: last.Plan.Digest}
		if err := doAsApprover(t, r, "ann", approve); err != nil {
			t.Fatal(err)
		}
		r.end()
		cfg.Gates.StepTimeout *= 2 // the digest covers this timeout
		r = beginWith(t, cfg, c, s, afterEntry, nil)
		defer r.end()
		ok, now := r.until(status.NeedsApproval, time.Minute)
		if !ok || now.Plan.Digest == last.Plan.Digest || now.Approvals == nil || len(now.Approvals.Given) > 0 {
			t.Fatalf("offered again %t, approvals %+v", ok, now.Approvals)
		}
		_ = requireRefusal(t, doAsApprover(t, r, "bob", approve), "stale-digest")
		approve.Digest = now.Plan.Digest
		if err := doAsApprover(t, r, "bob", approve); err != nil {
			t.Fatal(err)
		}
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval || !now.Approvals.By("bob") || now.Approvals.By("ann") {
			t.Errorf("after only bob approved: %s, approvals %+v", now.RunStatus, now.Approvals)
		}
	})
}
