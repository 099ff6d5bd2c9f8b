package orchestrate_test

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

func (f *fixture) pauseAfterBrokers(restarted int) {
	f.reach(func(s status.Status) bool { return len(s.BrokersIn(cluster.ZKMigrating)) == restarted })
	f.give(orchestrate.Pause)
	f.expect("the pause", func(s status.Status) bool { return s.RunStatus == status.Paused })
}

func (f *fixture) staysOnHold() status.Status {
	f.t.Helper()
	time.Sleep(2 * time.Minute)
	if end := f.c.End(); end.Holder != cluster.Broker || !f.c.OnHold() {
		f.t.Fatalf("Kafka has taken over: %+v", end)
	}
	return f.m.Status()
}

func TestTakeover_OnHold(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "load").forkEach(t, map[string]func(*fixture){
		"it outlasts a restart of the service, and waits for full ISRs": func(f *fixture) {
			f.pauseAfterBrokers(4)
			f.restart().awaitPoll()
			if s := f.staysOnHold(); len(s.Faults()) > 0 {
				f.t.Errorf("a false alarm: %s\n%s", banner(s), notPassing(s))
			}
			f.c.Lag(2, true)
			f.give(orchestrate.Resume)
			if s := f.staysOnHold(); !fails(gates.ISRFull)(s) {
				f.t.Errorf("the status names another cause: %s", banner(s))
			}
			f.c.Lag(2, false)
			f.expect("the next plan", isOffered("hybrid"))
		},
		"a pause before the last broker is quiet": func(f *fixture) {
			f.pauseAfterBrokers(3)
			if s := f.staysOnHold(); len(s.Faults()) > 0 {
				f.t.Errorf("a false alarm: %s", banner(s))
			}
		},
		"a revert removes it": func(f *fixture) {
			f.pauseAfterBrokers(4)
			f.revert(cluster.Initial)
			if f.expect("the end of the revert", isOffered("initial")); f.c.OnHold() {
				f.t.Error("the placeholder topic is left")
			}
		},
	})
}

func TestRebalancing_IsTheServicesJobUntilFinalize(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").fork(t, func(f *fixture) {
		restartByHand(f.t, f.c, 2)
		if time.Sleep(3 * time.Minute); f.c.Leads(2) {
			f.t.Fatal("the leaders have returned before Kafka's interval")
		}
		if time.Sleep(4 * time.Minute); !f.c.Leads(2) {
			f.t.Error("the leaders have not returned")
		}
		f.reach(func(s status.Status) bool { return s.RunStatus == status.Finished })
		if file, err := f.store.Get(f.c.End().Files[3001]); err != nil || strings.Contains(string(file), "leader.imbalance") {
			f.t.Errorf("finalize has left %s (%v)", file, err)
		}
	})
}
