package record

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Apply folds one entry into the state. An entry that does not fit (another
// step than the open one, a missing body) is an error: a journal that cannot
// be understood is never guessed at.
func Apply(s State, e Event) (State, error) {
	next := s.clone()
	next.Seq = e.Seq
	if next.Started.IsZero() {
		next.Started = e.Time
	}
	if err := next.apply(e); err != nil {
		return s, fmt.Errorf("journal entry %d (%s): %w", e.Seq, e.Kind, err)
	}
	if !next.UnusedApproval().Irreversible {
		next.Watched = Soak{}
	}
	return next, nil
}

func (s *State) apply(e Event) error {
	switch e.Kind {
	case KindBound:
		return with(e.Body.Bound, func(b Bound) error { s.ClusterID = b.ClusterID; return nil })
	case KindAdopted:
		s.newAttempt()
		return nil
	case KindMoved:
		return with(e.Body.Moved, func(m Moved) error {
			s.Adopt = s.Adopt || m.From == "" && m.To != cluster.Initial
			s.Phase, s.PhaseAt = m.To, e.Time
			return nil
		})
	case KindApproved:
		return with(e.Body.Approved, func(a Approved) error { s.approve(a, e); return nil })
	case KindOpened, KindIntent, KindOutcome, KindStepDone, KindPlanDone, KindPlanVoid:
		return s.applyToRun(e)
	case KindBlocked:
		return with(e.Body.Blocked, func(b Blocked) error { s.Blocked = &BlockedState{b, e.Time}; return nil })
	case KindLifted:
		s.Blocked, s.Healed = nil, s.Healed || s.Blocked != nil && s.Blocked.Ends != ""
		if s.Run != nil {
			s.Run.ResumedAt = e.Time
		}
		return nil
	case KindRetried:
		return s.retried(e)
	case KindPaused:
		s.Paused, s.PausedAt, s.PausedBy, s.FleetPause = true, e.Time, e.Actor, e.Body.Fleet
		// gates.command does not run during a pause, so the end of its fault would go unnoticed.
		return s.endOverride(OverrideEnded{Gate: gates.OwnCommand})
	case KindResumed:
		s.Paused, s.UnpausedAt = false, e.Time
		return nil
	case KindAccepted:
		return with(e.Body.Accepted, func(a Accepted) error { s.accept(a, e); return nil })
	case KindOverrideEnded:
		return with(e.Body.OverrideEnded, s.endOverride)
	case KindRelisted:
		return with(e.Body.Relisted, s.relisted)
	case KindReturned:
		return with(e.Body.Returned, s.returned)
	case KindListed:
		return with(e.Body.Listed, func(id int32) error { s.exclude(id, NotAdded); return nil })
	case KindRepair:
		return with(e.Body.Repair, func(Repair) error { return nil })
	case KindSoak:
		return with(e.Body.Soak, func(k Soak) error { s.Soak = &k; return nil })
	case KindSoakClock:
		return with(e.Body.SoakClock, s.soakWentOn)
	case KindDrill:
		return with(e.Body.Drill, func(d facts.Drill) error { d.At = e.Time; s.Drills = append(s.Drills, d); return nil })
	case KindCanary:
		return with(e.Body.Canary, func(c Canary) error { s.Canary[c.Run] = c; return nil })
	case KindRehearsed:
		return with(e.Body.Rehearsed, func(r gates.Rehearsal) error { s.Rehearsals = append(s.Rehearsals, r); return nil })
	case KindAgreed:
		return with(e.Body.Agreed, func(a Agreed) error {
			s.Agreed = &Agreement{Agreed: a, By: e.Actor, From: e.Body.From, At: e.Time}
			return nil
		})
	case KindLapsed:
		s.Reversed = s.Reversed || s.RevertPending() && s.Run == nil // no plan starts unattended in its place
		s.Agreed = nil
		return nil
	case KindScheduled:
		return s.schedule(e)
	case KindUnscheduled:
		return s.unschedule(e)
	case KindWatched:
		return with(e.Body.Watched, func(k Soak) error { s.Watched = k; return nil })
	case KindRaised, KindCleared:
		return s.applyCondition(e)
	case KindOnward:
		s.Onward, s.Finished, s.Adopt = true, false, false
		return nil
	case KindSkipped:
		return with(e.Body.Plan, func(p PlanRef) error {
			s.Completed[p.Of], s.Agreed = Completed{To: p.Phase, At: e.Time, Skipped: true}, nil
			s.Scheduled, s.Canceled = nil, nil
			return nil
		})
	case KindFinished:
		s.Finished, s.Scheduled, s.Canceled = true, nil, nil
		return nil
	default:
		return fmt.Errorf("unknown kind")
	}
}

func (s *State) applyToRun(e Event) error {
	if s.Run == nil {
		return fmt.Errorf("no plan is running")
	}
	switch e.Kind {
	case KindOpened:
		return with(e.Body.Opened, func(o Opened) error { return s.open(o, e) })
	case KindIntent:
		return with(e.Body.Intent, func(i Intent) error { return s.intend(i, e) })
	case KindOutcome:
		return with(e.Body.Outcome, func(o Outcome) error { return s.end(o, e) })
	case KindStepDone:
		return with(e.Body.StepDone, func(d StepDone) error { return s.stepDone(d, e) })
	case KindPlanDone:
		s.endTemporaryOverrides()
		s.planDone(e)
		return nil
	case KindPlanVoid:
		s.endTemporaryOverrides()
		s.memberCanceled()
		if s.Uncommitted() {
			s.Reached = s.Phase
		}
		if e.Body.Plan != nil && e.Body.Plan.Abandoned {
			s.Blocked, s.Reversed = nil, s.Reversed || !s.Run.Plan.AdHoc
			s.Cleanup = e.Body.Plan.Cleanup
		} else if s.Reverting() {
			s.VoidedRevert = s.Run.Plan.Phase
		}
		s.Run = nil
		s.resume(e.Time)
		return nil
	default:
		return fmt.Errorf("the entry does not belong to a plan")
	}
}

// planDone completes the plan's phase. A revert undoes what lies beyond where
// it ends; one to initial begins a new attempt.
func (s *State) planDone(e Event) {
	p := s.Run.Plan
	s.Run = nil
	if p.Revert && p.Of == "" {
		s.RevertedAt = e.Time
	}
	switch {
	case p.Member != nil:
		s.memberDone(p, e.Time)
	case p.Of == catalog.BackFromSoftware:
		delete(s.Completed, catalog.Software)
	case p.Of == catalog.BackFromUpgrade:
		for _, name := range []string{catalog.Upgrade, catalog.Features, catalog.DynamicQuorum} { // the last two may have been skipped
			delete(s.Completed, name)
		}
	case p.Revert && p.Phase == cluster.Initial:
		s.newAttempt()
	case p.Revert:
		for name, c := range s.Completed {
			if c.To.Index() > p.Phase.Index() {
				delete(s.Completed, name)
			}
		}
		s.Completed[string(p.Phase)] = Completed{To: p.Phase, At: e.Time}
		s.Soak, s.Drills, s.Reached = nil, nil, p.Phase
	case !p.AdHoc:
		s.Completed[p.Called()] = Completed{To: p.Phase, At: e.Time}
	}
}

func (s *State) soakWentOn(k SoakClock) error {
	if s.Soak == nil {
		return fmt.Errorf("no soak has started")
	}
	soak := *s.Soak
	soak.Elapsed, soak.PausedBecause, soak.PausedBy = k.Elapsed, k.PausedBecause, k.PausedBy
	s.Soak = &soak
	return nil
}

// newAttempt: soak, drills, approvals and acceptances count within one attempt.
func (s *State) newAttempt() {
	s.Attempt++
	s.Soak, s.Drills, s.Accepted, s.Finished, s.Adopt, s.Reached = nil, nil, nil, false, false, ""
	s.Turns, s.Agreed, s.Onward, s.VoidedRevert = nil, nil, false, ""
	s.Completed, s.Canary = map[string]Completed{}, map[string]Canary{}
	for id := range s.Lost {
		delete(s.Wrote, id) // it comes back with the file that a person gives it
	}
}

func (s *State) approve(a Approved, e Event) {
	if a.Plan.Revert || a.Plan.Member != nil { // they were given for the running or the offered plan
		s.endTemporaryOverrides()
	}
	s.Cleanup = nil
	if s.Suspended = nil; a.Plan.Member != nil {
		s.suspend(a)
	}
	s.Run = &Run{Plan: a.Plan.WithSections(), Approved: e.Time, Actor: e.Actor, TwoApprovers: a.First != nil, NotPreferred: a.NotPreferred,
		Done: map[string]time.Time{}, OpenedAtOf: map[string]time.Time{}, Actions: map[string]ActionState{}, Unanswered: map[string]time.Time{}}
	if s.Scheduled != nil && s.Scheduled.Digest == a.Plan.Digest {
		s.Run.NotAfter = s.Scheduled.NotAfter
	}
	if !a.Plan.CleansUp() { // the end of a plan must not discard the request for a revert
		s.Agreed = nil
	}
	s.Blocked, s.Healed, s.Finished, s.RevertedAt = nil, false, false, time.Time{}
	if !a.Plan.AdHoc { // after a drill or a cleanup, the scheduled plan is still the next one, and still paused
		s.Scheduled, s.Canceled, s.Paused, s.Reversed, s.VoidedRevert = nil, nil, false, a.Plan.Revert, ""
	}
	if !a.Plan.Revert && a.Plan.Member == nil && a.Plan.Phase.Index() > s.Reached.Index() {
		s.Reached = a.Plan.Phase
	}
	s.Znodes.Foreign = s.Znodes.Foreign || a.ForeignOffset
	s.Short = a.Short
	if s.Short == nil {
		s.Short = map[string]int{}
	}
	for id, sha := range a.Files {
		s.Files[id] = sha
	}
}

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
	if act.Kind == plan.BeforeNode && act.Node != nil {
		s.Hooked[*act.Node] = true
	}
	if act.Kind == plan.Install && act.Node != nil {
		s.Software[*act.Node] = ""
	}
	if act.Kind == plan.Start && act.Node != nil && len(s.Run.Baseline.Identity[*act.Node].Values) > 0 {
		s.Unverified = merged(s.Unverified, map[int32]gates.Identity{*act.Node: s.Run.Baseline.Identity[*act.Node]})
	}
	a := s.Run.Actions[i.Action]
	if a.Begun.IsZero() {
		a.Begun = e.Time
	}
	a.Tries, a.Running, a.Failed, a.Spared, a.Restore = i.Try, true, false, false, i.Restore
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
	if !hasAction(step, o.Action) {
		return fmt.Errorf("step %s has no action %q", o.Step, o.Action)
	}
	a := s.Run.Actions[o.Action]
	a.Running, a.OK, a.Failed, a.Ended, a.Detail = false, o.OK, !o.OK, e.Time, o.Detail
	a.Spared, a.Disconnected = o.NotBegun, o.Disconnected
	if a.Failures++; o.OK {
		a.Failures = 0
	}
	if slices.ContainsFunc(step.Actions, func(act plan.Action) bool { return act.ID == o.Action && act.Kind.BestEffort() }) {
		a.OK, a.Failed, a.Spared = true, false, false // Failures keeps the result
	}
	if o.MayArrive {
		s.Run.Unanswered[o.Action] = e.Time
	}
	if o.Unclean && !a.Unclean {
		s.Run.UncleanStops++
	}
	a.Unclean, a.Died = a.Unclean || o.Unclean, a.Died && !o.OK
	s.Run.Actions[o.Action] = a
	if !isAfterNode(step, o.Action) {
		s.Run.LastEffect = e.Time // that hook follows the gates of its step, which need not be judged anew for it
	}
	for _, act := range step.Actions {
		if act.ID == o.Action && o.OK {
			s.effect(step, act, e.Time)
			if act.Kind == plan.SaveImage || act.Kind == plan.SaveFinalImage && o.Blob != "" {
				s.Image = o.Blob
			}
			if act.Kind == plan.SaveLogLevels || act.Kind == plan.RestoreLogLevels {
				s.LogLevels = o.Blob
			}
		}
	}
	return nil
}

func hasAction(step plan.Step, id string) bool {
	return slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return a.ID == id })
}

func isAfterNode(step plan.Step, id string) bool {
	return slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return a.ID == id && a.Kind == plan.AfterNode })
}

// effect records what a successful action changed in the world.
func (s *State) effect(step plan.Step, a plan.Action, at time.Time) {
	switch {
	case a.Kind == plan.Write && a.Node != nil:
		s.wrote(step, a)
	case a.Kind == plan.Install && a.Node != nil:
		s.Software[*a.Node] = a.Version
	case a.Kind == plan.Start && a.Node != nil:
		s.Restarts[*a.Node] = at
		delete(s.Down, *a.Node)
		if step.Kind == plan.Provision {
			s.Znodes = gates.ZnodeHistory{}
		}
	case a.Kind == plan.RevertZnodes:
		s.Znodes = gates.ZnodeHistory{Released: true}
	case a.Kind == plan.Stop && a.Node != nil && step.Kind == plan.StopControllers:
		s.Down[*a.Node] = true
		s.begin(step, at)
	case a.Kind == plan.AfterNode && a.Node != nil:
		delete(s.Hooked, *a.Node)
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
	id := *a.Node
	s.Files[id] = a.After
	delete(s.Returned, id)
	s.Wrote[id], s.Run.Rewritten = true, true
	if s.Member() != nil { // its approval has named the earlier files
		return
	}
	if s.Run.Plan.Of == catalog.Software && a.After != a.Before {
		s.Unpinned[a.After] = a.Before
	}
	if step.Mode == cluster.ZKMigrating && !s.Run.Plan.Revert {
		if _, ok := s.Originals[id]; !ok {
			s.Originals[id] = a.Before
		}
		s.Migrating[id] = a.After
	}
	if step.Mode == cluster.KRaft && !s.Run.Plan.Revert {
		if _, ok := s.Migrating[id]; !ok {
			s.Migrating[id] = a.Before
		}
	}
	if step.Mode == cluster.ZK {
		if s.Migrating[id] != "" {
			s.Reverted = merged(s.Reverted, map[int32]plan.Member{id: {Node: id, Original: a.After, Migrating: s.Migrating[id]}})
		}
		delete(s.Originals, id)
		delete(s.Migrating, id)
		delete(s.Wrote, id)
	}
}

func (s *State) stepDone(d StepDone, e Event) error {
	step, ok := s.OpenStep()
	if !ok || step.ID != d.Step {
		return fmt.Errorf("step %q is not the open step (%q)", d.Step, s.Run.Open)
	}
	s.Run.Done[d.Step] = e.Time
	if len(s.Unverified) > 0 && step.Restarts() {
		s.Unverified = maps.Clone(s.Unverified)
		maps.DeleteFunc(s.Unverified, func(id int32, _ gates.Identity) bool { return slices.Contains(step.Batch, id) })
	}
	if d.Load != nil {
		s.Run.Loads = append(s.Run.Loads, *d.Load)
	}
	s.Turns = plan.Join(s.Turns, s.Run.Plan.TurnOf(step)) // not at its approval: what a voided plan never did is no part of this migration
	if step.Kind == plan.Compare {
		s.Run.Compared = cmp.Or(d.Compared, new(AnyOffset))
	}
	if step.Kind == plan.Membership && len(step.Batch) > 0 {
		s.exclude(step.Batch[0], Removed)
	}
	if step.Kind == plan.Follow {
		s.finish(e.Time, false)
	}
	s.Took[step.Kind] = append(slices.Clip(s.Took[step.Kind]), e.Time.Sub(s.Run.OpenedAt))
	s.Run.Open, s.Run.Actions, s.Run.Baseline = "", map[string]ActionState{}, gates.Baseline{}
	return nil
}

// with applies f to a body that must be there.
func with[T any](body *T, f func(T) error) error {
	if body == nil {
		return fmt.Errorf("the entry has no body")
	}
	return f(*body)
}

func (s *State) relisted(r Relisted) error {
	s.Files[r.Node] = r.SHA256
	if s.Run == nil {
		return nil
	}
	for _, step := range s.Run.Plan.Steps {
		writes := slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return a.Kind == plan.Write })
		s.Run.Relisted = s.Run.Relisted || writes && s.Run.Done[step.ID].IsZero()
	}
	return nil
}
