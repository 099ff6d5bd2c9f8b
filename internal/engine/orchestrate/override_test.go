package orchestrate_test

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// holdRoll leaves the plan paused, with a fault that keeps its first broker from restarting.
func (f *fixture) holdRoll(fault func()) {
	f.approveAndPause()
	fault()
	time.Sleep(30 * time.Second) // a session expires
}

func TestOverride_CoversOnlyItsSituation(t *testing.T) {
	t.Parallel()
	overrideCrash := func(f *fixture) {
		f.holdRoll(func() { f.c.Crash(4, true) })
		f.override(gates.NoOtherDown, gates.ISRFull, gates.ISRWithout)
	}
	crashAgain := func(f *fixture) {
		f.c.Repair(4)
		time.Sleep(time.Minute)
		f.end()
		f.c.Crash(4, true)
		time.Sleep(30 * time.Second)
		f.stopsNothing(func() { f.restart().awaitPoll(); f.give(orchestrate.Resume) })
		for _, g := range f.m.Status().Gates {
			if g.Accepted {
				f.t.Errorf("%s is still overridden", g.Name)
			}
		}
	}
	deny := func([]int32) (int, string) { return 1, "not now" }
	withGateCommand := func(f *fixture) {
		f.c.SetGateCommand(deny)
		f.restart(withConfig(func(m *config.Migration) { m.Gates.Command = []string{"check"} })).awaitPoll()
		f.approve("ann", time.Time{})
	}
	checkpointAt(t, "hybrid").forkEach(t, map[string]func(*fixture){
		"ends with its fault": func(f *fixture) { overrideCrash(f); crashAgain(f) },
		"declare-lost ends with the return": func(f *fixture) {
			f.holdRoll(func() { f.lose(4) })
			crashAgain(f)
		},
		"ends when another replica fails": func(f *fixture) {
			overrideCrash(f)
			f.stopsNothing(func() { f.c.Lag(2, true); time.Sleep(5 * time.Second); f.give(orchestrate.Resume) })
		},
		"ends when a restarted replica fails": func(f *fixture) {
			f.holdRoll(func() { f.lose(4) })
			f.override(gates.ISRWithout)
			f.give(orchestrate.Resume)
			s := f.expect("the next batch", func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) > 0 && s.Step == nil })
			f.give(orchestrate.Pause)
			if len(f.expect("the pause", hasRunStatus(status.Paused)).Overrides) == 0 {
				f.t.Fatal("the planned restart ended the override")
			}
			f.c.Lag(s.BrokersIn(cluster.KRaft)[0], true)
			f.expect("the end of the override", func(s status.Status) bool { return len(s.Overrides) == 0 })
		},
		"ends with its plan": func(f *fixture) {
			f.holdRoll(func() { f.lose(4) })
			f.override(gates.ISRWithout)
			f.give(orchestrate.Resume)
			f.expect("the next batch", func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) > 0 && s.Step == nil })
			f.give(orchestrate.Pause)
			f.expect("the pause", hasRunStatus(status.Paused))
			f.stopsNothing(func() { f.revert(cluster.Load) })
		},
		"of gates.command ends with a pause": func(f *fixture) {
			withGateCommand(f)
			f.override(gates.OwnCommand)
			f.stopsNothing(func() { f.give(orchestrate.Pause); time.Sleep(10 * time.Second); f.give(orchestrate.Resume) })
		},
		"is withdrawn": func(f *fixture) {
			overrideCrash(f)
			f.must(f.tryAs("ann", orchestrate.Command{Verb: orchestrate.Withdraw, Accept: gates.NoOtherDown}))
			f.stopsNothing(func() { f.give(orchestrate.Resume) })
		},
		"declares no broker lost": func(f *fixture) {
			f.holdRoll(func() { f.c.Crash(4, true) })
			f.override(gates.NoOtherDown)
			if slices.ContainsFunc(f.m.Status().Nodes, func(n status.Node) bool { return n.Lost }) {
				f.t.Error("a broker is lost")
			}
		},
		"hides no outage": func(f *fixture) {
			f.holdRoll(func() { f.lose(4) })
			f.override(gates.ISRWithout)
			f.c.LoadSlowly(1, time.Minute)
			f.give(orchestrate.Resume)
			f.expect("the alert", func(s status.Status) bool {
				return slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == status.UnderMinISR })
			})
		},
		"applies to the running plan": func(f *fixture) {
			withGateCommand(f)
			f.expect("the gate", func(s status.Status) bool { return gateReads(s, gates.OwnCommand, "fail") })
			f.must(f.tryAs("ann", orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.OwnCommand, Reason: "known"}))
			f.expect("the restart", func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) == 1 })
		},
	}, "ends with its fault", "ends with its plan", "is withdrawn", "hides no outage")
}

func TestOverride_OfAFindingPrecedesItsApprovalAndStays(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "initial").fork(t, func(f *fixture) {
		digest := f.m.Status().Plan.Digest
		f.c.SetPreflight(facts.Preflight{Blocks: []facts.Blocking{{Code: "MIG379", Text: "the trial failed"}}})
		c := orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.PreflightUse, Reason: "rehearsed", Digest: digest}
		_ = requireRefusal(f.t, f.tryAs("ann", c), "usage")
		if f.entries(record.KindAccepted) > 0 {
			f.t.Fatal("the rejected command left its override")
		}
		c.Digest = ""
		f.must(f.tryAs("ann", c))
		f.must(f.tryAs("ann", orchestrate.Command{Verb: orchestrate.Advance, Digest: digest}))
		if got := f.expect("the next plan", isOffered("load")).Overrides; len(got) != 1 || !got[0].Lasting || got[0].By != "ann" {
			f.t.Errorf("the overrides are %+v", got)
		}
	})
}
