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

func refusedAs(t *testing.T, err error, code string) *orchestrate.Refusal {
	t.Helper()
	var r *orchestrate.Refusal
	if !errors.As(err, &r) || r.Code != code {
		t.Fatalf("got %v, want a refusal %s", err, code)
	}
	return r
}

// atFinalize is a migration whose last plan is offered.
func atFinalize(t *testing.T, cfg func(*config.Migration)) (*run, *simcluster.Store, status.Status) {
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

func TestAnOperatorApprovesNeitherFinalizeNorAWayBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _, s := atFinalize(t, nil)
		defer r.end()
		as := func(role config.Role, c orchestrate.Command) error {
			c.Actor, c.Role, c.Confirm = "otto", role, s.Name
			return r.m.Do(t.Context(), c)
		}
		refusedAs(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}), "role")
		back := refusedAs(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load}), "no-digest")
		refusedAs(t, as(config.Operator, orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load, Digest: back.Plan.Digest}), "role")
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval {
			t.Fatalf("something was started: %s", now.Headline)
		}
		if err := as(config.Approver, orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}); err != nil {
			t.Errorf("an approver: %v", err)
		}
	})
}

func two(m *config.Migration) {
	m.Approvals, m.Approvers = 2, []string{"ann", "bob", "carol"}
}

// says is a command of an approver.
func says(t *testing.T, r *run, name string, c orchestrate.Command) error {
	t.Helper()
	c.Actor, c.From, c.Role, c.Confirm = name, "10.0.0.7", config.Approver, r.m.Status().Name
	return r.m.Do(t.Context(), c)
}

func TestFinalizeWaitsForTwoDifferentPeople(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, s, last := atFinalize(t, two)
		defer r.end()
		approve := orchestrate.Command{Verb: orchestrate.Advance, Digest: last.Plan.Digest}
		nobody := r.m.Do(t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Actor: "MIGRATOR_TOKEN", Digest: last.Plan.Digest, Confirm: last.Name})
		refusedAs(t, nobody, "role")
		for _, ann := range []string{"ann", "ann", "Ann"} { // the same person counts once
			if err := says(t, r, ann, approve); err != nil {
				t.Fatal(err)
			}
			now := r.m.Status()
			if now.RunStatus != status.NeedsApproval || !now.Approvals.Half(last.Plan.Digest) || now.Approvals.Awaited != "bob or carol" {
				t.Fatalf("after ann: %s, approvals %+v", now.RunStatus, now.Approvals)
			}
		}
		// The first approval outlives the service.
		if first := fold(t, s).Agreed; first == nil || first.By != "ann" || first.From != "10.0.0.7" {
			t.Fatalf("the journal tells of %+v", first)
		}
		if err := says(t, r, "bob", approve); err != nil {
			t.Fatal(err)
		}
		if now := r.m.Status(); now.RunStatus != status.Executing || now.Plan.Phase != cluster.Finalize || now.Approvals != nil {
			t.Errorf("after bob: %s, %s, approvals %+v", now.RunStatus, now.Headline, now.Approvals)
		}
		if run := fold(t, s).Run; run == nil || run.Actor != "bob" {
			t.Errorf("the journal tells of the run %+v", run)
		}
	})
}

func TestAWayBackWaitsForTwoDifferentPeople(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _, _ := atFinalize(t, two)
		defer r.end()
		back := orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load}
		back.Digest = refusedAs(t, says(t, r, "ann", back), "no-digest").Plan.Digest
		if err := says(t, r, "ann", back); err != nil {
			t.Fatal(err)
		}
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval || now.Approvals.Text() != "ann approved the revert to load; it still needs approval by bob or carol" {
			t.Fatalf("after ann: %s, %+v", now.RunStatus, now.Approvals)
		}
		if err := says(t, r, "bob", back); err != nil {
			t.Fatal(err)
		}
		if now := r.m.Status(); now.RunStatus != status.Reverting {
			t.Errorf("after bob: %s, %s", now.RunStatus, now.Headline)
		}
	})
}

// Ann approved something else than what would start now.
func TestAFirstApprovalLapsesWithItsDigest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		cfg := c.Migration()
		two(&cfg)
		r := beginWith(t, cfg, c, s, afterEntry, nil)
		_, last := r.forth(turn{offered: cluster.Finalize})
		approve := orchestrate.Command{Verb: orchestrate.Advance, Digest: last.Plan.Digest}
		if err := says(t, r, "ann", approve); err != nil {
			t.Fatal(err)
		}
		r.end()
		cfg.Gates.StepTimeout *= 2 // a limit of the plan, which its digest covers
		r = beginWith(t, cfg, c, s, afterEntry, nil)
		defer r.end()
		ok, now := r.until(status.NeedsApproval, time.Minute)
		if !ok || now.Plan.Digest == last.Plan.Digest || now.Approvals == nil || len(now.Approvals.Given) > 0 {
			t.Fatalf("offered again %t, approvals %+v", ok, now.Approvals)
		}
		refusedAs(t, says(t, r, "bob", approve), "stale-digest")
		approve.Digest = now.Plan.Digest
		if err := says(t, r, "bob", approve); err != nil {
			t.Fatal(err)
		}
		if now := r.m.Status(); now.RunStatus != status.NeedsApproval || !now.Approvals.By("bob") || now.Approvals.By("ann") {
			t.Errorf("bob alone: %s, approvals %+v", now.RunStatus, now.Approvals)
		}
	})
}
