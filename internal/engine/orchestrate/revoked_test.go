package orchestrate_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

func TestRevocation_EndsUnusedApprovals(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		t := s.t
		approver := func(name, hash string) config.User { return config.User{Name: name, Role: config.Approver, Hash: hash} }
		ann, bob, carol := approver("ann", "a"), approver("bob", "b"), approver("carol", "c")
		var grants atomic.Pointer[config.Grants]
		list := func(users ...config.User) { grants.Store(&config.Grants{Users: users}) }
		restartWith := func(users ...config.User) {
			s.end()
			list(users...)
			s.start(withDeps(func(d *orchestrate.Deps) { d.Grants = grants.Load }))
			time.Sleep(time.Minute)
		}
		as := func(u config.User, c orchestrate.Command) error {
			c.Grant = u.Grant()
			return s.tryAs(u.Name, c)
		}
		s.forth(turn{offered: cluster.Finalize})
		s.cfg.Approvals = 2
		restartWith(ann, bob, carol)
		now := orchestrate.Command{Verb: orchestrate.Advance, Digest: s.offered().Plan.Digest}
		later := now
		later.At = time.Now().Add(time.Hour)
		first := func() { s.must(as(ann, now)) }
		both := func() { first(); s.must(as(bob, later)) }

		for _, c := range []struct {
			name            string
			approve, revoke func()
			of              string
		}{
			{"deleted", first, func() { list(bob) }, "ann"},
			{"lower role", first, func() { list(config.User{Name: "ann", Role: config.Operator, Hash: "a"}) }, "ann"},
			{"rotated during a restart", first, func() { restartWith(approver("ann", "new"), bob) }, "ann"},
			{"first approver of a schedule", both, func() { list(bob) }, "ann"},
			{"second approver of a schedule", both, func() { restartWith(ann) }, "bob"},
		} {
			list(ann, bob)
			if c.approve(); fold(t, s.store).UnusedApproval().Plan == "" {
				t.Fatalf("%s: a valid approval has ended", c.name)
			}
			c.revoke()
			time.Sleep(30 * time.Second)
			if st := s.m.Status(); st.Approvals.Pending() || st.Scheduled != nil || st.Canceled == nil || !strings.Contains(st.Canceled.Why, "access of "+c.of) {
				t.Fatalf("%s: %+v, %+v, %+v", c.name, st.Approvals, st.Scheduled, st.Canceled)
			}
		}
		_ = requireRefusal(t, as(bob, now), "role")
		list(ann, bob)
		_ = requireRefusal(t, s.tryAs("ann", now), "role") // it has no grant

		// The end of a pending revert must not release the finalize that it holds.
		list(ann, bob, carol)
		later.At = time.Now().Add(2 * time.Minute)
		both()
		revert := orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Load}
		revert.Digest = requireRefusal(t, as(carol, revert), "no-digest").Plan.Digest
		s.must(as(carol, revert))
		restartWith(ann, bob)
		s.startsNothing(3 * time.Minute)
		if state := fold(t, s.store); state.Agreed != nil || state.Scheduled == nil || state.RequestedRevert() != cluster.Load {
			t.Fatal(tail(s.store, 10))
		}
		if s.must(as(ann, revert)); !s.m.Status().Approvals.Pending() {
			t.Error("the revert has started with one valid approval")
		}
	})
}
