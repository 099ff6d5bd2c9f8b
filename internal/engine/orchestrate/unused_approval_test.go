package orchestrate_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/base/calendar"
	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func (f *fixture) loseMajority() {
	f.c.Crash(3001, false)
	f.c.Crash(3002, false)
	time.Sleep(time.Minute)
	f.c.Heal()
}

func TestUnusedApproval_EndsWhenTheSituationChanges(t *testing.T) {
	t.Parallel()
	tests := map[string]func(*fixture){}
	approvals := map[string]func(*fixture){
		"paused plan": (*fixture).approveAndPause,
		"open step": func(f *fixture) {
			f.approve("ann", time.Time{})
			f.expect("the first restart", func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.Roll })
			f.give(orchestrate.Pause)
		},
		"scheduled": func(f *fixture) { f.approve("ann", time.Now().Add(45*time.Second)) },
		"first approval": func(f *fixture) {
			f.restart(withConfig(withTwoApprovals)).awaitPoll()
			f.approve("ann", time.Time{})
		},
	}
	changes := map[string]func(*fixture){
		"lost majority": (*fixture).loseMajority,
		"min ISR outage": func(f *fixture) {
			f.c.Lag(2, true)
			f.c.Lag(3, true)
			time.Sleep(4 * time.Second) // seen, but not yet an alert
		},
		"two approvals": func(f *fixture) { f.restart(withConfig(withTwoApprovals)).awaitPoll() },
		"longer soak": func(f *fixture) {
			f.restart(withConfig(func(m *config.Migration) {
				m.Soaks = []config.Soak{{Phase: cluster.DualWrite, Duration: time.Minute}}
			})).awaitPoll()
		},
	}
	for approval, give := range approvals {
		for change, happen := range changes {
			if approval == "first approval" && change == "two approvals" {
				continue
			}
			tests[approval+"/"+change] = func(f *fixture) {
				f.stopsNothing(func() { give(f); happen(f); f.give(orchestrate.Resume) })
				frozen, hooked := f.c.Frozen()
				if s := f.m.Status(); s.Canceled == nil || s.Approvals.Pending() {
					f.t.Fatalf("the approval is still valid: %s", s.Detail)
				}
				if frozen || len(hooked) > 0 {
					f.t.Errorf("the hooks were not undone: frozen %t, nodes %v", frozen, hooked)
				}
				f.c.Heal()
				f.restart(withConfig(func(m *config.Migration) { m.Approvals = 1 })).awaitPoll()
				f.reach(hasRunStatus(status.Finished))
			}
		}
	}
	checkpointAt(t, "finalize").forkEach(t, tests, "first approval/lost majority", "open step/min ISR outage", "paused plan/two approvals", "paused plan/longer soak")
}

func TestUncommittedFinalize_IsTreatedLikeAScheduledPlan(t *testing.T) {
	t.Parallel()
	heldBy := func(windows *config.Windows, unapplied string) func(*fixture) {
		return func(f *fixture) {
			f.approveAndPause()
			f.stopsNothing(func() { f.m.Reconfigure(windows, unapplied); f.give(orchestrate.Resume) })
			f.m.Reconfigure(nil, "")
			f.expect("the end, without another approval", hasRunStatus(status.Finished))
		}
	}
	frozen := daily(false, 0, 120)
	frozen.Freezes = []calendar.Dates{{First: minute(0), Last: minute(0)}}
	checkpointAt(t, "finalize").forkEach(t, map[string]func(*fixture){
		"freeze date":      heldBy(frozen, ""),
		"unapplied change": heldBy(nil, "a change needs a restart"),
		"withdraw": func(f *fixture) {
			f.approveAndPause()
			f.stopsNothing(func() { f.give(orchestrate.Withdraw); f.give(orchestrate.Resume) })
			f.expect("a new offer", isOffered("finalize"))
		},
		"strict soak policy": func(f *fixture) {
			f.restart(withConfig(func(m *config.Migration) {
				m.Soaks = slices.Clone(m.Soaks)
				m.Soaks[0].Strict = true
			})).awaitPoll()
			f.approveAndPause()
			f.stopsNothing(func() { f.c.Failover(); time.Sleep(20 * time.Second); f.give(orchestrate.Resume) })
		},
		"a broker is declared lost": func(f *fixture) {
			f.approveAndPause()
			f.stopsNothing(func() { f.lose(4); f.give(orchestrate.Resume) })
			f.expect("a new offer", isOffered("finalize"))
		},
		"a loss and an approval in one command": func(f *fixture) {
			digest := f.m.Status().Plan.Digest
			f.approveAndPause()
			f.c.Crash(4, true)
			time.Sleep(30 * time.Second) // its session expires
			both := orchestrate.Command{Verb: orchestrate.Advance, Accept: nodeName(4), Reason: "hardware", Digest: digest}
			_ = requireRefusal(f.t, f.tryAs("ann", both), "usage")
			if s := f.m.Status(); s.Canceled != nil {
				f.t.Errorf("the rejected command canceled the approval: %s", s.Canceled.Why)
			}
		},
		"one election": func(f *fixture) {
			f.approveAndPause()
			f.c.Failover()
			time.Sleep(20 * time.Second)
			f.give(orchestrate.Resume)
			f.expect("the end, without another approval", hasRunStatus(status.Finished))
		},
		"missed start time": func(f *fixture) {
			f.approve("ann", time.Now().Add(10*time.Second))
			f.expect("the start", executing)
			f.give(orchestrate.Pause)
			f.end()
			time.Sleep(2 * time.Hour)
			f.stopsNothing(func() { f.restart().awaitPoll(); f.give(orchestrate.Resume) })
		},
		"approval during an outage": func(f *fixture) {
			digest := f.m.Status().Plan.Digest
			f.c.Lag(2, true)
			f.c.Lag(3, true)
			_ = requireRefusal(f.t, f.tryAs("ann", orchestrate.Command{Verb: orchestrate.Advance, Digest: digest}), "gates")
		},
		"not after the first controller": func(f *fixture) {
			f.approve("ann", time.Time{})
			f.expect("the first stop", func(s status.Status) bool { return s.Step != nil && s.Step.StoppedNode() })
			f.restart(withConfig(withTwoApprovals)).awaitPoll()
			f.expect("the end, without another approval", hasRunStatus(status.Finished))
		},
	}, "freeze date", "withdraw", "strict soak policy", "a broker is declared lost", "approval during an outage")
}

func TestUnusedApproval_EndsWhenAnotherDrillIsRequired(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "dual-write").fork(t, func(f *fixture) {
		f.restart(withConfig(func(m *config.Migration) { m.Drill.Kinds = []string{"clean"} })).awaitPoll()
		f.reach(isOffered("finalize"))
		f.approve("ann", time.Now().Add(time.Hour))
		f.restart(withConfig(func(m *config.Migration) { m.Drill.Kinds = []string{"clean", "crash"} })).awaitPoll()
		f.expect("the cancellation", func(s status.Status) bool { return s.Canceled != nil })
	})
}

func TestCancellation_ContinuesAfterACrash(t *testing.T) {
	t.Parallel()
	crashAfter := func(last record.Kind) func(*fixture) {
		return func(f *fixture) {
			f.approve("ann", time.Time{})
			f.expect("the first restart", func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.Roll })
			f.give(orchestrate.Pause)
			f.stopsNothing(func() {
				f.kill().start(killedAt(afterEntry, func(_ uint64, kind string, _ record.Body) bool { return kind == string(last) }))
				f.loseMajority()
				<-f.ended
				time.Sleep(time.Minute) // the next service sees a healthy cluster
				f.restart().awaitPoll()
				f.give(orchestrate.Resume)
			})
			if frozen, hooked := f.c.Frozen(); frozen || len(hooked) > 0 {
				f.t.Errorf("the hooks were not undone: frozen %t, nodes %v", frozen, hooked)
			}
			if f.m.Status().Canceled == nil {
				f.t.Error("the status does not report the cancellation")
			}
		}
	}
	checkpointAt(t, "finalize").forkEach(t, map[string]func(*fixture){
		"before the plan is voided": crashAfter(record.KindUnscheduled),
		"before the cleanup":        crashAfter(record.KindPlanVoid),
	})
}

func TestFinalize_IsOfferedAgainAfterAnElectionHasFinalized(t *testing.T) {
	t.Parallel()
	w := checkpointAt(t, "finalize")
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(w.at))
		f := newFixture(t, w.c, w.s).start()
		f.approveAndPause()
		f.c.RemoveFlag(true)
		for i := 0; i < 20 && f.c.End().State != cluster.StatePostMigration; i++ {
			time.Sleep(10 * time.Second)
			f.c.Failover()
		}
		f.c.Restore()
		f.give(orchestrate.Resume)
		if s := f.expect("the rest of the plan", isOffered("finalize")); *s.Phase != cluster.Finalize {
			t.Fatalf("the phase is %s", *s.Phase)
		}
		f.reach(hasRunStatus(status.Finished))
	})
}
