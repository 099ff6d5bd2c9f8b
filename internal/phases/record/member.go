package record

import (
	"slices"
	"time"

	"migrator/internal/phases/plan"
)

// Absence is the reason that a listed broker is excluded like a lost broker, although it is not lost.
type Absence string

const (
	NotAdded Absence = "not-added"
	Removed  Absence = "removed"
)

// Suspended is the state that a node plan has interrupted. It is immutable.
type Suspended struct {
	Run     *Run // nil: no plan was running
	Blocked *BlockedState
	Paused  bool
	// PausedBy is set if the pause was for this cluster alone.
	PausedBy *string
	Short    map[string]int
	// Outer is what Run itself has interrupted, if a restoration interrupts a restart.
	Outer *Suspended
}

// Unfinished returns the running plan, followed by the suspended ones in the order in which they continue.
func (s State) Unfinished() []*Run {
	runs := []*Run{s.Run}
	for held := s.Suspended; held != nil; held = held.Outer {
		runs = append(runs, held.Run)
	}
	return slices.DeleteFunc(runs, func(run *Run) bool { return run == nil })
}

// MainRun is the running plan, or the one that continues after all node plans. It may be nil.
func (s State) MainRun() *Run {
	run := s.Run
	for held := s.Suspended; held != nil; held = held.Outer {
		run = held.Run
	}
	return run
}

// Member is the broker that the running plan adds, replaces or removes, or nil.
func (s State) Member() *plan.Member {
	if s.Run == nil {
		return nil
	}
	return s.Run.Plan.Member
}

// suspend precedes the approval of a node plan.
func (s *State) suspend(a Approved) {
	s.Suspended = &Suspended{Run: s.Run, Paused: s.Paused, Short: s.Short, Outer: s.Suspended}
	// The other blocks follow from the facts, and are raised again if they still apply.
	if b := s.Blocked; b != nil && b.Gate == "" && b.Ends != EndsWithPhase && b.Ends != EndsWithMembers {
		s.Suspended.Blocked = b
	}
	if s.Paused && !s.FleetPause {
		s.Suspended.PausedBy = new(s.PausedBy)
	}
	s.Paused = false
	m := a.Plan.Member
	if m == nil {
		return
	}
	if a.Plan.Of != plan.NodeRemove {
		s.Nodes.update(m.Node, (*Node).include)
	}
	if m.Original != "" {
		s.Nodes.update(m.Node, func(n *Node) { n.Original, n.Migrating = m.Original, m.Migrating })
	}
}

// resume follows the end of any plan, and continues the one that it had suspended.
func (s *State) resume(at time.Time) {
	was := s.Suspended
	if was == nil {
		return
	}
	if was.PausedBy != nil {
		s.FleetPause, s.PausedBy = false, *was.PausedBy
	}
	s.Suspended, s.Run, s.Blocked, s.Paused = was.Outer, was.Run, was.Blocked, s.Paused || was.Paused
	s.Short = was.Short
	if *s = s.clone(); s.Run != nil {
		s.Run.ResumedAt, s.Run.LastEffect = at, at // its gates need facts from after the interruption
	}
}

// leavesOut reports that the running plan skips its actions on a broker.
func (s State) leavesOut(id int32) bool {
	return s.Nodes[id].Lost || s.Run != nil && slices.Contains(s.Run.Settled, id)
}

// memberCanceled makes the broker of an unfinished removal count again: it may have got a replica.
func (s *State) memberCanceled() {
	if m := s.Member(); m != nil && s.Nodes[m.Node].Absent == Removed {
		s.Nodes.update(m.Node, (*Node).include)
	}
}

func (s *State) memberDone(p plan.Plan, at time.Time) {
	id := p.Member.Node
	if s.resume(at); s.Run != nil && (p.Of == plan.NodeRemove || p.Member.Original != "") {
		s.Run.Settled = append(s.Run.Settled, id)
	}
	if p.Of != plan.NodeRemove {
		s.Nodes.update(id, func(n *Node) { n.File, n.Wrote = p.Member.File, true })
		return
	}
	s.exclude(id, Removed)
	s.Nodes.update(id, func(n *Node) { // another broker may get its ID
		n.File, n.Wrote, n.Original, n.Migrating, n.Software, n.Installed = "", false, "", "", "", false
	})
}

func (s *State) exclude(id int32, why Absence) {
	s.Nodes.update(id, func(n *Node) { n.Lost, n.Absent = true, why })
}

func (s *State) returned(r Returned) error {
	s.Nodes.update(r.Node, func(n *Node) { n.Lost, n.Absent, n.Returned = false, "", true })
	if r.Late && s.Run != nil {
		s.Run.Settled = append(s.Run.Settled, r.Node)
	}
	return nil
}

// Reverting reports whether a revert of the migration is running. A downgrade is not one.
func (s State) Reverting() bool { return s.Runs(plan.RevertRole) && s.Run.Plan.Of == "" }

// Removing reports that the running plan has begun to stop a broker permanently.
func (s State) Removing() bool {
	m := s.Member()
	step, _ := s.OpenStep()
	return m != nil && s.Run.Plan.Of == plan.NodeRemove && (s.Nodes[m.Node].Absent == Removed || s.disrupted(step))
}

// Restarting reports whether the plan node-restart or node-restore is running.
func (s State) Restarting() bool { return s.Run != nil && len(s.Run.Plan.Restarts) > 0 }
