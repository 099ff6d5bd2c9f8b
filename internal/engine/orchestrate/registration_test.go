package orchestrate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// restoreAfterRegistration lets a broker exit in load after it has registered with the quorum.
func (f *fixture) restoreAfterRegistration(id int32) {
	f.t.Helper()
	f.reach(isOffered("load"))
	before := f.stateOfNode(id)
	f.c.Lag(id, true)
	f.c.DieAfterStart(id, 1, 10*time.Second, "OutOfMemoryError")
	f.reach(restoring)
	f.c.Lag(id, false)
	f.expectRestored(id, before)
}

func TestLoad_RestartsABrokerWithAnOldRegistrationFirst(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{Procedure: config.Documented}, func(f *fixture) {
		f.restoreAfterRegistration(2)
		f.c.EditLine(2, "num.io.threads=5")
		time.Sleep(time.Minute)
		f.node("accept", 2) // the new plan knows nothing of the restoration
		f.give(orchestrate.Retry)
		for range 3 {
			if id := f.c.Controller(); id != 2 {
				restartByHand(t, f.c, id)
				time.Sleep(time.Minute)
			}
		}
		if id := f.c.Controller(); id != 2 {
			t.Fatalf("broker %d is the controller", id)
		}
		f.reachUnblocked(isOffered("hybrid"))
	})
}

// The plan has a hold, but Kafka begins as soon as the last broker has registered.
func TestRestoration_IsRefusedIfNothingHoldsTheTakeover(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("load"))
		f.afterStart(1, func() { f.c.Lag(1, true) })
		f.reach(func(s status.Status) bool { return len(s.BrokersIn(cluster.ZKMigrating)) == 3 })
		f.c.Crash(3002, false) // without a quorum, Kafka has yet to notice
		f.c.Crash(3003, false)
		f.c.EndHold()
		f.c.Crash(1, false)
		f.blocked(time.Hour)
		if time.Sleep(time.Minute); f.stops("restore") > 0 || f.tryRestore() == nil {
			t.Errorf("broker 1 returns to ZooKeeper mode: %s", f.m.Status().Detail)
		}
	})
}

func TestStatus_OffersTheRestartOfABrokerThatMissedTheTakeover(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{Procedure: config.Documented}, func(f *fixture) {
		f.reach(isOffered("load"))
		f.pauseAfterBrokers(2)
		original := f.c.FileOf(1)
		write := f.m.Status().Plan.Steps[slices.IndexFunc(f.m.Status().Plan.Steps, func(s status.StepView) bool { return s.Stops(1) })].Writes(1)
		migrating, err := f.store.Get(write)
		f.must(err)
		for _, file := range [][]byte{migrating, original} {
			f.must(f.c.PutFile(1, file))
			restartByHand(t, f.c, 1)
			time.Sleep(time.Minute)
		}
		s := f.m.Status()
		if id, _ := s.OfferedRestart(); id != 1 || !s.Critical() || !strings.Contains(s.Story.Headline, "Broker 1 is running in ZooKeeper mode") {
			t.Fatalf("%s: %+v", s.Severity, s.Story)
		}
		f.node("restart", 1)
		f.expect("the end of the restart", func(s status.Status) bool {
			return s.Plan.Name != plan.NodeRestart && f.c.BrokersServeIn(cluster.ZKMigrating)
		})
		f.give(orchestrate.Resume)
		f.reachUnblocked(isOffered("hybrid"))
		f.revert(cluster.Initial)
		if f.expect("the end of the revert", isOffered("initial")); !slices.Equal(f.c.FileOf(1), original) {
			t.Errorf("after a revert, broker 1 has the file\n%s", f.c.FileOf(1))
		}
	})
}
