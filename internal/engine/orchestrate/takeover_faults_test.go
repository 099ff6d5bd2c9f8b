package orchestrate_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// pauseAfterTheRestarts leaves only the hold between the cluster and the takeover.
func (f *fixture) pauseAfterTheRestarts() {
	f.reach(func(s status.Status) bool { return len(s.BrokersIn(cluster.ZKMigrating)) == 4 })
	f.give(orchestrate.Pause)
	f.expect("the pause", hasRunStatus(status.Paused))
}

func TestTakeover_FaultsDuringTheHold(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "load").forkEach(t, map[string]func(*fixture){
		"both controllers fail over": func(f *fixture) {
			f.pauseAfterTheRestarts()
			restartByHand(f.t, f.c, f.c.Controller())
			f.c.Failover()
			f.staysOnHold()
			f.give(orchestrate.Resume)
			f.expect("the next plan", isOffered("hybrid"))
		},
		"the placeholder is deleted manually": func(f *fixture) {
			namesIt := func(s status.Status) bool {
				return slices.ContainsFunc(s.Reminders(), func(r string) bool { return strings.Contains(r, "delete "+cluster.HoldZnode) })
			}
			f.pauseAfterTheRestarts()
			f.expect("the reminder", namesIt)
			f.c.EndHold()
			f.expect("the end of the reminder", func(s status.Status) bool { return !namesIt(s) })
		},
		"a broker is lost": func(f *fixture) {
			f.pauseAfterTheRestarts()
			f.lose(2)
			f.give(orchestrate.Resume)
			f.expect("the next plan", isOffered("hybrid"))
		},
		"a broker is restarted": func(f *fixture) {
			f.pauseAfterTheRestarts()
			f.node("restart", 2)
			f.staysOnHold()
			f.give(orchestrate.Resume)
			f.expect("the next plan", isOffered("hybrid"))
		},
		"the journal is lost": func(f *fixture) {
			f.pauseAfterTheRestarts()
			f.byHand("none", func() {})
			f.adopt(0, "load")
			f.reach(isOffered("hybrid"))
		},
		"a topic loses its ID": func(f *fixture) {
			f.pauseAfterTheRestarts()
			f.c.LoseTopicID("orders")
			time.Sleep(5 * time.Minute)
			f.give(orchestrate.Resume)
			if s := f.staysOnHold(); !fails(gates.TopicIDsStored)(s) {
				f.t.Errorf("the status names another cause: %s", banner(s))
			}
		},
		"the release times out": func(f *fixture) {
			f.before("copy/release", func() { f.c.TimeOutRequests(2 * time.Minute) })
			f.approve("ann", time.Time{})
			f.expect("the block", hasRunStatus(status.Blocked))
			f.expect("the next plan", isOffered("hybrid"))
		},
		"an operator ends it": func(f *fixture) {
			f.pauseAfterTheRestarts()
			f.c.EndHold()
			time.Sleep(2 * time.Minute)
			f.give(orchestrate.Resume)
			f.expect("the next plan", isOffered("hybrid"))
		},
	}, "a topic loses its ID", "the release times out")
}

func TestRebalancing_StaysSuspendedAfterALostJournal(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "initial").fork(t, func(f *fixture) {
		brokers, _ := f.c.NodeIDs()
		f.byHand("none", func() {
			for _, id := range brokers {
				f.c.EditLine(id, "leader.imbalance.check.interval.seconds=60\nzookeeper.max.in.flight.requests=20")
			}
			f.c.AcceptEdits()
		})
		f.reach(isOffered("load"))
		f.byHand("none", func() {})
		f.adopt(0, "load")
	})
}

// slowElection makes the first election last until it is canceled.
type slowElection struct {
	orchestrate.Executor
	begun atomic.Bool
}

func (e *slowElection) Do(ctx context.Context, t execute.Task) (execute.Result, error) {
	if t.Action.Kind == plan.ElectPreferred && !e.begun.Swap(true) {
		<-ctx.Done()
		return execute.Result{}, ctx.Err()
	}
	return e.Executor.Do(ctx, t)
}

func (f *fixture) reachSlowElection() {
	f.end()
	var slow slowElection
	f.start(withDeps(func(d *orchestrate.Deps) { slow.Executor, d.Executor = d.Executor, &slow }))
	f.reach(func(status.Status) bool { return slow.begun.Load() })
}

func TestElection_IsInterrupted(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "load").forkEach(t, map[string]func(*fixture){
		"by a pause, which allows a revert": func(f *fixture) {
			f.reachSlowElection()
			time.Sleep(40 * time.Second)
			if err := turnBack(f.t.Context(), f.m, f.cfg.Name, cluster.Initial); err == nil || !strings.Contains(err.Error(), "migrator pause") {
				f.t.Errorf("the revert names no remedy: %v", err)
			}
			f.give(orchestrate.Pause)
			f.expect("the pause", hasRunStatus(status.Paused))
			f.revert(cluster.Initial)
		},
		"by a shutdown": func(f *fixture) {
			f.reachSlowElection()
			f.m.Drain()
			select {
			case <-f.ended:
			case <-time.After(5 * time.Minute):
				f.t.Fatal("the shutdown waits for the election")
			}
			f.start()
			f.expect("the next plan", isOffered("hybrid"))
		},
	})
}
