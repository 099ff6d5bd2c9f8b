package orchestrate_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// runStates lead from an offered plan to each state in which a command can arrive. In each of
// them, the migration stands still without a further command.
var runStates = map[string]func(*fixture){
	"needs approval": func(*fixture) {},
	"observing":      func(f *fixture) { f.c.Hide(simcluster.Unreachable, 4, false, time.Hour) },
	"paused at rest": func(f *fixture) { f.give(orchestrate.Pause) },
	"paused plan":    (*fixture).approveAndPause,
	"plan held by a gate": func(f *fixture) {
		f.approveAndPause()
		f.c.Crash(4, true)
		f.give(orchestrate.Resume)
	},
	"blocked plan": func(f *fixture) {
		f.c.FailHook("freeze", 1)
		f.approve("ann", time.Time{})
		f.expect("the block", hasRunStatus(status.Blocked))
	},
	"scheduled": func(f *fixture) { f.approve("ann", time.Now().Add(time.Hour)) },
	"paused revert": func(f *fixture) {
		f.revert(cluster.Initial)
		f.give(orchestrate.Pause)
	},
	"paused node plan": func(f *fixture) {
		f.c.Evacuate(4)
		f.node("remove", 4)
		f.give(orchestrate.Pause)
	},
	"scheduled behind a pending revert": func(f *fixture) {
		f.approveTwice(time.Now().Add(20 * time.Second))
		requestRevert(f.t, f, cluster.Initial)
	},
	"plan behind a pending revert": func(f *fixture) {
		f.approveTwice(time.Time{})
		f.give(orchestrate.Pause)
		f.expect("the pause", hasRunStatus(status.Paused))
		requestRevert(f.t, f, cluster.Initial)
		f.give(orchestrate.Resume)
	},
	"finished": func(f *fixture) { f.reach(hasRunStatus(status.Finished)) },
}

func (f *fixture) approveTwice(at time.Time) {
	f.restart(withConfig(withTwoApprovals)).awaitPoll()
	if f.expect("the offer", hasRunStatus(status.NeedsApproval)).Plan.Final() {
		f.approve("ann", time.Time{})
	}
	f.approve("bob", at)
}

// matrixCommands has each verb, and the fields that change its meaning.
func matrixCommands(t *testing.T) []orchestrate.Command {
	all := []orchestrate.Command{
		{Verb: orchestrate.Advance, Accept: gates.NoOtherDown, Reason: "known"},
		{Verb: orchestrate.Advance, Accept: "broker-4", Reason: "hardware"},
		{Verb: orchestrate.Advance, Skip: "features"},
		{Verb: orchestrate.Revert, To: cluster.Initial},
		{Verb: orchestrate.Revert, To: cluster.Load},
		{Verb: orchestrate.Revert, To: cluster.Initial, Accept: gates.NoOtherDown, Reason: "known"},
		{Verb: orchestrate.Node, Kind: "remove", Node: new(int32(4))},
		{Verb: orchestrate.Node, Kind: "add", Node: new(int32(4))},
		{Verb: orchestrate.Node, Kind: "restart", Node: new(int32(4))},
		{Verb: orchestrate.Node, Kind: "restart", Nodes: "controllers"},
		{Verb: orchestrate.Node, Kind: "restore"},
		{Verb: orchestrate.Node, Kind: "accept"},
		{Verb: orchestrate.Drill, Kind: "clean"},
		{Verb: orchestrate.Pause, To: cluster.Initial},
		{Verb: orchestrate.Advance, Fleet: true},
		{Verb: orchestrate.Pause, Fleet: true},
		{Verb: orchestrate.Resume, Fleet: true},
		{Verb: orchestrate.Withdraw, Fleet: true},
		{Verb: orchestrate.Withdraw, Accept: gates.ISRFull},
	}
	for _, verb := range verbsInSource(t) {
		all = append(all, orchestrate.Command{Verb: verb})
	}
	return all
}

// digestFor returns a digest of the given kind. A foreign one belongs to another command's plan.
func (f *fixture) digestFor(c orchestrate.Command, kind string) string {
	shown, own := "", ""
	if p := f.m.Status().Plan; p != nil {
		shown = p.Digest
	}
	preview := func(c orchestrate.Command) string {
		if refusal := f.refusal(c); refusal != nil && refusal.Plan != nil {
			return refusal.Plan.Digest
		}
		return ""
	}
	switch kind {
	case "missing":
		return ""
	case "stale":
		return strings.Repeat("5", 64)
	}
	if slices.Contains([]orchestrate.Verb{orchestrate.Revert, orchestrate.Node, orchestrate.Repair}, c.Verb) {
		own = preview(c)
	} else {
		own, shown = shown, preview(orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Initial})
	}
	if kind == "right" {
		return own
	}
	return shown
}

// checkCommand checks both properties for one command, and reports whether it changed the state.
func (f *fixture) checkCommand(c orchestrate.Command, kind string) (changed bool) {
	entries, forward := f.store.Len(), f.stops("roll-")
	c.Digest = f.digestFor(c, kind)
	published := f.m.Status().Command(c.Row())
	err := f.tryAs("carol", c)
	all, _ := f.store.Read()
	changed = slices.ContainsFunc(all[entries:], func(e journal.Entry) bool { return e.Actor != "migrator" || record.Kind(e.Kind).Drives() })
	refusal, _ := errors.AsType[*orchestrate.Refusal](err)
	onlyPaused := refusal != nil && refusal.Paused && !slices.ContainsFunc(all[entries:], func(e journal.Entry) bool {
		return e.Actor != "migrator" && record.Kind(e.Kind) != record.KindPaused
	})
	if err != nil && changed && !onlyPaused {
		f.t.Errorf("%+v with a %s digest was rejected (%v), but wrote:\n%s", c, kind, err, tail(f.store, len(all)-entries))
	}
	wellFormed := refusal == nil || refusal.Exit != 2 && !slices.Contains(aboutTheRequest, refusal.Code)
	// A new revert is possible, but the digest of the paused one would only repeat its approval.
	repeats := c.Verb == orchestrate.Revert && kind == "foreign" && refusal != nil
	wellFormed = wellFormed && (!repeats || refusal.Code != "plan-runs")
	if accepted := err == nil && changed; wellFormed && accepted != published.Possible {
		f.t.Errorf("%+v with a %s digest: the answer is %v, but the status said %+v", c, kind, err, published)
	}
	brakes := slices.Contains([]orchestrate.Verb{orchestrate.Pause, orchestrate.Revert, orchestrate.Withdraw, orchestrate.Abandon}, c.Verb)
	if changed && (brakes || c.Kind == "remove") {
		if time.Sleep(20 * time.Second); f.stops("roll-") != forward {
			f.t.Errorf("%+v with a %s digest moved the migration forward", c, kind)
		}
	}
	return changed
}

func TestCommands_ARejectionChangesNothingAndABrakeNeverMovesForward(t *testing.T) {
	t.Parallel()
	commands, kinds := matrixCommands(t), []string{"missing", "stale", "foreign", "right"}
	short := []string{"finalize/paused plan", "finalize/scheduled behind a pending revert", "hybrid/plan held by a gate"}
	for _, offered := range []string{"hybrid", "finalize"} {
		w := checkpointAt(t, offered)
		for name, enter := range runStates {
			if name = offered + "/" + name; !isNightly() && !slices.Contains(short, name) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				for next, total := 0, len(commands)*len(kinds); next < total; {
					w.fork(t, func(f *fixture) { // a new copy after each command that has changed the state
						enter(f)
						time.Sleep(25 * time.Second) // sessions expire, and the start time of a schedule passes
						for changed := false; next < total && !changed; next++ {
							changed = f.checkCommand(commands[next/len(kinds)], kinds[next%len(kinds)])
						}
					})
				}
			})
		}
	}
}
