package orchestrate_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// The alarm controller-free advises a second revert, so it must not block any step of that revert.
func TestOldQuorum_SecondRevertReleasesTheController(t *testing.T) {
	for _, restart := range []bool{false, true} {
		t.Run(fmt.Sprintf("service restarted: %t", restart), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, store := simcluster.New(simcluster.Options{Seed: 1, Brokers: 3}), simcluster.NewStore()
				r := begin(t, c, store, afterEntry, nil)
				defer func() { r.end() }()
				r.completeLoad(t)
				restore := c.BackUpQuorum()
				r.revertToInitial(t)

				restore()
				if ok, s := r.until(status.Blocked, time.Minute); !ok || s.Blocked.Gate != gates.ControllerFree {
					t.Fatalf("no alarm: %s %q", s.RunStatus, s.Detail)
				}
				if restart {
					r.end()
					r = begin(t, c, store, afterEntry, nil)
				}
				r.revertToInitial(t)
				if end, broken := c.End(), c.Violations(); end.Holder != cluster.Broker || end.Migration || len(broken) > 0 {
					t.Errorf("the revert left %+v; violations: %v", end, broken)
				}
			})
		})
	}
}

func awaitsApprovalIn(s status.Status, phase cluster.Phase) bool {
	return s.RunStatus == status.NeedsApproval && s.Phase != nil && *s.Phase == phase
}

func (r *run) completeLoad(t *testing.T) {
	t.Helper()
	if ok, s := r.attend(30*time.Minute, func(s status.Status) bool { return awaitsApprovalIn(s, cluster.Load) && s.PhaseComplete }, r.onward); !ok {
		t.Fatalf("load is not complete: %s %q", s.RunStatus, s.Detail)
	}
}

func (r *run) revertToInitial(t *testing.T) {
	t.Helper()
	if err := turnBack(t.Context(), r.m, r.m.Status().Name, cluster.Initial); err != nil {
		t.Fatal(err)
	}
	if _, s := r.until(status.NeedsApproval, 30*time.Minute); !awaitsApprovalIn(s, cluster.Initial) {
		t.Fatalf("the revert did not end: %s %q", s.RunStatus, s.Detail)
	}
}
