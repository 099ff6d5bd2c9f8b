package record

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

func (s *State) open(o Opened, e Event) error {
	if s.Run.Open != "" {
		return fmt.Errorf("step %s is already open", s.Run.Open)
	}
	if err := s.Run.join(o); err != nil {
		return err
	}
	s.Run.Open, s.Run.OpenedAt, s.Run.OpenedWhy, s.Run.Baseline = o.Step, e.Time, o.Why, o.Baseline
	s.Run.OpenedAtOf[o.Step] = e.Time
	s.Run.Cursors = merged(s.Run.Cursors, o.Baseline.Cursors)
	s.Run.Actions, s.Run.Unanswered = map[string]ActionState{}, map[string]time.Time{}
	s.Run.ResumedAt, s.Run.Spared = time.Time{}, 0
	return nil
}

func (s *State) intend(i Intent, e Event) error {
	if s.Run.Open != i.Step {
		return fmt.Errorf("step %q is not the open step (%q)", i.Step, s.Run.Open)
	}
	step, _ := s.OpenStep()
	at := slices.IndexFunc(step.Actions, func(a plan.Action) bool { return a.ID == i.Action })
	if at < 0 {
		return fmt.Errorf("step %s has no action %q", i.Step, i.Action)
	}
	act := step.Actions[at]
	s.skipWait(step, act, e.Time)
	delete(s.Run.Unanswered, act.ID)
	if act.Node != nil {
		s.Nodes.update(*act.Node, func(n *Node) { n.begin(act, s.Run.Baseline.Identity[*act.Node]) })
	}
	if i.Limit != nil && act.Node != nil {
		s.Nodes.update(*act.Node, func(n *Node) { n.Limit = NodeLimit{Limit: *i.Limit, Active: true, Changed: e.Time} })
	}
	a := s.Run.Actions[i.Action]
	if a.Begun.IsZero() {
		a.Begun = e.Time
	}
	a.Status, a.Tries, a.Restore = a.Status.after(onIntent), i.Try, i.Restore
	a.Ran = act.Manual && i.Again != nil
	s.Run.Actions[i.Action] = a
	if i.Again != nil {
		s.Run.Baseline = renewed(s.Run.Baseline, *i.Again)
		s.Run.Cursors = merged(s.Run.Cursors, i.Again.Cursors)
	}
	return nil
}

func (s *State) end(o Outcome, e Event) error {
	step, ok := s.OpenStep()
	if !ok || step.ID != o.Step {
		return fmt.Errorf("step %q is not the open step (%q)", o.Step, s.Run.Open)
	}
	at := slices.IndexFunc(step.Actions, func(a plan.Action) bool { return a.ID == o.Action })
	if at < 0 {
		return fmt.Errorf("step %s has no action %q", o.Step, o.Action)
	}
	act, a := step.Actions[at], s.Run.Actions[o.Action]
	a.Status, a.Ended, a.Detail, a.Disconnected = a.Status.after(eventOf(o, act.Kind)), e.Time, o.Detail, o.Disconnected
	if a.Failures++; o.OK {
		a.Failures = 0
	}
	s.Run.Logged = cmp.Or(s.Run.Logged, o.Logged)
	if o.MayArrive {
		s.Run.Unanswered[o.Action] = e.Time
	}
	if o.Unclean && !a.Unclean {
		s.Run.UncleanStops++
	}
	a.Unclean, a.Died = a.Unclean || o.Unclean, a.Died && !o.OK
	s.Run.Actions[o.Action] = a
	if act.Kind != plan.AfterNode {
		s.Run.LastEffect = e.Time // that hook follows the gates of its step, which need not be judged anew for it
	}
	if o.OK {
		s.effect(step, act, o.Blob, e.Time)
	}
	return nil
}

// effect records what a successful action changed in the world.
func (s *State) effect(step plan.Step, a plan.Action, blob string, at time.Time) {
	switch {
	case a.Kind == plan.SaveImage, a.Kind == plan.SaveFinalImage && blob != "":
		s.Image = blob
	case a.Kind == plan.SaveLogLevels, a.Kind == plan.RestoreLogLevels:
		s.LogLevels = blob
	case a.Kind == plan.Write && a.Node != nil:
		s.wrote(step, a)
	case a.Kind == plan.Install && a.Node != nil:
		s.Nodes.update(*a.Node, func(n *Node) { n.Software, n.Installed = a.Version, true })
	case a.Kind == plan.Start && a.Node != nil:
		s.Nodes.update(*a.Node, func(n *Node) { n.Restarted, n.Archives = at, nil })
		delete(s.Down, *a.Node)
		if step.Kind == plan.Provision {
			s.Znodes = gates.ZnodeHistory{}
		}
	case a.Kind == plan.Archive:
		s.Nodes.update(*a.Node, func(n *Node) { n.Archives = append(a.Archives(), n.Archives...) })
	case a.Kind == plan.RevertZnodes:
		s.Znodes = gates.ZnodeHistory{Released: true}
	case a.Kind == plan.Stop && a.Node != nil && step.Kind == plan.StopControllers:
		s.Down[*a.Node] = true
		s.begin(step, at)
	case a.Kind == plan.AfterNode && a.Node != nil:
		s.Nodes.update(*a.Node, func(n *Node) { n.Hooked = false })
	case a.Kind == plan.MetadataWrite:
		s.finish(at, true)
	case a.Kind == plan.CreateTopic:
		s.CanaryTopic = true
	case a.Kind == plan.DeleteTopic:
		s.CanaryTopic = false
	}
}

// wrote remembers a file's content, and what the way back will need of it.
func (s *State) wrote(step plan.Step, a plan.Action) {
	s.Nodes.update(*a.Node, func(n *Node) { n.followEdit(a, s.Restoring()) })
	if s.Restarting() && !s.Restoring() && a.Before == a.After {
		return
	}
	s.Nodes.update(*a.Node, func(n *Node) { n.File, n.Wrote, n.Returned = a.After, true, false })
	s.Run.Rewritten = true
	if s.Member() != nil { // its approval has named the earlier files
		return
	}
	if s.Run.Plan.Of == catalog.Software && a.After != a.Before {
		s.Unpinned[a.After] = a.Before
	}
	s.Nodes.update(*a.Node, func(n *Node) { n.keepForRevert(a, step.Mode, s.Runs(plan.RevertRole) || s.Restoring()) })
}

func (s *State) stepDone(d StepDone, e Event) error {
	step, ok := s.OpenStep()
	if !ok || step.ID != d.Step {
		return fmt.Errorf("step %q is not the open step (%q)", d.Step, s.Run.Open)
	}
	s.Run.Done[d.Step], s.Run.Restored = e.Time, nil
	if step.Restarts() {
		for _, id := range step.Batch {
			s.Nodes.update(id, func(n *Node) { n.Unverified = gates.Identity{} })
		}
	}
	s.editsApplied(step)
	if d.Load != nil {
		s.Run.Loads = append(s.Run.Loads, *d.Load)
	}
	s.Turns = plan.Join(s.Turns, s.Run.Plan.TurnOf(step)) // not at its approval: what a voided plan never did is no part of this migration
	if step.Kind == plan.Compare {
		s.Run.Compared, s.Run.StaleQuotas = d.Compared, d.StaleQuotas
	}
	if step.Kind == plan.Membership && len(step.Batch) > 0 {
		s.exclude(step.Batch[0], Removed)
	}
	if step.Kind == plan.Follow {
		s.finish(e.Time, false)
	}
	s.Took[step.Kind] = append(slices.Clip(s.Took[step.Kind]), e.Time.Sub(s.Run.OpenedAt))
	s.Run.close()
	return nil
}

func (r *Run) close() { r.Open, r.Actions, r.Baseline = "", map[string]ActionState{}, gates.Baseline{} }
