package record

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Apply folds one entry into the state. An entry that does not fit (another
// step than the open one, a missing body) is an error: a journal that cannot
// be understood is never guessed at.
func Apply(s State, e Event) (State, error) {
	next := s.clone()
	if err := next.advance(s, e); err != nil {
		return s, err
	}
	return next, nil
}

func (s *State) advance(before State, e Event) error {
	s.Seq, s.Started = e.Seq, cmp.Or(s.Started, e.Time)
	if err := s.apply(e); err != nil {
		return fmt.Errorf("journal entry %d (%s): %w", e.Seq, e.Kind, err)
	}
	s.noteDecision(before, e)
	s.notePlanResult(before, e)
	if !s.UnusedApproval().Irreversible {
		s.Watched = Soak{}
	}
	return nil
}

func (s *State) apply(e Event) error {
	switch e.Kind {
	case KindBound:
		return with(e.Body.Bound, func(b Bound) error { s.ClusterID = b.ClusterID; return nil })
	case KindAdopted:
		if !s.Adopting() { // that plan has work left, and must not reset a soak
			s.newAttempt()
		}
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
		return with(e.Body.Blocked, func(b Blocked) error { s.block(b, e); return nil })
	case KindLifted:
		s.Blocked, s.Healed = nil, s.Healed || s.Blocked != nil && s.Blocked.Ends != ""
		if s.Run != nil {
			s.Run.ResumedAt = e.Time
		}
		return nil
	case KindRetried:
		return s.retried(e)
	case KindPaused:
		return s.pause(e)
	case KindResumed:
		s.Paused, s.UnpausedAt = false, e.Time
		return nil
	case KindAccepted:
		return with(e.Body.Accepted, func(a Accepted) error { s.accept(a, e); return nil })
	case KindOverrideEnded:
		return with(e.Body.OverrideEnded, s.endOverride)
	case KindRelisted:
		return with(e.Body.Relisted, s.relisted)
	case KindEdited:
		s.edited(e.Body.Edits)
		return nil
	case KindReturned:
		return with(e.Body.Returned, s.returned)
	case KindListed:
		return with(e.Body.Listed, func(id int32) error { s.exclude(id, NotAdded); return nil })
	case KindRepair:
		return with(e.Body.Repair, func(r Repair) error {
			s.Allowed = append(s.Allowed, strings.Fields(r.Allowed)...)
			s.TokensNotified = max(s.TokensNotified, r.TokensFrom-1)
			if r.LimitRemoved != nil {
				s.limitRemoved(*r.LimitRemoved, e.Time)
			}
			return nil
		})
	case KindSoak, KindSoakClock, KindDrill, KindWatched:
		return s.Soaks.apply(e)
	case KindCanary:
		return with(e.Body.Canary, func(c Canary) error { s.Canary[c.Run] = c; return nil })
	case KindRehearsed:
		return with(e.Body.Rehearsed, func(r gates.Rehearsal) error { s.Rehearsals = append(s.Rehearsals, r); return nil })
	case KindAgreed:
		return s.agree(e)
	case KindLapsed:
		s.lapse(s.Run != nil)
		return nil
	case KindScheduled:
		return s.schedule(e)
	case KindUnscheduled:
		return s.unschedule(e)
	case KindRaised, KindCleared, KindTraffic:
		return s.Incidents.apply(e)
	case KindOnward:
		s.Onward, s.Finished, s.Adopt = true, false, false
		if requested := e.Body.Plan; requested != nil { // it may have been skipped
			delete(s.Completed, requested.Of)
		}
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
		s.endRestoration(true)
		s.planDone(e)
		return nil
	case KindPlanVoid:
		s.endTemporaryOverrides()
		s.endRestoration(false)
		s.memberCanceled()
		s.adoptionCanceled()
		if s.Uncommitted() {
			s.Reached = s.Phase
		}
		if e.Body.Plan != nil && e.Body.Plan.Abandoned {
			s.Blocked, s.Reversed = nil, s.Reversed || s.Runs(plan.ForwardRole, plan.RevertRole)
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
	case p.Is(plan.NodeRole):
		s.resume(e.Time)
	case p.Adopts():
		s.adopted(p, e.Time)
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
	case p.Is(plan.ForwardRole):
		s.Completed[p.Called()] = Completed{To: p.Phase, At: e.Time}
	}
}

// newAttempt: soak, drills, approvals and acceptances count within one attempt.
func (s *State) newAttempt() {
	s.Attempt++
	s.Soak, s.Drills, s.Accepted, s.Finished, s.Adopt, s.Reached = nil, nil, nil, false, false, ""
	s.Turns, s.Agreed, s.Onward, s.VoidedRevert, s.Allowed = nil, nil, false, "", nil
	s.Completed, s.Canary, s.TokensNotified = map[string]Completed{}, map[string]Canary{}, 0
	for _, id := range s.LostNodes() {
		s.Nodes.update(id, (*Node).disown) // it comes back with the file that a person gives it
	}
}

func (s *State) approve(a Approved, e Event) {
	if a.Plan.Is(plan.RevertRole, plan.NodeRole) { // they were given for the running or the offered plan
		s.endTemporaryOverrides()
	}
	if s.Cleanup = nil; a.Plan.Is(plan.RevertRole) {
		s.Reverts++
	}
	if a.Plan.Is(plan.NodeRole) {
		s.suspend(a)
	} else {
		s.Suspended = nil
	}
	s.Run = &Run{Plan: a.Plan, Approved: e.Time, Actor: e.Actor, NotPreferred: a.NotPreferred,
		Approvers: a.First.Approvers(Approver{e.Actor, e.Body.From, e.Body.Grant}),
		Rendering: a.Rendering, Done: map[string]time.Time{}, OpenedAtOf: map[string]time.Time{}, Actions: map[string]ActionState{}, Unanswered: map[string]time.Time{}}
	if s.Suspended != nil && s.Suspended.Run != nil { // its open step needs them after a restart of the service
		s.Run.Cursors = s.Suspended.Run.Cursors
	}
	if s.Scheduled != nil && s.Scheduled.Digest == a.Plan.Digest {
		s.Run.NotAfter = s.Scheduled.NotAfter
	}
	s.use(a.Plan.Role())
	s.Blocked, s.Healed, s.Finished, s.RevertedAt = nil, false, false, time.Time{}
	if s.Runs(plan.ForwardRole, plan.RevertRole) { // any other plan leaves the migration paused
		s.Paused, s.VoidedRevert = false, ""
	}
	if !s.Runs(plan.RevertRole, plan.NodeRole) && a.Plan.Phase.Index() > s.Reached.Index() {
		s.Reached = a.Plan.Phase
	}
	s.noteAdoption(a.Plan)
	s.Znodes.Foreign = s.Znodes.Foreign || a.ForeignOffset
	s.Short = a.Short
	if s.Short == nil {
		s.Short = map[string]int{}
	}
	for id, sha := range a.Files {
		s.Nodes.update(id, func(n *Node) { n.File = sha })
	}
	s.beginRestoration()
}

// with applies f to a body that must be there.
func with[T any](body *T, f func(T) error) error {
	if body == nil {
		return fmt.Errorf("the entry has no body")
	}
	return f(*body)
}

func (s *State) relisted(r Relisted) error {
	s.Nodes.update(r.Node, func(n *Node) { n.File = r.SHA256 })
	if s.Run == nil {
		return nil
	}
	for _, step := range s.Run.Plan.Steps {
		writes := slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return a.Kind == plan.Write })
		s.Run.Relisted = s.Run.Relisted || writes && s.Run.Done[step.ID].IsZero()
	}
	return nil
}
