package service

import (
	"errors"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// openStep journals a step of the cluster "orders" that restarts broker 2.
func openStep(t *testing.T, c *lockClient, stopped bool) {
	t.Helper()
	add := func(kind record.Kind, body record.Body) {
		if _, err := c.store.Append("orders", string(kind), "alice", 1, body, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	step := plan.Step{ID: "roll", Kind: plan.Roll, Batch: []int32{2}, Actions: []plan.Action{{ID: "stop-2", Kind: plan.Stop, Node: new(int32(2))}}}
	add(record.KindBound, record.Body{Bound: &record.Bound{ClusterID: "id"}})
	add(record.KindApproved, record.Body{Approved: &record.Approved{Plan: plan.Plan{Steps: []plan.Step{step}}.WithSections()}})
	add(record.KindOpened, record.Body{Opened: &record.Opened{Step: step.ID}})
	if stopped {
		add(record.KindIntent, record.Body{Intent: &record.Intent{Step: step.ID, Action: "stop-2"}})
	}
}

// staleStandby has a current journal of "orders", and an outdated one of "payments".
func staleStandby(t *testing.T, stopped bool) *standby {
	t.Helper()
	live := openLockClient(t, startZooKeeper(t), t.TempDir())
	openStep(t, live, stopped)
	live.write(record.KindPaused)
	s := &standby{candidate: &mirror.Candidate{Store: live.clone().store}, file: config.File{Migrations: []config.Migration{
		{Name: "payments", ZooKeeper: config.ZooKeeper{Connect: live.zk.Addr()}}, {Name: "orders", ZooKeeper: config.ZooKeeper{Connect: startZooKeeper(t).Addr()}}}}}
	live.write(record.KindResumed)
	if err := live.Confirm(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := s.locksAreFree(t.Context()); !errors.Is(err, errHeld) {
		t.Fatalf("beside the holder: %v", err)
	}
	live.Close()
	return s
}

func TestStandby_AnOutdatedClusterDoesNotKeepAnotherOnesBrokerDown(t *testing.T) {
	if err := staleStandby(t, true).locksAreFree(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestStandby_AlertsWhileItCannotTakeOver(t *testing.T) {
	s := staleStandby(t, false)
	why := s.locksAreFree(t.Context())
	if found := s.unmanaged(why); why == nil || len(found) > 0 {
		t.Fatalf("at the first poll: %v, %v", why, found)
	}
	s.stuckAt = s.stuckAt.Add(-alertAfter)
	for name, want := range map[string]status.Severity{"payments": status.SeverityCritical, "orders": status.SeverityWarning} {
		if got := s.unmanaged(why)[name].Status(name, time.Now()); got.Severity != want {
			t.Errorf("%s is %s, want %s", name, got.Severity, want)
		}
	}
	if found := s.unmanaged(errHeld); len(found) > 0 {
		t.Errorf("with a holder: %v", found)
	}
}

func TestUnlisted_IsReportedUnlessTheClusterHasAnotherName(t *testing.T) {
	c := openLockClient(t, startZooKeeper(t), t.TempDir())
	openStep(t, c, true)
	s := &Service{store: c.store, claimed: map[string]string{}}
	if got := s.unlisted(map[string]work{})["orders"]; !got.Urgent || len(got.Stopped) != 1 {
		t.Errorf("got %+v", got)
	}
	s.claimed["id"] = "orders-2"
	if got := s.unlisted(map[string]work{}); len(got) > 0 {
		t.Errorf("after a rename: %+v", got)
	}
}

func TestStandby_WithoutItsMirrorNeverAdoptsTheCluster(t *testing.T) {
	live := openLockClient(t, startZooKeeper(t), t.TempDir())
	live.mustHold()
	s := &standby{pair: mirror.Pair{Mirror: t.TempDir(), Data: t.TempDir(), Known: known},
		file: config.File{Migrations: []config.Migration{{Name: "payments", ZooKeeper: config.ZooKeeper{Connect: live.zk.Addr()}}}}}
	s.wait = func(why error) error {
		if errors.Is(why, errHeld) {
			live.Close()
			return nil
		}
		return why
	}
	if owner, err := s.resume(t.Context()); owner || !errors.As(err, new(*stuckError)) {
		t.Errorf("at its start: %v, %v", owner, err)
	}
	if err := s.try(t.Context()); !errors.As(err, new(*stuckError)) {
		t.Errorf("while it follows: %v", err)
	}
}
