package record

import (
	"slices"

	"migrator/internal/base/lists"
	"migrator/internal/phases/plan"
)

// Restored is a step whose changes the plan node-restore has undone on some nodes. It lasts until that step is done.
type Restored struct {
	Step   string
	Nodes  []int32
	Why    string // the cause of the block that led to it; empty if there was none
	Logged string // see Outcome
	// Complete is false if the restoration was ended early.
	Complete bool
	// Repaired is true if the previous state failed too, until an operator had fixed the cause.
	Repaired bool
	// Reported is true once the plan has been blocked for it.
	Reported bool
}

// Restoring reports whether the plan node-restore is running.
func (s State) Restoring() bool { return s.Run != nil && s.Run.Plan.Of == plan.NodeRestore }

// AwaitsRestoration reports that a restoration is running, or has not blocked its plan yet.
func (s State) AwaitsRestoration() bool { return s.Restoring() || len(s.RestoredNodes()) > 0 }

// RestoredNodes are left out of the open step, which still judges the other nodes of its batch.
func (s State) RestoredNodes() []int32 {
	if s.Run == nil || s.Run.Restored == nil || s.Run.Restored.Reported {
		return nil
	}
	return s.Run.Restored.Nodes
}

// BesideRestoration are the other nodes of the step that the running restoration has suspended.
func (s State) BesideRestoration() []int32 {
	if !s.Restoring() {
		return nil
	}
	step, _ := State{Run: s.Suspended.Run}.OpenStep()
	return lists.Without(step.Batch, s.Run.Plan.Restarts)
}

func (s State) skips(step plan.Step, id int32) bool {
	return s.leavesOut(id) || slices.Contains(s.RestoredNodes(), id) && step.ID == s.Run.Open
}

// Judged are the nodes of a step's batch that its gates apply to.
func (s State) Judged(step plan.Step) []int32 {
	return slices.DeleteFunc(slices.Clone(step.Batch), func(id int32) bool { return s.skips(step, id) })
}

// beginRestoration expects the files that its plan has found and checked. One may be restored already,
// by a service that could not write its journal.
func (s *State) beginRestoration() {
	if !s.Restoring() {
		return
	}
	for _, a := range s.Run.Plan.Steps[0].Actions {
		if a.Kind == plan.Write {
			s.Nodes.update(*a.Node, func(n *Node) { n.File = a.Before })
		}
	}
}

// endRestoration adds the restored nodes to those of the suspended step.
func (s *State) endRestoration(complete bool) {
	if !s.Restoring() || s.Run.LastEffect.IsZero() {
		return
	}
	held, run := *s.Suspended, *s.Suspended.Run
	nodes := slices.Concat(State{Run: &run}.RestoredNodes(), s.Run.Plan.Restarts)
	slices.Sort(nodes)
	run.Restored = &Restored{Step: run.Open, Nodes: nodes, Logged: s.Run.Logged, Complete: complete, Repaired: complete && s.Run.Revived}
	if held.Blocked != nil {
		run.Restored.Why = held.Blocked.Why
	}
	held.Run, held.Blocked = &run, nil
	s.Suspended = &held
}

// block also closes the step of a restoration, so that a retry begins with its gates and a new baseline.
func (s *State) block(b Blocked, e Event) {
	s.Blocked = &BlockedState{b, e.Time, s.Blocked != nil}
	if len(b.Restored) > 0 && s.Run != nil && s.Run.Restored != nil {
		reported := *s.Run.Restored
		reported.Reported = true
		s.Run.Restored = &reported
		s.Run.close()
	}
}
