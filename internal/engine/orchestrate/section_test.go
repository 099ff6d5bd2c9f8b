package orchestrate_test

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// inHandover reverts from load until a controller has stopped.
func (f *fixture) inHandover() {
	f.t.Helper()
	f.forth(turn{offered: cluster.Hybrid})
	f.must(turnBack(f.t.Context(), f.m, f.cfg.Name, cluster.Initial))
	f.expect("a stopped controller", func(status.Status) bool { return len(fold(f.t, f.store).Down) > 0 })
}

func (f *fixture) requireBrokerController() {
	f.t.Helper()
	if end, run := f.c.End(), fold(f.t, f.store).Run; end.Holder != cluster.Broker || run.Done["follow"].IsZero() || run.Open != "" {
		f.t.Fatalf("a %s holds /controller:\n%s", end.Holder, tail(f.store, 10))
	}
}

func hasCondition(id status.ConditionID) func(status.Status) bool {
	return func(st status.Status) bool {
		return st.Critical() && slices.ContainsFunc(st.Conditions(), func(c status.Condition) bool { return c.ID == id })
	}
}

func TestHandover_AShutdownWaitsForItsEnd(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		s.inHandover()
		s.m.Drain()
		<-s.ended
		s.requireBrokerController()
	})
}

func TestHandover_APauseWaitsForItsEnd(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		s.inHandover()
		s.do(orchestrate.Command{Verb: orchestrate.Pause})
		s.expect("the pause", hasRunStatus(status.Paused))
		s.requireBrokerController()
		s.startsNothing(time.Hour)
	})
}

func TestHandover_AnEditedFileBlocksOnlyAfterItsEnd(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		s.inHandover()
		s.c.Edit(2)
		s.expect("the block", hasRunStatus(status.Blocked))
		s.requireBrokerController()
	})
}

func TestHandover_IsCriticalAfterACrashUntilItEnds(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		s.inHandover()
		s.life.Kill()
		s.restart()
		s.expect("the condition", hasCondition("section-interrupted"))
		s.expect("its end", func(st status.Status) bool { return back(cluster.Initial)(st) && !st.Critical() })
	})
}

func TestHandover_WhenBlockedIsCriticalAndAShutdownFails(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
		s.inHandover()
		for _, n := range s.cfg.Inventory().Controllers {
			s.c.Hide(simcluster.Unreachable, n.ID, false, time.Hour)
		}
		s.expect("the block", func(st status.Status) bool { return st.Blocked != nil && hasCondition("section-interrupted")(st) })
		s.end()
		life := s.c.Live(s.store, s.store)
		m, err := orchestrate.New(s.cfg, orchestrate.Deps{Observer: life, Executor: life, Journal: s.store, Blobs: s.store, Canary: life,
			Log: slog.New(slog.DiscardHandler), Now: time.Now, Claim: func(string) error { return nil }})
		s.must(err)
		m.Drain()
		if err := m.Run(context.Background()); err == nil {
			s.t.Error("the shutdown reports success")
		}
	})
}

func TestFlagBack_APauseWaitsUntilEveryControllerHasTheFlag(t *testing.T) {
	withWindows(t, simcluster.Options{Seed: 1, Controllers: 5}, nil, func(s *fixture) {
		flagless := func() (n int) {
			for id, mode := range s.c.End().Modes {
				if id > 3000 && mode == cluster.KRaft {
					n++
				}
			}
			return n
		}
		s.forth(turn{pause: func(status.Status) bool { return flagless() == 2 }})
		s.must(turnBack(s.t.Context(), s.m, s.cfg.Name, cluster.Load))
		s.expect("the first restart", func(status.Status) bool { return len(fold(s.t, s.store).StoppedByUs()) > 0 && flagless() < 2 })
		s.do(orchestrate.Command{Verb: orchestrate.Pause})
		s.expect("the pause", hasRunStatus(status.Paused))
		if n := flagless(); n > 0 {
			s.t.Errorf("paused with %d controllers that would finalize", n)
		}
	})
}

// earlierRelease journals a revert as releases did whose early routes had no drain and no comparison.
type earlierRelease struct{ orchestrate.Journal }

func (j earlierRelease) Append(kind, actor string, attempt int, body any, accept func(journal.Entry) error) (journal.Entry, error) {
	if a := body.(record.Body).Approved; a != nil && a.Plan.Revert {
		a.Plan.Steps = slices.DeleteFunc(slices.Clone(a.Plan.Steps), func(s plan.Step) bool {
			return s.Kind == plan.Drain || s.Kind == plan.Compare || s.Kind == plan.Follow
		})
		for i, s := range a.Plan.Steps {
			if s.Kind == plan.StopControllers {
				a.Plan.Steps[i].Before = nil
			}
		}
	}
	return j.Journal.Append(kind, actor, attempt, body, accept)
}

// The revert is approved just before Kafka's metadata migration, which completes during the freeze hook.
func TestRevert_ApprovedBeforeTheMetadataMigrationLosesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		earlier, lossy bool
		blockedIn      string
	}{
		"dual write works":               {},
		"ZooKeeper lacks a change":       {lossy: true, blockedIn: "drain"},
		"approved by an earlier release": {earlier: true, lossy: true, blockedIn: "znodes"},
	} {
		t.Run(name, func(t *testing.T) {
			withWindows(t, simcluster.Options{Seed: 1, Hooks: true}, nil, func(s *fixture) {
				s.restart(withConfig(blocksOnExit), withDeps(func(d *orchestrate.Deps) {
					if c.earlier {
						d.Journal = earlierRelease{d.Journal}
					}
				}))
				_, paused := s.forth(turn{pause: rolling(cluster.Load, "roll-", cluster.ZKMigrating, 2)})
				last := paused.BrokersIn(cluster.ZK)[0]
				s.c.DieAfterStart(last, 1, time.Second, "no space left on device")
				s.do(orchestrate.Command{Verb: orchestrate.Resume})
				s.expect("the failed start", hasRunStatus(status.Blocked))
				s.c.FailHook("freeze", 1)
				s.must(turnBack(s.t.Context(), s.m, s.cfg.Name, cluster.Initial))
				s.expect("the failed hook", hasRunStatus(status.Blocked))
				s.c.EndHold()
				s.c.Repair(last)
				time.Sleep(time.Minute)
				if c.lossy {
					s.c.LoseWrites()
					s.c.Crash(1, false)
					time.Sleep(30 * time.Second)
					s.c.Repair(1)
					time.Sleep(30 * time.Second)
				}
				s.do(orchestrate.Command{Verb: orchestrate.Retry})
				st := s.expect("the end", func(st status.Status) bool { return st.Blocked != nil || back(cluster.Initial)(st) })
				state := fold(s.t, s.store)
				if c.lossy && (state.Run == nil || state.Run.Open != c.blockedIn || !s.c.End().Migration) || !c.lossy && st.Blocked != nil {
					s.t.Errorf("%s\n%s", st.Detail, tail(s.store, 10))
				}
			})
		})
	}
}

func TestRevert_BeforeTheMetadataMigrationWithAFileThatLacksTheFlag(t *testing.T) {
	for _, at := range []turn{{offered: cluster.Load}, {pause: rolling(cluster.Load, "roll-", cluster.ZKMigrating, 1)}} {
		withWindows(t, simcluster.Options{Seed: 1}, nil, func(s *fixture) {
			s.forth(at)
			s.removeFlag(3001)
			time.Sleep(time.Minute)
			s.must(turnBack(s.t.Context(), s.m, s.cfg.Name, cluster.Initial))
			s.expect("the end of the revert", back(cluster.Initial))
		})
	}
}
