package simwire

import (
	"testing"
	"time"

	"migrator/internal/engine/execute"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/remote/connect"
	"migrator/internal/zkread"
)

// openLockedSession opens a writable ZooKeeper session that holds migrator's lock.
func openLockedSession(t *testing.T, connection string) *execute.ZNodes {
	t.Helper()
	z, err := execute.OpenZNodes(connection, 10*time.Second, zkread.Login{}, "store")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(z.Close)
	if err := z.Acquire(t.Context(), "this test"); err != nil {
		t.Fatal(err)
	}
	if err := z.Writable(t.Context()); err != nil || !z.Held() {
		t.Fatalf("lock held: %t, write check: %v", z.Held(), err)
	}
	return z
}

func TestRevertTransaction_ReturnsControlToTheBrokers(t *testing.T) {
	c, m := serveCluster(t, simcluster.Options{})
	advanceToDualWrite(t, c)
	z := openLockedSession(t, m.ZooKeeper.Connect)
	reader, err := connect.Reader(m.ZooKeeper, 10*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(reader.Close)
	if refused, err := reader.Refused(t.Context(), []string{zkread.StatePath("orders", 0)}); err != nil || len(refused) > 0 {
		t.Errorf("denied operations %v: %v", refused, err)
	}

	epoch, err := reader.ControllerEpoch(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	holder, err := reader.Controller(t.Context())
	if err != nil || !holder.HeldByKRaft() {
		t.Fatalf("/controller is %+v: %v", holder, err)
	}
	raised, old := epoch.Value+7, epoch.ZnodeVersion-1
	if err := z.Back(t.Context(), execute.ZnodesBack{EpochVersion: old, Controller: &holder.ZnodeVersion}); err == nil {
		t.Error("a transaction with a stale znode version succeeded")
	}
	if end := c.End(); end.Holder != cluster.Controller {
		t.Errorf("after a rejected transaction, /controller is held by a %s", end.Holder)
	}
	if err := z.Back(t.Context(), execute.ZnodesBack{EpochVersion: epoch.ZnodeVersion, RaiseTo: &raised, Controller: &holder.ZnodeVersion}); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(20 * time.Second); c.End().Holder != cluster.Broker; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("no broker has claimed /controller")
		}
	}
	if after, err := reader.ControllerEpoch(t.Context()); err != nil || after.Value <= raised {
		t.Errorf("/controller_epoch is %d after it was raised to %d and claimed once: %v", after.Value, raised, err)
	}
}
