package orchestrate_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

func blocksOnExit(m *config.Migration) { m.Roll.OnExit = config.BlockOnExit }

func restoring(s status.Status) bool { return s.Plan != nil && s.Plan.Name == plan.NodeRestore }

func offersRestoration(s status.Status) bool {
	return slices.ContainsFunc(s.Commands(), func(a status.Act) bool { return a.Verb == plan.NodeRestore })
}

func (f *fixture) tryRestore() error {
	c := orchestrate.Command{Verb: orchestrate.Node, Kind: "restore"}
	err := f.try(c)
	if shown, ok := errors.AsType[*orchestrate.Refusal](err); ok && shown.Plan != nil {
		c.Digest = shown.Plan.Digest
		return f.try(c)
	}
	return err
}

// nodeState is what a restoration must bring back.
type nodeState struct {
	file, version string
	mode          cluster.Mode
}

func (f *fixture) stateOfNode(id int32) nodeState {
	s := f.m.Status()
	n := s.Nodes[slices.IndexFunc(s.Nodes, func(n status.Node) bool { return n.ID == id })]
	return nodeState{string(f.c.FileOf(id)), f.c.Version(id), *cmp.Or(n.Mode, new(cluster.Mode))}
}

// expectRestored requires that the first block follows the restoration, and that nothing else is wrong.
func (f *fixture) expectRestored(id int32, before nodeState) status.Status {
	f.t.Helper()
	f.blocked(time.Hour)
	time.Sleep(2 * time.Minute)
	s := f.m.Status()
	if b := fold(f.t, f.store).Blocked; b == nil || !slices.Equal(b.Restored, []int32{id}) || s.Blocked.Automatic {
		f.t.Fatalf("the plan is not blocked for the restoration of node %d: %+v", id, b)
	}
	if now := f.stateOfNode(id); now != before {
		f.t.Errorf("node %d is %+v, and was %+v", id, now, before)
	}
	if len(s.Faults()) != 1 || s.Commands()[0].Verb != "retry" {
		f.t.Errorf("problems: %+v", s.Problems)
	}
	return s
}

func TestRestoration_ReturnsANodeThatExits(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		plan    string
		node    int32
		options simcluster.Options
	}{
		"load":              {"load", 2, simcluster.Options{Hooks: true}},
		"load, documented":  {"load", 2, simcluster.Options{Procedure: config.Documented}},
		"load, last broker": {"load", 1, simcluster.Options{Procedure: config.Documented}},
		"load, express":     {"load", 2, simcluster.Options{From: "3.6.2", Route: config.Express}},
		"hybrid":            {"hybrid", 1, simcluster.Options{Manager: simcluster.Systemd}},
		"hybrid, last":      {"hybrid", 3, simcluster.Options{}},
		"only broker, load": {"load", 1, simcluster.Options{Brokers: 1}},
		"only broker":       {"hybrid", 1, simcluster.Options{Brokers: 1}},
		"no spare replica":  {"hybrid", 2, simcluster.Options{Brokers: 2}},
		"adaptive":          {"hybrid", 5, simcluster.Options{Brokers: 6, Roll: config.Roll{Batch: config.Adaptive}}},
		"software":          {catalog.Software, 2, simcluster.Options{From: "3.6.2"}},
		"4.x broker":        {catalog.Upgrade, 2, simcluster.Options{From: "3.9.2"}},
		"4.x controller":    {catalog.Upgrade, 3002, simcluster.Options{From: "3.9.2"}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, c.options, func(f *fixture) {
				if !f.reach(isOffered(c.plan)).Plan.Restores {
					t.Error("the plan does not announce the restoration")
				}
				before := f.stateOfNode(c.node)
				f.c.RejectChanges(c.node)
				for range 2 { // a retry without a fix has the same end
					s := f.expectRestored(c.node, before)
					if s.Plan.Name != c.plan || !strings.Contains(s.Story.Why, simcluster.RejectedChange) {
						t.Errorf("plan %s: the error is not quoted: %s", s.Plan.Name, s.Story.Why)
					}
					if lead, _ := s.Lead(); !strings.HasSuffix(lead.Manual, "exited-after-it-was-started") {
						t.Errorf("the status links to %s", lead.Manual)
					}
					f.give(orchestrate.Retry)
					f.expect("the next try", hasRunStatus(status.Executing))
				}
				f.c.AcceptChanges()
				f.reachUnblocked(hasRunStatus(status.Finished))
			})
		})
	}
}

// No command runs in a pod whose container keeps failing.
func TestRestoration_LeavesUnreadableLogDirectoriesToTheStartGuard(t *testing.T) {
	t.Parallel()
	for _, replicas := range []int{3, 1} {
		topics := []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: replicas, MinISR: 1}}
		simulate(t, simcluster.Options{Topics: topics}, func(f *fixture) {
			f.reach(isOffered("hybrid"))
			before := f.stateOfNode(1)
			f.c.RejectChanges(1)
			f.afterStart(1, func() { f.c.HideDisk(1, true) })
			f.reach(restoring)
			if replicas == 1 {
				if time.Sleep(10 * time.Minute); f.c.Serves(1) || !restoring(f.m.Status()) {
					t.Fatal("the only replica was started although its data was not seen")
				}
				f.c.HideDisk(1, false)
				f.expect("the end of the restoration", func(s status.Status) bool { return !restoring(s) })
			}
			f.expectRestored(1, before)
		})
	}
}

func TestRestoration_DoesNotStartABrokerThatTurnsOutEmpty(t *testing.T) {
	t.Parallel()
	topics := []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: 3, MinISR: 1}}
	for _, diskIsLost := range []bool{false, true} {
		simulate(t, simcluster.Options{Topics: topics}, func(f *fixture) {
			f.reach(isOffered("hybrid"))
			before := f.stateOfNode(1)
			f.c.RejectChanges(1)
			f.afterStart(1, func() { f.c.HideDisk(1, true) })
			f.reach(restoring)
			remount := f.c.WipeDisk(1)
			f.c.HideDisk(1, false)
			time.Sleep(10 * time.Minute)
			s := f.m.Status()
			if f.c.Serves(1) || s.Blocked == nil {
				t.Fatalf("the empty broker was started, or the plan is not blocked: %+v", s.Problems)
			}
			if diskIsLost {
				f.c.AcceptChanges()
				f.give(orchestrate.Abandon)
				f.node("replace", 1)
				f.reach(func(s status.Status) bool { return s.Plan == nil || s.Plan.Name != plan.NodeReplace })
				if !f.c.Serves(1) {
					t.Error("the broker does not run after the replacement of its disk")
				}
				return
			}
			remount()
			f.expect("the end of the restoration", func(s status.Status) bool { return !restoring(s) })
			f.expectRestored(1, before)
		})
	}
}

func TestRestoration_AllowsARevert(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"load", "hybrid"} {
		simulate(t, simcluster.Options{}, func(f *fixture) {
			original := f.c.FileOf(2)
			f.reach(isOffered(name))
			before := f.stateOfNode(2)
			f.c.RejectChanges(2)
			f.expectRestored(2, before)
			f.c.AcceptChanges()
			f.revert(cluster.Initial)
			f.expect("the end of the revert", isOffered("initial"))
			if !slices.Equal(f.c.FileOf(2), original) || !f.c.BrokersServeIn(cluster.ZK) {
				t.Errorf("%s: broker 2 has the file\n%s", name, f.c.FileOf(2))
			}
		})
	}
}

func TestRestoration_UndoesAStepOfARevert(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("dual-write"))
		before := f.stateOfNode(2)
		f.c.RejectChanges(2)
		f.revert(cluster.Initial)
		f.expectRestored(2, before)
		f.c.AcceptChanges()
		f.give(orchestrate.Retry)
		f.expect("the end of the revert", isOffered("initial"))
	})
}

func TestRestoration_IsOfferedForANodeThatFailsItsChecks(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{From: "3.6.2"}, func(f *fixture) {
		f.reach(isOffered(catalog.Software))
		before := f.stateOfNode(2)
		f.c.Misadvertise(2, "3.9.2")
		if s := f.reach(offersRestoration); s.Blocked != nil || s.Commands()[0].Verb != plan.NodeRestore {
			t.Errorf("it is not the first action, or is offered only after the timeout: %s", s.Story.ToDo)
		}
		time.Sleep(time.Hour)
		if s := f.m.Status(); s.Commands()[0].Verb != plan.NodeRestore || f.stops("restore") > 0 {
			t.Fatalf("after the timeout: %d stops, %s", f.stops("restore"), s.Story.ToDo)
		}
		t.Log(f.m.Status().Story)
		f.must(f.tryRestore())
		f.expect("the restoration", restoring)
		t.Log(f.expectRestored(2, before).Story)
		f.c.Misadvertise(2, "")
		f.give(orchestrate.Retry)
		f.expect("the next plan", isOffered(catalog.Protocol))
	})
}

func TestRestoration_WaitsUntilAServingNodeMayStop(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		f.c.LoseSetting(1, "min.insync.replicas")
		f.reach(offersRestoration)
		time.Sleep(time.Minute)
		f.c.Crash(2, true)
		time.Sleep(time.Minute)
		f.must(f.tryRestore())
		if time.Sleep(time.Hour); f.stops("restore") > 0 {
			t.Fatal("a second broker was stopped")
		}
		f.c.Repair(2)
		f.expect("the end of the restoration", func(s status.Status) bool { return f.stops("restore") > 0 && !restoring(s) })
	})
}

func TestRestoration_IsRefused(t *testing.T) {
	t.Parallel()
	exits := func(id int32) func(*fixture) { return func(f *fixture) { f.c.RejectChanges(id) } }
	for name, c := range map[string]struct {
		plan    string
		fault   func(*fixture)
		options simcluster.Options
	}{
		"finalize":          {"finalize", exits(3002), simcluster.Options{}},
		"protocol":          {catalog.Protocol, exits(2), simcluster.Options{From: "3.6.2"}},
		"discarded configs": {"hybrid", func(f *fixture) { f.c.DropDynamic(1, cluster.KRaft, 1) }, simcluster.Options{}},
		"lost disk":         {"hybrid", func(f *fixture) { f.c.RejectChanges(1); f.afterStart(1, func() { f.c.WipeDisk(1) }) }, simcluster.Options{}},
		"edited file":       {"hybrid", func(f *fixture) { f.c.RejectChanges(1); f.afterStart(1, func() { f.c.Edit(1) }) }, simcluster.Options{}},
		"migrated": {"load", func(f *fixture) { f.c.DieAfterStart(1, 1, 4*time.Second, "OutOfMemoryError") },
			simcluster.Options{Procedure: config.Documented}},
		"controllers stopped": {"hybrid", func(f *fixture) { f.c.RejectChanges(2); f.revert(cluster.Initial) }, simcluster.Options{}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, c.options, func(f *fixture) {
				f.reach(isOffered(c.plan))
				c.fault(f)
				f.blocked(time.Hour)
				time.Sleep(time.Minute)
				err := f.tryRestore()
				if t.Log(err); err == nil || f.stops("restore") > 0 || offersRestoration(f.m.Status()) {
					t.Errorf("the command: %v; %d stops; %v", err, f.stops("restore"), f.m.Status().Commands())
				}
			})
		})
	}
}

// A broker that registers and then exits begins the metadata migration, so only a revert undoes its change.
func TestRestoration_RefusedAfterTheMigrationLeavesTheRevert(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{Procedure: config.Documented}, func(f *fixture) {
		f.reach(isOffered("load"))
		f.c.DieAfterStart(1, 1, 4*time.Second, "OutOfMemoryError")
		f.blocked(time.Hour)
		time.Sleep(time.Minute)
		f.revert(cluster.Initial)
		f.expect("the end of the revert", isOffered("initial"))
		if !f.c.Serves(1) {
			t.Error("broker 1 is down")
		}
	})
}

// afterStart calls event when the start of a node has succeeded.
func (f *fixture) afterStart(id int32, event func()) {
	f.onEntry.Store(new(func(b record.Body) {
		if b.Outcome != nil && b.Outcome.Action == fmt.Sprint("start-", id) {
			event()
		}
	}))
}

func TestRestoration_NeedsThePlansAnnouncementAndTheKey(t *testing.T) {
	t.Parallel()
	restores := func(m *config.Migration) { m.Roll.OnExit = config.RestoreOnExit }
	for _, keys := range [][2]func(*config.Migration){{blocksOnExit, blocksOnExit}, {blocksOnExit, restores}, {restores, blocksOnExit}} {
		simulate(t, simcluster.Options{}, func(f *fixture) {
			f.reach(isOffered("hybrid"))
			before := f.stateOfNode(2)
			f.c.RejectChanges(2)
			f.reach(func(s status.Status) bool { return s.RunStatus == status.Executing })
			f.restart(withConfig(keys[1])).blocked(time.Hour)
			if time.Sleep(time.Minute); f.stops("restore") > 0 || f.m.Status().Plan.Restores {
				t.Fatal("the broker was restored without a command, or the plan claims that it would be")
			}
			f.must(f.tryRestore())
			f.expect("the restoration", restoring)
			f.expectRestored(2, before)
		}, withConfig(keys[0]))
	}
}

func TestRestoration_ThatFailsIsNotRepeated(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		before := f.stateOfNode(2)
		f.c.DieAfterStart(2, 2, time.Second, "No space left on device")
		f.blocked(time.Hour)
		if time.Sleep(time.Hour); !restoring(f.m.Status()) || f.stops("restore") != 1 {
			t.Fatalf("%d stops: %s", f.stops("restore"), f.m.Status().Detail)
		}
		f.give(orchestrate.Retry)
		f.expect("the end of the restoration", func(s status.Status) bool { return !restoring(s) })
		f.expectRestored(2, before)
	})
}

func TestRestoration_IsRetriedAndNotAbandonedWhileItsNodeIsDown(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		f.c.DieAfterStart(2, 2, time.Second, "No space left on device")
		f.blocked(time.Hour)
		f.rejects(orchestrate.Command{Verb: orchestrate.Abandon}, "not-abandonable", "node 2 is down")
		f.give(orchestrate.Retry)
		f.expect("the block of hybrid", func(s status.Status) bool { return s.Blocked != nil && !restoring(s) })
		f.give(orchestrate.Retry)
		f.expect("the next plan", isOffered("dual-write"))
	})
}

func TestRestoration_EndsACrashLoop(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		before := f.stateOfNode(2)
		f.c.RejectChanges(2)
		f.c.Supervise(2)
		if s := f.expectRestored(2, before); !strings.Contains(s.Story.Why, simcluster.RejectedChange) {
			t.Errorf("the error is not quoted: %s", s.Story.Why)
		}
	})
}

func TestRestoration_LeavesANodeThatAnOperatorHasStopped(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		f.c.Lag(1, true)
		f.reach(func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) > 0 })
		f.c.StopByHand(1)
		f.blocked(time.Hour)
		if time.Sleep(time.Minute); f.stops("restore") > 0 || !offersRestoration(f.m.Status()) {
			t.Errorf("%d stops: %v", f.stops("restore"), f.m.Status().Commands())
		}
	})
}

// In a batch of the brokers 2 and 5, broker 5 exits, and broker 2 has a fault of its own.
func TestRestoration_KeepsJudgingTheRestOfTheBatch(t *testing.T) {
	t.Parallel()
	restored := func(ids ...int32) func(*fixture) {
		return func(f *fixture) {
			f.expect("the block", func(s status.Status) bool { return s.Blocked != nil && strings.Contains(s.Blocked.What, "restored") })
			// After a crash, a stop is not sent to a node that has already exited.
			if b := fold(f.t, f.store).Blocked; !slices.Equal(b.Restored, ids) || f.stops("restore") > len(ids) || len(f.c.Serving()) != 6 {
				f.t.Errorf("%d stops, serving %v: %+v\n%s", f.stops("restore"), f.c.Serving(), b, tail(f.store, 40))
			}
		}
	}
	for name, c := range map[string]struct{ fault, check func(*fixture) }{
		"loads its logs": {func(f *fixture) { f.c.LoadSlowly(2, 5*time.Minute) }, restored(5)},
		"exits later":    {func(f *fixture) { f.c.DieAfterStart(2, 1, 9*time.Second, "OutOfMemoryError") }, restored(2, 5)},
		"exits while the service is down": {func(f *fixture) { f.c.DieAfterStart(2, 1, 30*time.Second, "OutOfMemoryError") }, func(f *fixture) {
			f.expect("the restoration", restoring)
			f.kill()
			time.Sleep(time.Minute)
			if restored(2, 5)(f.restart()); !strings.Contains(fold(f.t, f.store).Run.Restored.Why, "OutOfMemoryError") {
				f.t.Error("its server log was not followed")
			}
		}},
		"discards its configs": {func(f *fixture) { f.c.LoadSlowly(2, time.Minute); f.c.DropDynamic(2, cluster.KRaft, 1) }, func(f *fixture) {
			f.expect("its stop", func(s status.Status) bool { return s.Blocked != nil && strings.Contains(s.Blocked.What, "discarded") })
		}},
		"loses a config": {func(f *fixture) { f.c.LoseSetting(2, "min.insync.replicas") }, func(f *fixture) {
			if s := f.blocked(time.Hour); !strings.Contains(s.Blocked.What, "min.insync.replicas") || !f.c.Serves(5) {
				f.t.Errorf("serving %v: %s", f.c.Serving(), s.Blocked.What)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			topics := []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: 3, MinISR: 2}}
			simulate(t, simcluster.Options{Brokers: 6, ByRack: true, Hooks: true, Topics: topics}, func(f *fixture) {
				f.reach(isOffered("hybrid"))
				f.c.RejectChanges(5)
				c.fault(f)
				f.approve("ann", time.Time{})
				c.check(f)
			})
		})
	}
}

func TestRestoration_IsRefusedForTheNeighborOfABrokerThatExitsLate(t *testing.T) {
	t.Parallel()
	topics := []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: 3, MinISR: 2}}
	simulate(t, simcluster.Options{Restart: time.Minute, Topics: topics}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		f.c.DieAfterStart(1, 1, 100*time.Second, "OutOfMemoryError")
		f.blocked(time.Hour)
		if open := fold(t, f.store).Run.Open; open != "roll-broker-2" || f.tryRestore() == nil {
			t.Errorf("the open step is %q, or the healthy broker 2 is restored", open)
		}
	})
}

func TestRestoration_ThatWaitsDoesNotAdviseAStart(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("hybrid"))
		f.c.RejectChanges(1)
		f.afterStart(1, func() { f.c.ZooKeeper(1) })
		f.reach(restoring)
		if time.Sleep(time.Minute); !restoring(f.m.Status()) || strings.Contains(f.m.Status().Story.ToDo, "Start broker 1") {
			t.Errorf("the rejected file is still in place: %+v", f.m.Status().Story)
		}
	})
}

// The broker has its original file again, so the revert has nothing to undo on it.
func TestRestoration_ThatFailsLeavesTheStartToTheOperatorAfterARevert(t *testing.T) {
	t.Parallel()
	simulate(t, simcluster.Options{}, func(f *fixture) {
		f.reach(isOffered("load"))
		f.c.DieAfterStart(2, 2, 10*time.Millisecond, "No space left on device")
		f.reach(func(s status.Status) bool { return restoring(s) && s.Blocked != nil })
		f.revert(cluster.Initial)
		time.Sleep(10 * time.Minute)
		if s := f.m.Status(); !strings.Contains(s.Story.ToDo, "Start broker 2") {
			t.Errorf("%+v", s.Story)
		}
		f.c.Repair(2)
		f.expect("the end of the revert", isOffered("initial"))
	})
}
