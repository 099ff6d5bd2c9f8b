package orchestrate_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/statusdoc"
)

// fakeServiceManagers reports which controller does not start at boot.
type fakeServiceManagers struct {
	mu          sync.Mutex
	disabledID  int32
	unreachable bool
	queries     int
}

func (a *fakeServiceManagers) findDisabled(_ context.Context, nodes []config.Node) map[int32]string {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.queries++
	out := map[int32]string{}
	for _, n := range nodes {
		if a.unreachable {
			break
		}
		out[n.ID] = ""
		if n.ID == a.disabledID {
			out[n.ID] = "type: systemctl enable kafka"
		}
	}
	return out
}

func (a *fakeServiceManagers) change(disabledID int32, unreachable bool) (queries int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.disabledID, a.unreachable = disabledID, unreachable
	return a.queries
}

// Controllers provisioned by an earlier release may not be enabled. The operator must learn of this
// before two reboots cost the quorum its majority.
func TestRebootCheck_ReportsDisabledNodesInEveryPhase(t *testing.T) {
	nightly(t)
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		a := &fakeServiceManagers{}
		checksReboots := withDeps(func(d *orchestrate.Deps) { d.StaysOff = a.findDisabled })
		r := newFixture(t, c, s).start(checksReboots)
		isReported := func() bool { return strings.Contains(statusdoc.Of(r.m.Status()).Next, "systemctl enable kafka") }
		if ok, last := r.await(time.Hour, hasRunStatus(status.NeedsApproval)); !ok || a.change(0, false) > 0 {
			t.Fatalf("%s; %d queries before the controllers were provisioned", last.Detail, a.change(0, false))
		}
		if finished, last := r.follow(2 * time.Hour); !finished {
			t.Fatalf("not finished: %s", last.Detail)
		}
		time.Sleep(time.Minute)
		if queries := a.change(0, false); queries != 5 {
			t.Errorf("got %d queries, want one after each of the five plans", queries)
		}
		r.end()
		a.change(c.Migration().Inventory().Controllers[0].ID, true)
		r.start(checksReboots)
		time.Sleep(time.Minute)
		a.change(c.Migration().Inventory().Controllers[0].ID, false)
		time.Sleep(2 * time.Hour)
		if !isReported() {
			t.Errorf("disabled controller is not reported after a service restart and a failed first query: %q", statusdoc.Of(r.m.Status()).Next)
		}
		a.change(0, false)
		time.Sleep(10 * time.Minute)
		if isReported() {
			t.Errorf("controller is still reported after it was enabled: %q", statusdoc.Of(r.m.Status()).Next)
		}
		before := a.change(0, false)
		time.Sleep(12 * time.Hour)
		if more := a.change(0, false) - before; more > 0 {
			t.Errorf("got %d more queries although all nodes are enabled", more)
		}
	})
}
