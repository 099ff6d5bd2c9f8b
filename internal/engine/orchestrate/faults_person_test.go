package orchestrate_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// person approves, repairs what is broken now and then, and lifts blocks.
func (tr *trial) person() {
	if tr.down {
		return
	}
	if tr.last.RunStatus == status.NeedsApproval && tr.rng.IntN(3) == 0 {
		tr.command(orchestrate.Command{Verb: orchestrate.Advance, Digest: tr.last.Plan.Digest, Confirm: tr.last.Name})
	}
	if time.Now().Before(tr.nextVisit) {
		return
	}
	tr.nextVisit = time.Now().Add(15*time.Second + tr.upTo(30*time.Second))
	if !tr.repair() && offersRestoration(tr.last) {
		tr.restore()
		return
	}
	tr.thaw()
	switch tr.last.RunStatus {
	case status.Blocked:
		if strings.Contains(tr.last.Detail, "journal: ") {
			tr.killService() // the disk is freed and the service restarted
			return
		}
		if strings.Contains(tr.last.Blocked.What, "have had no leader election") {
			tr.restartOne()
		}
		tr.command(orchestrate.Command{Verb: orchestrate.Retry})
	case status.Paused:
		tr.command(orchestrate.Command{Verb: orchestrate.Resume})
	case status.Executing:
		tr.command(orchestrate.Command{Verb: orchestrate.Resume})
	}
}

// restartOne follows what gate elections says: the batch was back before anybody
// was the controller again, so there was no election to see.
func (tr *trial) restartOne() {
	state := tr.state()
	step, ok := state.OpenStep()
	if !ok || len(step.Batch) == 0 {
		return
	}
	id := step.Batch[tr.rng.IntN(len(step.Batch))]
	if slices.Contains(state.Stopped(), id) {
		return
	}
	tr.note("a person restarts broker %d", id)
	tr.c.Crash(id, false)
	tr.in(12*time.Second, func() { tr.comesBack(id) })
}

// thaw follows what the ISR gates say where a leader takes back no replica that
// had fallen behind by itself: it is restarted as it is.
func (tr *trial) thaw() {
	for _, id := range tr.c.ChangeNoISR() {
		if strings.Contains(tr.last.Detail, "isr-") && !slices.Contains(tr.state().Stopped(), id) {
			tr.note("a person restarts broker %d, which changes no ISR", id)
			tr.c.Crash(id, false)
			tr.in(12*time.Second, func() { tr.comesBack(id) })
		}
	}
}

// repair brings nodes back that nobody holds down on purpose, and puts back
// files that are not as the journal has them. It reports whether all of them were edits that it could undo.
func (tr *trial) repair() (undone bool) {
	state, undone := tr.state(), true
	tr.c.ZooKeeper(3)
	brokers, controllers := tr.c.NodeIDs()
	end := tr.c.End()
	step, _ := state.OpenStep()
	for _, id := range slices.Concat(brokers, controllers) {
		// If the outcome of a new file's write was lost, the journal has only the planned content.
		if want := cmp.Or(state.Nodes[id].File, step.Writes(id)); want != "" && end.Files[id] != want && !writing(state, id) {
			putBack := tr.c.PutBack(id, want)
			tr.note("a person puts the properties file of node %d back: %t", id, putBack)
			if undone = undone && putBack; !putBack { // the edit followed a restoration that the journal lacks
				tr.c.PutBack(id, fileBefore(step, id))
			}
		}
		if !slices.Contains(state.Stopped(), id) {
			tr.c.Repair(id)
		} else {
			tr.c.Mend(id)
		}
	}
	return undone
}

func fileBefore(step plan.Step, id int32) (sha string) {
	for _, a := range step.Actions {
		if a.Kind == plan.Write && *a.Node == id {
			sha = a.Before
		}
	}
	return sha
}

// restore repeats a restoration whose entries were lost, because the service was killed while its journal was full.
func (tr *trial) restore() {
	tr.note("a person approves the restoration")
	m, c := tr.m, orchestrate.Command{Verb: orchestrate.Node, Kind: "restore", Actor: "alice"}
	tr.sendInBackground(func(ctx context.Context) {
		if shown, ok := errors.AsType[*orchestrate.Refusal](m.Do(ctx, c)); ok && shown.Plan != nil {
			c.Digest = shown.Plan.Digest
			_ = m.Do(ctx, c) // the next visit repeats a rejected approval
		}
	})
}

// writing: a write of ours to the node's file is in doubt, the content is what it is.
func writing(s record.State, id int32) bool {
	step, ok := s.OpenStep()
	if !ok {
		return false
	}
	for _, a := range step.Actions {
		if a.Node != nil && *a.Node == id && a.After != "" && s.Run.Actions[a.ID].AwaitsOutcome() {
			return true
		}
	}
	return false
}

func (tr *trial) command(c orchestrate.Command) {
	if tr.down {
		return
	}
	c.Actor = "alice"
	m := tr.m
	tr.sendInBackground(func(ctx context.Context) {
		err := m.Do(ctx, c)
		var refused *orchestrate.Refusal
		if err != nil && !errors.As(err, &refused) && ctx.Err() == nil {
			panic(fmt.Sprintf("%s: %v", c.Verb, err))
		}
	})
}
