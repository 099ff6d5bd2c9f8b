package orchestrate_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

func warnsOfApplication(s status.Status) bool {
	return slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == status.ApplicationStopped })
}

func hasSteadyGroup(s status.Status) bool { return s.Applications != nil && s.Applications.Groups == 1 }

func (f *fixture) learnApplication(critical ...string) {
	f.c.StartApplication()
	f.restart(withConfig(func(m *config.Migration) { m.Gates.CriticalGroups = critical })).awaitPoll()
	f.expect("a steady group", hasSteadyGroup)
}

func (f *fixture) hangAtFirstRestart() {
	f.before("roll-broker-1/start", func() { f.c.HangApplication(1) })
	f.approve("ann", time.Time{})
}

// soakPausesUntil requires that a gate holds the soak clock, and that the soak then ends.
func (f *fixture) soakPausesUntil(gate string, repair func()) {
	before := f.expect("a paused soak", func(s status.Status) bool {
		return s.Soak != nil && s.Soak.PausedBy.Gate == gate && !s.Soak.PausedBy.Unknown
	}).Soak
	if time.Sleep(time.Minute); f.m.Status().Soak.ElapsedSeconds != before.ElapsedSeconds {
		f.t.Errorf("the clock went from %+v to %+v", before, f.m.Status().Soak)
	}
	repair()
	f.expect("the end of the soak", isOffered("finalize"))
}

func TestApplications(t *testing.T) {
	const headline = "Group billing has not committed on broker 1's partitions since its restart."
	checkpointAt(t, "hybrid").forkEach(t, map[string]func(*fixture){
		"a warning lasts until finalize": func(f *fixture) {
			f.learnApplication()
			f.hangAtFirstRestart()
			f.expect("the restart", func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) == 1 })
			f.restart().awaitPoll()
			f.expect("the warning", warnsOfApplication)
			f.approve("ann", time.Time{})
			f.restart().awaitPoll()
			if s := f.expect("the offer", isOffered("finalize")); s.Story.Headline != headline || s.Severity != status.SeverityWarning {
				f.t.Errorf("%+v", s.Story)
			}
			f.override(gates.Applications)
			f.restart().awaitPoll()
			s := f.expect("the dismissal", func(s status.Status) bool {
				return len(s.OpenProblems())+len(s.Overrides) == 0 && hasSteadyGroup(s) && s.Applications.Unknown == ""
			})
			if working, _ := s.Applications.Describe(); working != "0 of 1 group" || !accepts(status.ApplicationStopped)(s) {
				f.t.Errorf("%s working, problems %v", working, s.Problems)
			}
			f.c.StartApplication()
			f.expect("the recovery", func(s status.Status) bool { return len(s.Applications.Unresolved()) == 0 })
		},
		"a critical group holds the roll but no revert": func(f *fixture) {
			f.learnApplication("billing")
			f.hangAtFirstRestart()
			if s := f.expect("the warning", warnsOfApplication); s.Story.Headline != headline || len(s.BrokersIn(cluster.KRaft)) != 1 {
				f.t.Errorf("%v: %+v", s.BrokersIn(cluster.KRaft), s.Story)
			}
			f.stopsNothing(func() { f.restart().awaitPoll() })
			f.revert(cluster.Load)
			f.expect("the end of the revert", isOffered("hybrid"))
		},
		"one override releases the roll": func(f *fixture) {
			f.learnApplication("billing")
			f.hangAtFirstRestart()
			f.expect("the warning", warnsOfApplication)
			f.override(gates.CriticalApplications)
			s := f.expect("the end of the roll", isOffered("dual-write"))
			if len(s.Incidents) != 1 || !s.Incidents[0].Waived || s.Applications.List()[0].State != "overridden" {
				f.t.Errorf("the override counts as a recovery: %+v, %+v", s.Incidents, s.Applications.List())
			}
		},
		"a misspelled group holds the roll": func(f *fixture) {
			f.learnApplication("biling")
			f.stopsNothing(func() {
				f.approve("ann", time.Time{})
				f.expect("its name", func(s status.Status) bool { return strings.Contains(s.Story.Why, "biling does not exist") })
			})
		},
		"a critical group pauses the soak": func(f *fixture) {
			f.reach(isOffered("dual-write"))
			f.learnApplication("billing")
			f.c.HangApplication(2)
			f.expect("the warning", warnsOfApplication)
			f.approve("ann", time.Time{})
			f.soakPausesUntil(gates.CriticalApplications, f.c.StartApplication)
		},
		"offsets in ZooKeeper block hybrid": func(f *fixture) {
			f.c.CommitToZooKeeper()
			f.expect("the block", func(s status.Status) bool {
				return s.RunStatus == status.Waiting && strings.Contains(s.Story.Why, "group legacy")
			})
		},
		"gates.command needs one decision in a revert": func(f *fixture) {
			f.reach(isOffered("dual-write"))
			f.c.SetGateCommand(func(batch []int32) (int, string) { return int(batch[0]+1) % 3, "consumer lag" })
			f.restart(withConfig(func(m *config.Migration) { m.Gates.Command = []string{"check"} })).awaitPoll()
			f.stopsNothing(func() { f.revert(cluster.Initial) })
			f.override(gates.OwnCommand)
			f.give(orchestrate.Pause)
			f.restart().awaitPoll()
			f.give(orchestrate.Resume)
			f.expect("the end of the revert", isOffered("initial"))
		},
		"gates.command is added during a plan": func(f *fixture) {
			f.approveAndPause()
			f.c.SetGateCommand(func([]int32) (int, string) { return 2, "no data" })
			f.restart(withConfig(func(m *config.Migration) { m.Gates.Command = []string{"check"} })).awaitPoll()
			f.stopsNothing(func() { f.give(orchestrate.Resume) })
			f.expect("the advice", func(s status.Status) bool { return strings.HasPrefix(s.Story.ToDo, "Fix gates.command") })
		},
		"a pause keeps the override of gates.command in a soak": func(f *fixture) {
			f.reach(isOffered("dual-write"))
			var exit atomic.Int32
			exit.Store(1)
			f.c.SetGateCommand(func([]int32) (int, string) { return int(exit.Load()), "consumer lag" })
			f.restart(withConfig(func(m *config.Migration) { m.Gates.Command, m.Gates.CommandInSoak = []string{"check"}, true })).awaitPoll()
			f.approve("ann", time.Time{})
			f.expect("the soak", soaks)
			f.override(gates.OwnCommand)
			if f.give(orchestrate.Pause); len(f.m.Status().Overrides) != 1 {
				f.t.Fatal("the pause ended the override")
			}
			exit.Store(0)
			if s := f.expect("the end of the override", func(s status.Status) bool { return len(s.Overrides) == 0 }); !soaks(s) {
				f.t.Errorf("the override outlasted its fault: %+v", s.Story)
			}
		},
		"gates.command pauses the soak": func(f *fixture) {
			f.reach(isOffered("dual-write"))
			var exit atomic.Int32
			exit.Store(1)
			f.c.SetGateCommand(func([]int32) (int, string) { return int(exit.Load()), "consumer lag" })
			f.restart(withConfig(func(m *config.Migration) { m.Gates.Command, m.Gates.CommandInSoak = []string{"check"}, true })).awaitPoll()
			f.approve("ann", time.Time{})
			f.soakPausesUntil(gates.OwnCommand, func() { exit.Store(0) })
		},
	}, "a warning lasts until finalize", "a critical group holds the roll but no revert", "offsets in ZooKeeper block hybrid", "gates.command needs one decision in a revert", "gates.command pauses the soak")
}
