package orchestrate_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// actionIs matches a status in which an action of the open step has one of the states.
func actionIs(id string, states ...string) func(status.Status) bool {
	return func(s status.Status) bool {
		return s.Step != nil && slices.ContainsFunc(s.Step.Actions, func(a status.Action) bool { return a.ID == id && slices.Contains(states, string(a.State)) })
	}
}

func (f *fixture) wantRefusal(c orchestrate.Command, code string, exit int) {
	f.t.Helper()
	if r := f.refusal(c); r == nil || r.Code != code || r.Exit != exit {
		f.t.Errorf("%s returned %+v, want refusal %s with exit code %d", c.Verb, r, code, exit)
	}
}

func (f *fixture) wantServing(id int32, mode cluster.Mode) {
	f.t.Helper()
	if got := f.c.End().Modes[id]; !f.c.Serves(id) || got != mode {
		f.t.Errorf("broker %d serves: %t, in mode %s; want mode %s", id, f.c.Serves(id), got, mode)
	}
}

func advanceTo(digest string) orchestrate.Command {
	return orchestrate.Command{Verb: orchestrate.Advance, Digest: digest}
}

func TestAFailedWriteBringsTheBrokerBackThenBlocksAndRetryGoesOn(t *testing.T) {
	atLoad(t, func(f *fixture, spy *executorSpy) {
		f.c.FailRequest("write-3:write-broker-3.properties#1", simcluster.Denied)
		f.approve("ann", time.Time{})
		s := f.expect("the block", hasRunStatus(status.Blocked))
		time.Sleep(30 * time.Second) // the broker starts
		f.wantServing(3, cluster.ZK)
		if s.Blocked == nil || !strings.Contains(s.Blocked.What, "write-3") || !strings.Contains(s.Blocked.What, "permission denied") {
			f.t.Errorf("the block %+v does not name the action and its error", s.Blocked)
		}
		before := spy.all()
		f.give(orchestrate.Retry)
		f.expect("the next plan", isOffered("hybrid"))
		spy.wantActions(f.t, append(slices.DeleteFunc(before, isProbe), wholeRoll[slices.Index(wholeRoll, "stop-3"):]...))
	})
}

// Whichever entry no longer fits on the disk, the service performs nothing after it but a start.
func TestFullJournal_BlocksEverythingButAStart(t *testing.T) {
	for room := 3; room < 11; room++ {
		t.Run(fmt.Sprint(room, " entries"), func(t *testing.T) {
			atLoad(t, func(f *fixture, spy *executorSpy) {
				full, intents := f.store.Len()+room, f.entries(record.KindIntent)
				f.onEntry.Store(new(func(record.Body) { f.store.Fill(f.store.Len() >= full) }))
				if s := f.blocked(f.timeout); !has(s, status.MigrationBroken) {
					f.t.Errorf("conditions %+v, want %s", s.Conditions(), status.MigrationBroken)
				}
				time.Sleep(time.Minute)
				f.wantRefusal(orchestrate.Command{Verb: orchestrate.Retry}, "journal", 3)
				unrecorded := spy.all()[min(f.entries(record.KindIntent)-intents, len(spy.all())):]
				if len(unrecorded) > 0 && !slices.Equal(unrecorded, []string{"start-1"}) || len(f.c.Serving()) != 3 {
					f.t.Errorf("%v was performed without an intent, and brokers %v serve", unrecorded, f.c.Serving())
				}
			})
		})
	}
}

func TestAnActionThatHangsHoldsTheRollAndTheServiceStillAnswers(t *testing.T) {
	atLoad(t, func(f *fixture, spy *executorSpy) {
		spy.hang("start-1")
		f.reach(actionIs("start-1", "running"))
		time.Sleep(5 * time.Minute)
		f.give(orchestrate.Pause)
		spy.wantActions(f.t, wholeRoll[:3])
	})
}

func TestApprovalsThatAreRefused(t *testing.T) {
	atLoad(t, func(f *fixture, spy *executorSpy) {
		digest, other := f.offered().Plan.Digest, strings.Repeat("0", 64)
		f.wantRefusal(advanceTo(""), "no-digest", 4)
		f.wantRefusal(advanceTo(other), "stale-digest", 4)
		f.wantRefusal(orchestrate.Command{Verb: orchestrate.Advance, Digest: digest, Confirm: "billing"}, "wrong-name", 3)
		f.wantRefusal(orchestrate.Command{Verb: orchestrate.Advance, Accept: "parity", Reason: "fine"}, "no-gate", 3)
		f.wantRefusal(orchestrate.Command{Verb: orchestrate.Advance, Accept: "quorum-formed", Reason: "fine"}, "safety-gate", 3)
		f.wantRefusal(orchestrate.Command{Verb: orchestrate.Retry}, "not-blocked", 3)
		f.wantRefusal(orchestrate.Command{Verb: orchestrate.Drill, Kind: "clean"}, "not-now", 3)
		f.wantRefusal(orchestrate.Command{Verb: "explode"}, "usage", 2)
		spy.wantActions(f.t, nil)
		f.do(advanceTo(digest))
		f.do(advanceTo(digest)) // approving the running plan is idempotent
		f.wantRefusal(advanceTo(other), "plan-runs", 3)
	})
}

// The file changes while an operator reads the plan, so the reviewed content is out of date.
func TestAFileThatChangedSinceThePlanWasReadMakesTheDigestStale(t *testing.T) {
	atLoad(t, func(f *fixture, _ *executorSpy) {
		reviewed := f.offered().Plan.Digest
		f.c.EditLine(3, "num.io.threads=16")
		f.wantRefusal(advanceTo(reviewed), "stale-digest", 4)
		s := f.expect("the new plan", func(s status.Status) bool { return isOffered("load")(s) && s.Plan.Digest != reviewed })
		f.do(advanceTo(s.Plan.Digest))
	})
}

func TestAnApprovalWaitsForFactsReadAfterIt(t *testing.T) {
	atLoad(t, func(f *fixture, spy *executorSpy) {
		digest := f.offered().Plan.Digest
		f.c.Hide(simcluster.Unreachable, 3, false, time.Hour) // the last snapshot still shows the broker
		if r := f.refusal(advanceTo(digest)); r == nil || r.Exit != 3 {
			f.t.Errorf("got %+v, want a refusal with exit code 3", r)
		}
		spy.wantActions(f.t, nil)
	})
}

func TestAPauseTakesEffectAfterTheStep(t *testing.T) {
	atLoad(t, func(f *fixture, spy *executorSpy) {
		f.reach(actionIs("stop-1", "done"))
		f.give(orchestrate.Pause)
		if s := f.expect("the pause", hasRunStatus(status.Paused)); s.Step != nil {
			f.t.Errorf("paused within step %v", s.Step)
		}
		f.wantServing(1, cluster.ZKMigrating)
		time.Sleep(5 * time.Minute)
		spy.wantActions(f.t, wholeRoll[:4])
		f.give(orchestrate.Resume)
		f.expect("the next plan", isOffered("hybrid"))
	})
}

func TestADrainBringsTheOpenBatchBackAndBeginsNoOther(t *testing.T) {
	for _, at := range []string{"stop-1", "write-1", "start-1"} {
		t.Run(at, func(t *testing.T) {
			atLoad(t, func(f *fixture, spy *executorSpy) {
				f.reach(actionIs(at, "running", "done"))
				synctest.Wait() // a drain would withdraw a stop that has not been sent
				f.m.Drain()
				<-f.ended
				f.must(f.runErr)
				spy.wantActions(f.t, wholeRoll[:4])
				time.Sleep(30 * time.Second) // the broker starts
				f.wantServing(1, cluster.ZKMigrating)
				f.start(spy.attach).expect("the next plan", isOffered("hybrid"))
				spy.wantActions(f.t, wholeRoll)
			})
		})
	}
}

func TestADrainEndsEvenIfABrokerCannotBeBroughtBack(t *testing.T) {
	atLoad(t, func(f *fixture, _ *executorSpy) {
		f.c.FailRequest("start-1:start#1", simcluster.Denied)
		f.blocked(f.timeout)
		f.m.Drain()
		select {
		case <-f.ended:
		case <-time.After(10 * time.Minute):
			f.t.Error("the drained service still runs after ten minutes")
		}
	})
}

// stalledObserver never completes a poll.
type stalledObserver struct{ orchestrate.Observer }

func (stalledObserver) Round(ctx context.Context, _ observe.Want) facts.Snapshot {
	<-ctx.Done()
	return facts.Snapshot{}
}

// A command may arrive before the first poll. The step timeout must not count the service's downtime.
func TestACommandBeforeTheFirstSnapshotDoesNotBlockAStepThatWaited(t *testing.T) {
	atLoad(t, func(f *fixture, _ *executorSpy) {
		f.reach(actionIs("start-1", "done"))
		f.kill()
		time.Sleep(24 * time.Hour)
		f.start(withDeps(func(d *orchestrate.Deps) { d.Observer = stalledObserver{d.Observer} }))
		f.give(orchestrate.Pause)
		synctest.Wait()
		if s := f.m.Status(); s.RunStatus == status.Blocked {
			f.t.Errorf("blocked before the first poll: %s", s.Detail)
		}
	})
}

func TestAChangedCommandVoidsThePlanAndOffersTheRestAnew(t *testing.T) {
	atLoad(t, func(f *fixture, spy *executorSpy) {
		spy.hang("write-1")
		f.reach(actionIs("write-1", "running"))
		synctest.Wait() // the write has reached the executor
		f.restart(withConfig(func(m *config.Migration) {
			for i, n := range m.Nodes {
				m.Nodes[i].Commands.Stop = []string{"sim", "stop", "--gently", fmt.Sprint(n.ID)}
			}
		}))
		s := f.expect("the block", hasRunStatus(status.Blocked))
		time.Sleep(30 * time.Second) // the broker starts
		if !f.c.Serves(1) {
			f.t.Error("the broker that the void plan stopped is still down")
		}
		if f.entries(record.KindPlanVoid) != 1 || !strings.Contains(s.Blocked.What, "migrations.yaml") {
			f.t.Errorf("the block %+v is not for a void plan:\n%s", s.Blocked, tail(f.store, 10))
		}
		f.give(orchestrate.Retry)
		f.do(advanceTo(f.expect("the rest of the plan", isOffered("load")).Plan.Digest))
		f.expect("the next plan", isOffered("hybrid"))
	})
}

func TestASecondMigrationOfTheSameClusterIsRefused(t *testing.T) {
	claimed := errors.New("the cluster belongs to migration billing")
	taken := withDeps(func(d *orchestrate.Deps) { d.Claim = func(string) error { return claimed } })
	simulate(t, simcluster.Options{Seed: 1}, func(f *fixture) {
		time.Sleep(time.Minute)
		if s := f.m.Status(); s.RunStatus != status.Blocked || !strings.Contains(s.Detail, "billing") {
			f.t.Errorf("status %s %q, want a block that names the other migration", s.RunStatus, s.Detail)
		}
		if f.store.Len() > 0 {
			f.t.Errorf("entries were written for the cluster of another migration:\n%s", tail(f.store, 10))
		}
		// Once the journal has the cluster ID, the claim is made before anything runs.
		f.restart().expect("the cluster ID", func(s status.Status) bool { return s.ClusterID != nil })
		f.end()
		if err := f.tryStart(taken); !errors.Is(err, claimed) {
			f.t.Errorf("the start returned %v, want %v", err, claimed)
		}
	}, taken)
}

// A successful advance lifts an earlier pause, also when no plan is running.
func TestAdvanceLiftsAPauseBetweenPlans(t *testing.T) {
	atLoad(t, func(f *fixture, _ *executorSpy) {
		digest := f.offered().Plan.Digest
		f.give(orchestrate.Pause)
		f.expect("the pause", hasRunStatus(status.Paused))
		f.do(advanceTo(digest))
		f.expect("the next plan", isOffered("hybrid"))
	})
}
