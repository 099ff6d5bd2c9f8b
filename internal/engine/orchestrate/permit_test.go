package orchestrate_test

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// killAt runs the migration until the service is killed at a journal entry.
func (f *fixture) killAt(when death, entry func(record.Body) bool) {
	f.t.Helper()
	f.restart(killedAt(when, func(_ uint64, _ string, b record.Body) bool { return entry(b) }))
	f.follow(time.Hour)
	if !f.life.Killed() {
		f.t.Fatalf("the entry never came:\n%s", tail(f.store, 10))
	}
}

// startsNothing lets time pass, in which no node may be stopped or started.
func (f *fixture) startsNothing(d time.Duration) {
	f.t.Helper()
	starts, serving := f.c.Starts(), f.c.End().Modes
	time.Sleep(d)
	for id := range serving {
		if !f.c.Serves(id) || f.c.Starts()[id] != starts[id] {
			f.t.Fatalf("node %d was stopped:\n%s", id, tail(f.store, 15))
		}
	}
}

func (f *fixture) removeFlag(id int32) {
	f.t.Helper()
	file, _ := f.m.Facts().Files[id].Get()
	f.must(f.c.PutFile(id, bytes.ReplaceAll(file.Content, []byte("zookeeper.metadata.migration.enable=true"), nil)))
}

func (f *fixture) finishes() {
	f.t.Helper()
	ok, last := f.follow(48 * time.Hour)
	judge(f.t, f.c, f.store, ok, last)
}

// firstBroker is killed at an entry about the first broker that a roll stops.
func (f *fixture) firstBroker(when death, entry func(record.Body) bool) (stopped, other int32) {
	f.t.Helper()
	f.killAt(when, entry)
	step, _ := fold(f.t, f.store).OpenStep()
	return step.Batch[0], step.Batch[0]%3 + 1
}

func stopOutcome(b record.Body) bool { return b.Outcome != nil && isStop(b.Outcome.Action) }
func stopIntent(b record.Body) bool  { return b.Intent != nil && isStop(b.Intent.Action) }
func rollOpened(b record.Body) bool  { return b.Opened != nil && len(b.Opened.Baseline.Led) > 0 }
func drillIntent(b record.Body) bool { return b.Intent != nil && b.Intent.Action == "drill-clean" }

func isStop(action string) bool {
	return slices.Contains([]string{"stop-1", "stop-2", "stop-3"}, action)
}

func TestRecovery_ABrokerStartedByHandWaitsForTheGates(t *testing.T) {
	for _, when := range []death{beforeEntry, afterEntry} {
		withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
			stopped, other := s.firstBroker(when, stopOutcome)
			s.c.Repair(stopped)
			time.Sleep(30 * time.Second)
			s.c.Crash(other, true)
			s.restart()
			s.startsNothing(10 * time.Minute)
			s.c.Repair(other)
			s.finishes()
		})
	}
}

// The stop command of the killed service arrives after its successor has given up on it.
func TestRecovery_ALateStopIsFollowedByAStart(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		stopped, other := s.firstBroker(afterEntry, stopIntent)
		s.c.Lag(other, true)
		s.restart()
		s.startsNothing(time.Minute)
		s.must(s.c.Run(status.Errand{Action: plan.Stop, Node: stopped}, nil))
		time.Sleep(time.Minute)
		if !s.c.Serves(stopped) {
			s.t.Fatalf("broker %d stays down:\n%s", stopped, tail(s.store, 10))
		}
	})
}

func TestRecovery_ADrillIsNotRepeatedWithoutTheFlag(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		s.killAt(afterEntry, drillIntent)
		seen := s.m.Facts()
		active, _ := seen.Leader(s.cfg.Inventory().Controllers).Get()
		for _, n := range s.cfg.Inventory().Controllers {
			if n.ID == active.ID {
				continue
			}
			s.removeFlag(n.ID)
			s.c.Crash(n.ID, false)
			s.c.Repair(n.ID)
			time.Sleep(10 * time.Second)
		}
		s.restart()
		s.startsNothing(10 * time.Minute)
		if state := s.c.End().State; state != cluster.StateMigration || !s.m.Status().Critical() {
			s.t.Errorf("the state is %s, and the severity %s", state, s.m.Status().Severity)
		}
	})
}

func TestRecovery_ADrillBringsItsControllerBackAndWaitsForTheWindow(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, daily(false, 0, 10, 60, 70), func(s *fixture) {
		s.killAt(meanwhile, drillIntent)
		time.Sleep(time.Until(minute(20)))
		s.restart()
		time.Sleep(time.Minute)
		if serving := s.c.End().Modes; len(serving) < 6 {
			s.t.Fatalf("only %v serve", serving)
		}
		s.startsNothing(time.Until(minute(59)))
		if st := s.m.Status(); st.Hold == nil || st.Severity != status.SeverityNone {
			s.t.Errorf("hold %+v, conditions %+v", st.Hold, st.Conditions())
		}
		s.finishes()
	})
}

func TestPause_HoldsAnOpenStepThatHasStoppedNothing(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		_, other := s.firstBroker(afterEntry, rollOpened)
		s.c.Lag(other, true)
		s.restart()
		s.do(orchestrate.Command{Verb: orchestrate.Pause})
		time.Sleep(3 * time.Hour)
		s.c.Lag(other, false)
		s.startsNothing(10 * time.Minute)
		if st := s.m.Status(); st.RunStatus != status.Paused || st.Severity != status.SeverityNone {
			s.t.Errorf("%s, conditions %+v", st.RunStatus, st.Conditions())
		}
		s.do(orchestrate.Command{Verb: orchestrate.Resume})
		s.finishes()
		if took := fold(s.t, s.store).Took[plan.Roll]; slices.Max(took) > time.Minute {
			s.t.Errorf("the pause counts as restart time: %v", took)
		}
	})
}

func TestWindow_ItsEndHoldsAnOpenStepThatHasStoppedNothing(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, daily(true, 0, 10, 60, 90), func(s *fixture) {
		_, other := s.firstBroker(afterEntry, rollOpened)
		s.c.Lag(other, true)
		s.restart()
		time.Sleep(time.Until(minute(20)))
		s.c.Lag(other, false)
		s.startsNothing(time.Until(minute(59)))
		s.finishes()
	})
}

// slowLock holds the confirmation that precedes a stop, as a freeze of the process would.
type slowLock struct {
	unconfirmedLock
	s      *simcluster.Store
	t      *testing.T
	frozen chan int32 // the broker that is about to be stopped
	freeze time.Duration
}

func (l *slowLock) Confirm(context.Context) error {
	if down := fold(l.t, l.s).StoppedByUs(); len(down) > 0 && l.freeze > 0 {
		freeze := l.freeze
		l.freeze = 0
		l.frozen <- down[0]
		time.Sleep(freeze)
	}
	return nil
}

func TestPermit_IsTakenBackBeforeItsEffect(t *testing.T) {
	for name, c := range map[string]struct {
		freeze    time.Duration
		meanwhile func(s *fixture, stopping int32)
	}{
		"it expires":       {time.Minute, func(s *fixture, id int32) { s.c.Crash(id%3+1, true) }},
		"a pause":          {4 * time.Second, func(s *fixture, _ int32) { s.do(orchestrate.Command{Verb: orchestrate.Pause}) }},
		"a shutdown":       {4 * time.Second, func(s *fixture, _ int32) { s.m.Drain() }},
		"a file is edited": {4 * time.Second, func(s *fixture, _ int32) { s.c.Edit(3001) }},
	} {
		t.Run(name, func(t *testing.T) {
			withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
				s.approve("alice", time.Time{})
				s.offered()
				s.end()
				lock := &slowLock{s: s.store, t: s.t, frozen: make(chan int32, 1), freeze: c.freeze}
				s.start(withDeps(func(d *orchestrate.Deps) { d.Lock = lock }))
				s.approve("alice", time.Time{})
				c.meanwhile(s, <-lock.frozen)
				s.startsNothing(5 * time.Minute)
			})
		})
	}
}

// losingLock is lost while it is being confirmed for a stop.
type losingLock struct {
	unconfirmedLock
	stopping atomic.Bool
}

func (l *losingLock) Confirm(ctx context.Context) error {
	if !l.stopping.Load() {
		return nil
	}
	return cmp.Or(l.cause, sleep.For(ctx, 4*time.Second)) // a late success
}

func (l *losingLock) Renew(ctx context.Context) (facts.Fact[facts.Driver], facts.Fact[bool]) {
	holder, writable := l.unconfirmedLock.Renew(ctx)
	if l.stopping.Load() && l.cause == nil {
		holder = facts.Known(facts.Driver{Owner: "ops-1 pid 7"}, "test", time.Now())
	}
	return holder, writable
}

func TestPermit_NeedsTheLockUntilItsEffect(t *testing.T) {
	t.Parallel()
	lose := func(cause error) func(*fixture) {
		return func(f *fixture) {
			f.end()
			lock := &losingLock{unconfirmedLock: unconfirmedLock{cause}}
			f.onEntry.Store(new(func(b record.Body) {
				lock.stopping.CompareAndSwap(false, b.Intent != nil && b.Intent.Action == "stop-1")
			}))
			f.start(withDeps(func(d *orchestrate.Deps) { d.Lock = lock }))
			starts := f.c.Starts()[1]
			f.approve("ann", time.Time{})
			f.expect("the stop", func(status.Status) bool { return lock.stopping.Load() })
			if time.Sleep(time.Minute); !f.c.Serves(1) || f.c.Starts()[1] != starts {
				f.t.Error("broker 1 was stopped")
			}
		}
	}
	checkpointAt(t, "load").forkEach(t, map[string]func(*fixture){
		"ZooKeeper stops responding": lose(context.DeadlineExceeded),
		"another service holds it":   lose(nil),
	})
}

func TestDrill_WaitsWhileABrokerIsDown(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1, Topics: []simcluster.Topic{{Name: "orders", Partitions: 3, Replicas: 3, MinISR: 2}}}, nil, func(s *fixture) {
		s.forth(turn{offered: cluster.Finalize})
		s.c.Crash(2, true)
		time.Sleep(time.Minute)
		s.do(orchestrate.Command{Verb: orchestrate.Drill, Kind: "clean"})
		s.startsNothing(5 * time.Minute)
	})
}

func TestDrill_RetryStartsTheControllerThatItLeftDown(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		s.forth(turn{offered: cluster.Finalize})
		seen := s.m.Facts()
		active, _ := seen.Leader(s.cfg.Inventory().Controllers).Get()
		s.do(orchestrate.Command{Verb: orchestrate.Drill, Kind: "clean"})
		s.expect("the stop", func(status.Status) bool { return fold(s.t, s.store).Drilling() })
		time.Sleep(100 * time.Millisecond)
		s.c.Hide(simcluster.Unreachable, active.ID, false, 5*time.Minute)
		s.expect("the block", hasRunStatus(status.Blocked))
		time.Sleep(5 * time.Minute)
		if s.c.Serves(active.ID) {
			s.t.Fatal("the drill has started its controller")
		}
		s.do(orchestrate.Command{Verb: orchestrate.Retry})
		s.finishes()
	})
}
