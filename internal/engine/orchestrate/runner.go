package orchestrate

import (
	"cmp"
	"context"
	"sync/atomic"

	"migrator/internal/engine/execute"
	"migrator/internal/phases"
	"migrator/internal/phases/schedule"
)

// runner makes each decision, journals it, and executes its actions beside the loop.
type runner struct {
	*env
	poll   *poller
	rec    *recorder
	eval   *evaluator
	canary *canaryRunner

	decision  phases.Decision
	hold      *schedule.Hold // why the decision is to wait, if the time or another cluster is the cause
	draining  bool
	busy      map[string]*inFlight // by action ID
	results   chan performed
	marks     logMarker
	markRetry markRetry
	// keptBefore is the plan before which a backup was begun, at most one for each.
	keptBefore string
}

// inFlight is an action whose goroutine has not reported its result yet.
type inFlight struct {
	cancel   context.CancelFunc
	progress atomic.Pointer[execute.Progress] // the newest report, read when the status is published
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

// situation is what Decide and the status see beside the state.
func (x *runner) situation() phases.Situation {
	in := x.eval.Situation
	in.Inventory, in.Progress, in.Planned, in.OfferWhy = x.rec.inv, x.eval.progress.at, x.eval.toWrite(), x.eval.offer.why
	in.Busy, in.Draining = x.busyNames(), x.draining
	if built := x.eval.offer.built; built != nil {
		in.Offer = &built.Plan
	}
	return in
}

const maxTurns = 50 // bounds what one event can set off; more would be a loop of our own

// decide judges, decides and performs until there is nothing left to do now.
func (x *runner) decide(ctx context.Context) {
	for range maxTurns {
		x.expireSchedule()
		x.eval.judge()
		x.decision = x.restrain(phases.Fence(phases.Decide(x.rec.state, x.situation(), x.deps.Now()), x.rec.state, x.eval.lock, x.eval.Judgement))
		if x.decision.Verb != phases.Open {
			x.markRetry = markRetry{}
		}
		if !x.perform(ctx, x.decision) {
			return
		}
	}
}

// safe: nothing is being performed and no node is down by our hand, or it
// could not be brought back and only a person can go on.
func (x *runner) safe() bool {
	atRest := x.rec.state.Blocked != nil || len(x.rec.toBringBack()) == 0 || x.eval.seen && !x.eval.lock.Owned(x.rec.state, x.eval.Judgement)
	return len(x.busy) == 0 && (x.rec.broken != nil || atRest && x.decision.Verb != phases.Act)
}
