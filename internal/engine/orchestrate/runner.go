package orchestrate

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"

	"migrator/internal/engine/execute"
	"migrator/internal/engine/permit"
	"migrator/internal/engine/status"
	"migrator/internal/phases"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/schedule"
)

// runner makes each decision, journals it, and executes its actions in background goroutines.
type runner struct {
	lockLost *atomic.Bool // the last confirmation showed that another service has taken over

	repairOffers []changes.Offer // of the last snapshot; replaced, never modified

	*env
	poll   *poller
	rec    *recorder
	eval   *evaluator
	canary *canaryRunner

	decision  phases.Decision
	hold      *schedule.Hold // set if the decision is to wait for the schedule or for another cluster
	monitor   status.Monitor // as of the newest snapshot
	draining  bool
	busy      map[string]*inFlight // by action ID
	revocable *permit.Permit       // the newest permit, if a pause or an alarm can revoke it
	results   chan performed
	marks     logMarker
	markRetry markRetry
	// keptBefore identifies the last plan for which a backup was started. Each plan gets at most
	// one.
	keptBefore string
	// inherited is true until a controller handover that was unfinished at startup completes.
	inherited bool
	limitErr  string // of the last try to remove a connection limit
}

// inFlight is an action whose goroutine has not reported its result yet.
type inFlight struct {
	cancel    context.CancelFunc
	abandoned bool                             // canceled because the lock was lost
	progress  atomic.Pointer[execute.Progress] // the newest report, read when the status is published
	protects  atomic.Pointer[int32]            // the broker whose connection limit this stop needs
}

// begin registers an action and returns the context in which it runs.
func (x *runner) begin(ctx context.Context, id string) (context.Context, *inFlight) {
	ctx, cancel := context.WithCancel(ctx)
	x.busy[id] = &inFlight{cancel: cancel}
	return ctx, x.busy[id]
}

// progress combines the reports of the running actions.
func (x *runner) progress() (all execute.Progress) {
	for _, id := range x.busyNames() {
		if p := x.busy[id].progress.Load(); p != nil {
			all.Text, all.Manual = cmp.Or(all.Text, p.Text), cmp.Or(all.Manual, p.Manual)
		}
	}
	return all
}

// situation returns the inputs that Decide and the status need in addition to the state.
func (x *runner) situation() phases.Situation {
	in := x.eval.Situation
	in.Inventory, in.Progress, in.Planned, in.OfferWhy = x.rec.inv, x.eval.progress.latest(x.deps.Now()), x.eval.toWrite(), x.eval.offer.why
	in.Busy, in.Protected, in.Draining = x.busyNames(), x.protectedBrokers(), x.draining
	if built := x.eval.offer.built; built != nil {
		in.Offer = &built.Plan
	}
	return in
}

const maxDecisionsPerEvent = 50 // guards against an infinite loop

// decide evaluates the gates and executes decisions until nothing more can be done now.
func (x *runner) decide(ctx context.Context) {
	for range maxDecisionsPerEvent {
		x.finishCancellation()
		x.expireSchedule()
		x.cancelRevoked()
		x.eval.judge()
		x.cancelPending()
		x.inherited = x.inherited && x.rec.state.Section() == plan.HandoverSection
		x.decision = x.restrain(phases.Fence(phases.Decide(x.rec.state, x.situation(), x.deps.Now()), x.rec.state, x.eval.lock, x.eval.Judgement))
		x.decision = x.onlyStarts(x.decision)
		if x.decision.Verb != phases.Open {
			x.markRetry = markRetry{}
		}
		if !x.perform(ctx, x.decision) {
			return
		}
	}
}

// safe reports whether the service can shut down: no action is running, and either no node that
// migrator stopped is still down, or only an operator can bring it back.
func (x *runner) safe() bool {
	s := x.rec.state
	continues := x.rec.broken == nil || x.bringsBack(x.decision)
	unfinished := len(x.rec.toBringBack()) > 0 || s.Drilling() || x.finishesSection()
	lacksLock := x.eval.seen && !x.eval.lock.Owned(s, x.eval.Judgement)
	idle := s.Blocked != nil || !unfinished || lacksLock
	stalled := x.rec.backlog.rejected || !continues && len(x.rec.toBringBack()) == 0
	noActionFollows := stalled || idle && x.decision.Verb != phases.Act
	return len(x.busy) == 0 && noActionFollows
}

// finishesSection reports whether a shutdown waits for the end of a section. The gates before a
// step have no timeout, so the wait ends after step_timeout without progress.
func (x *runner) finishesSection() bool {
	s := x.rec.state
	if !s.Section().SpansSteps() || phases.Asking(s) {
		return false
	}
	moved := phases.Latest(s.Run.LastEffect, s.Run.OpenedAt, s.Run.ResumedAt, x.eval.progress.latest(x.deps.Now()))
	return x.deps.Now().Sub(moved) <= x.eval.StepTimeout
}

// leftUnfinished returns an error if a shutdown could not wait for the end of the controller
// handover.
func (x *runner) leftUnfinished() error {
	if x.rec.state.Section() != plan.HandoverSection || x.eval.lock.Denied() {
		return nil
	}
	return fmt.Errorf("the revert has stopped KRaft controllers and has not completed the step follow, so the cluster may have no controller (%s): start the service again to continue", x.decision.Why)
}
