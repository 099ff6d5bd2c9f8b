package orchestrate_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
	"migrator/test/simwire"
)

const (
	eventGap      = time.Second
	observeTime   = 12 * time.Second // covers a command that is repeated after 10 s
	returnLimit   = time.Minute      // for a stopped node to be started, or a handover to end
	progressLimit = 10 * time.Minute // covers a step timeout and a retry
	scheduleDelay = 100 * time.Second
)

// position is a moment of a step: just after its nth journal entry was written, or just before.
type position struct {
	n      int
	before bool
}

func (p position) String() string {
	if p.before {
		return fmt.Sprint("before-", p.n)
	}
	return fmt.Sprint(p.n)
}

// searchCase is a sequence of events, of which the first happens at a position.
type searchCase struct {
	scenario *scenario
	at       position
	events   []event
	gaps     []time.Duration // before each later event; nil: eventGap
	wired    bool            // the real observer reads the cluster
}

func (c searchCase) String() string {
	var names []string
	for i, e := range c.events {
		if i > 0 && c.gaps != nil {
			names = append(names, c.gaps[i-1].String())
		}
		names = append(names, e.name)
	}
	name := c.scenario.name
	if c.wired {
		name += wiredSuffix
	}
	return fmt.Sprintf("%s/%s/%s", name, c.at, strings.Join(names, ","))
}

type caseResult struct {
	// redundant: an event changed nothing, so a shorter case covers this one.
	redundant  bool
	entries    []string             // of the step, up to the position
	requests   []simcluster.Request // of the step, if they were traced
	violations []string
	report     string
}

// searchRun is one case in progress.
type searchRun struct {
	hostLost bool
	hosts
	scenario     *scenario
	step         plan.Step
	windowEnd    time.Time
	scheduledFor time.Time
	troubleUntil time.Time
	toPlanEnd    bool     // the fault matters only to a later step
	faulty       bool     // something has happened to the cluster itself
	tolerated    int32    // the broker whose failure was overridden
	overrides    []string // the gates

	counting bool // the step has opened, and the position is still ahead
	entries  []string
	requests []simcluster.Request
	reached  chan bool // reports whether the first event changed anything

	stepID             atomic.Pointer[string]
	progressAt         atomic.Pointer[time.Time]
	stepDone, planDone atomic.Bool
}

// run plays a case in a copy of the scenario's world. A case without events lists the entries of the step.
func (c searchCase) run(t *testing.T) (res caseResult) {
	w := c.scenario.prepared(t)
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(w.at))
		r := &searchRun{scenario: c.scenario, reached: make(chan bool, 1), hosts: hosts{t: t, c: w.c.Orphan(), cfg: c.scenario.migration(w.c), store: w.s.Copy()}}
		end := int(w.at.Sub(minute(0)).Minutes()) + 6
		r.windowEnd = minute(end)
		r.reload(daily(!c.scenario.overruns, 0, end, end+1, 23*60), "")
		r.onEntry = r.follower(c)
		if c.wired {
			r.network = simwire.NewNetwork(r.c)
		}
		r.start()
		defer r.close()
		if res.redundant = !r.play(c); !res.redundant {
			r.observe()
			r.repair(c)
			r.conclude(c)
		}
		res.entries, res.requests = r.entries, r.requests
		if r.c.Obligations().Excused {
			res.violations = slices.DeleteFunc(r.c.Violations(), func(v string) bool { return !strings.HasPrefix(v, "[") })
		} else {
			res.violations = r.c.Violations()
		}
		if len(res.violations) > 0 || searchFilter() == c.String() {
			res.report = fmt.Sprintf("events:\n%s\njournal:\n%s", strings.Join(r.trace, "\n"), tail(r.store, r.store.Len()-w.s.Len()))
		}
	})
	return res
}

// follower returns the journal hook, which finds the position and tracks the progress.
func (r *searchRun) follower(c searchCase) func(record.Kind, record.Body, bool) {
	var passed atomic.Bool
	return func(kind record.Kind, b record.Body, written bool) {
		if written {
			r.track(b)
			r.requireStopsToSucceed(c, b.Outcome)
			r.requireNoOperator(c, b.Blocked)
		}
		if passed.Load() || kind == record.KindCanary || kind == record.KindTraffic || kind == record.KindSoakClock {
			return
		}
		waits := b.Scheduled != nil || b.Agreed != nil
		if step, ok := r.scenario.opens(r.scenario.running, b); !r.counting && (ok || waits) {
			r.counting, r.step = true, step
			r.stepID.Store(&step.ID)
		}
		if !r.counting {
			return
		}
		if !written {
			r.entries = append(r.entries, entryName(kind, b))
		}
		switch {
		case len(c.events) > 0 && c.at == position{len(r.entries), !written}:
			passed.Store(true)
			// A command needs the loop, which is waiting for this hook.
			r.reached <- c.events[0].class == operatorCommand || r.apply(c.events[0])
		case written && (b.StepDone != nil || b.Approved != nil || b.Agreed != nil):
			passed.Store(true)
			r.reached <- false
		}
	}
}

// requireStopsToSucceed applies if nothing has happened to the cluster. A frozen service must not
// report a timeout for a stop that has finished meanwhile.
func (r *searchRun) requireStopsToSucceed(c searchCase, o *record.Outcome) {
	failedStop := o != nil && strings.HasPrefix(o.Action, "stop-") && !o.OK && !o.NotBegun
	// A replaced service wakes up after its successor has restarted the node, and writes only to its own journal.
	if id := r.stepID.Load(); failedStop && r.stepDone.Load() && o.Step == *id {
		return
	}
	if failedStop && !c.themed() && !slices.ContainsFunc(c.events, func(e event) bool { return e.class > processEvent }) {
		r.c.Violate(simcluster.RuleProgress, "%s fails on a healthy host: %s", o.Action, o.Detail)
	}
}

func entryName(kind record.Kind, b record.Body) string {
	switch {
	case b.Intent != nil:
		return "intent " + b.Intent.Action
	case b.Outcome != nil:
		return "outcome " + b.Outcome.Action
	default:
		return string(kind)
	}
}

func (r *searchRun) track(b record.Body) {
	if b.StepDone != nil {
		r.progressAt.Store(new(time.Now()))
	}
	if replaced := b.Approved != nil && b.Approved.Plan.Revert; replaced || b.Plan != nil {
		r.endOverrides()
	}
	switch id := r.stepID.Load(); {
	case b.Approved != nil && b.Approved.Plan.Called() == "finalize":
		r.c.ScheduledPlanStarts()
	case b.Approved != nil && b.Approved.Plan.Revert:
		r.planDone.Store(false)
	case b.StepDone != nil && id != nil && (b.StepDone.Step == *id || *id == "" && strings.HasPrefix(b.StepDone.Step, "roll-")):
		r.requests = r.c.Requests()
		r.stepDone.Store(true)
	case b.Plan != nil && b.Plan.Why == "" && r.scenario.kind != "":
		r.planDone.Store(true)
	}
}

func (r *searchRun) apply(e event) bool {
	r.note("event %s", e.name)
	r.sent = nil
	changed := e.apply(r)
	if changed && e.verb != "" && !slices.Contains(r.sent, e.verb) {
		r.t.Errorf("the event %s did not send the command %s", e.name, e.verb)
	}
	r.faulty = r.faulty || changed && e.class >= nodeEvent
	return changed
}

// play applies the events. It reports false if the case is redundant.
func (r *searchRun) play(c searchCase) bool {
	if r.scenario.kind == "" {
		r.schedule()
	}
	select {
	case changed := <-r.reached:
		if !changed {
			return false
		}
	case <-time.After(progressLimit):
		r.c.Violate(simcluster.RuleProgress, "the step did not reach the position: %s", r.status().Detail)
		return false
	}
	for i, e := range c.events {
		switch {
		case e.class == requestFault:
			return r.waitUntil(progressLimit, func() bool { return r.c.RequestFailed() || r.stepDone.Load() }) && r.c.RequestFailed()
		case i == 0 && e.class != operatorCommand:
			continue
		case i > 0 && c.gaps != nil:
			r.wait(c.gaps[i-1])
		case i > 0:
			r.wait(eventGap)
		}
		if !r.apply(e) && c.gaps == nil {
			return false
		}
	}
	return true
}

// schedule approves finalize for later, or as the first of two users.
// It does not wait for the answer, which an event may prevent.
func (r *searchRun) schedule() {
	p := r.active
	for !isOffered(r.scenario.plan)(p.m.Status()) {
		time.Sleep(time.Second)
	}
	if r.cfg.Approvals < 2 {
		r.scheduledFor = time.Now().Add(scheduleDelay)
	}
	r.c.Order(func(o *simcluster.Orders) {
		o.Finalize, o.Scheduled = true, !r.scheduledFor.IsZero()
		o.ApproveFinalize(firstUser)
	})
	c := orchestrate.Command{Verb: orchestrate.Advance, Actor: firstUser, Role: config.Approver, Digest: p.m.Status().Plan.Digest, Confirm: r.cfg.Name, At: r.scheduledFor}
	go func() { _ = p.m.Do(p.ctx, c) }()
}

// over reports that a rule is broken, or that the operator's service cannot complete the step anymore.
func (r *searchRun) over() bool {
	return len(r.c.Violations()) > 0 || r.c.Obligations().Excused || r.takeoverFailed()
}

func (r *searchRun) calm() bool {
	o := r.c.Obligations()
	return len(o.Stopped) == 0 && !o.Handover
}

// observe lets the service act while the faults last and no operator helps.
func (r *searchRun) observe() {
	r.waitUntil(time.Hour, r.settled)
	r.waitUntil(max(observeTime, time.Until(r.troubleUntil)), r.over)
	limit := returnLimit
	if r.step.Kind == plan.Roll && len(r.step.Batch) > 1 { // the starts wait for the slowest stop of the batch
		limit += r.cfg.Gates.StepTimeout
	}
	// A stop may have begun just now, so each obligation gets its own time.
	for range 3 {
		before := r.c.Obligations()
		changed := r.waitUntil(limit, func() bool {
			now := r.c.Obligations()
			return r.calm() || r.over() || now.Handover != before.Handover || !slices.Equal(now.Stopped, before.Stopped) ||
				now.Handover && r.faulty && r.status().Critical()
		})
		if changed {
			continue
		}
		st := r.status()
		if r.hostLost && len(before.Stopped) > 0 && r.asksForStart(st) {
			return // no start could reach the node, and the operator must allow the next one
		}
		if len(before.Stopped) > 0 {
			r.c.Violate(simcluster.RuleReturn, "migrator stopped %v and did not start it again: %s", before.Stopped, st.Detail)
		} else {
			r.c.Violate(simcluster.RuleHandover, "the revert holds before ZooKeeper has taken over (%s, severity %s): %s", st.RunStatus, st.Severity, st.Detail)
		}
	}
}

// asksForStart reports that the status leaves a stopped node to the operator.
func (r *searchRun) asksForStart(st status.Status) bool {
	if st.Blocked == nil { // a revert has replaced the blocked step
		return r.orders().Revert && slices.ContainsFunc(st.Conditions(), func(c status.Condition) bool { return c.ID == status.NodeDown })
	}
	return !st.Blocked.Automatic || !r.orders().PausedAt.IsZero()
}

// memberRunsAgain reports that the repair has started the broker that the plan needs stopped.
func memberRunsAgain(st status.Status) bool {
	return slices.ContainsFunc(st.Gates, func(g status.Gate) bool {
		return g.Name == gates.BrokerGone && g.Verdict == "fail" && time.Since(*g.Since) > time.Minute
	})
}

// repair ends the faults, then the operator's holds.
func (r *searchRun) repair(c searchCase) {
	if r.over() {
		return
	}
	r.note("repair")
	r.freeJournal()
	if r.scenario.critical && r.c.ApplicationHangs() {
		if st := r.status(); len(st.BrokersIn(cluster.KRaft)) > 1 || !warnsOfApplication(st) {
			r.c.Violate(simcluster.RuleProgress, "a critical group hangs, but the roll has continued or there is no warning: %s", st.Detail)
		}
		r.c.StartApplication()
	}
	r.c.Restore()
	for _, id := range r.c.Obligations().Stopped {
		if r.hostLost && r.orders().Revert { // no retry starts the node of a plan that was replaced
			r.c.Repair(id)
		}
	}
	o := r.orders()
	held := !o.PausedAt.IsZero() || len(o.Windows.Freezes) > 0 || o.Unapplied
	if held && r.faulty { // the gates pass again, and the hold must still apply
		r.waitUntil(observeTime, r.over)
	}
	r.waitUntil(time.Until(r.scheduledFor.Add(5*time.Second)), func() bool { return r.over() || !r.orders().Scheduled })
	if held {
		open := *o.Windows
		open.Freezes = nil
		r.reload(&open, "")
		if followsRequest := c.themed() && r.status().RequestedRevert() != ""; !followsRequest {
			r.resume()
		}
	}
}

// conclude requires progress after the repair. Following every case to the end would cost too
// much, so a general event is followed that far only alone, at the first position of each step.
func (r *searchRun) conclude(c searchCase) {
	if c.themed() {
		r.followAdvice()
		return
	}
	r.complete()
	if alone := len(c.events) == 1 && c.at.n == 1 && c.events[0].class != requestFault && !c.wired; alone && !r.c.Obligations().Diverged {
		r.followAdvice()
	}
}

// complete retries and approves until the step is done.
func (r *searchRun) complete() {
	diverged := 0
	for end := time.Now().Add(progressLimit); !r.waitUntil(3*time.Second, r.finished); {
		st := r.status()
		if r.c.Obligations().Diverged && st.Critical() {
			diverged++
		}
		switch {
		case diverged > 4:
			return // the revert must not continue, not even after a retry, and the status calls for an operator
		case r.scenario.kind == "" && st.Scheduled == nil && (st.Plan == nil || !st.Plan.Running) && st.RunStatus != status.Blocked && r.calm():
			return // the approval was canceled
		case memberRunsAgain(st) && r.command(orchestrate.Command{Verb: orchestrate.Abandon}) == nil:
			return // as the gate advises
		case time.Now().After(end):
			r.c.Violate(simcluster.RuleProgress, "the step does not complete after the repair (%s): %s\n%s", st.RunStatus, st.Detail, notPassing(st))
		case r.followGate(st):
		case r.needsRestart(st) && offersRestart(st):
			r.followCommand(st, st.Commands()[0])
		case st.RunStatus == status.Blocked && !st.Blocked.Automatic: // the others must end by themselves
			_ = r.command(orchestrate.Command{Verb: orchestrate.Retry}) // a rejection shows as a lack of progress
		case st.RunStatus == status.NeedsApproval:
			r.approve(st.Plan.Name, st.Plan.Digest, time.Time{})
		}
		r.c.Restore() // a node that was stopping by hand is down now
		r.restoreExpectedFile(st)
	}
}

// needsRestart reports a fault of Kafka that only a restart repairs.
func (r *searchRun) needsRestart(st status.Status) bool {
	return r.c.HasStaleQuota() || raises(status.BrokerMetadataStale)(st) || raises(status.BrokerLoginsMissing)(st)
}

// restoreExpectedFile follows the gate batch-file. If a file was edited after a write whose
// outcome was lost, undoing the edit is not enough: the gate expects the file from before the write.
func (r *searchRun) restoreExpectedFile(st status.Status) {
	i := slices.IndexFunc(st.Gates, func(g status.Gate) bool { return g.Name == gates.BatchFile && g.Verdict == "fail" })
	if i < 0 || st.Step == nil {
		return
	}
	for _, a := range st.Step.Step.Actions {
		if a.Kind != plan.Write || a.Before == "" || !strings.Contains(st.Gates[i].Evidence, a.After[:12]+", expected "+a.Before[:12]) {
			continue
		}
		data, err := r.store.Get(a.Before)
		if err != nil || r.c.PutFile(*a.Node, data) != nil {
			r.t.Errorf("cannot restore the file of node %d: %v", *a.Node, err)
		}
	}
}

// finished reports whether the case has nothing more to show. A revert is followed through its handover.
func (r *searchRun) finished() bool {
	if r.over() {
		return true
	}
	done := r.stepDone.Load() && !r.toPlanEnd
	if r.orders().Revert && r.scenario.kind != plan.FlagBack {
		done = !r.c.End().Migration
	}
	return (done || r.planDone.Load()) && r.calm()
}
