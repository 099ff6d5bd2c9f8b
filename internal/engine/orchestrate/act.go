package orchestrate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sleep"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// performed is what came back from an action's goroutine: an outcome, or the
// answer of a look at an action in doubt.
type performed struct {
	action  plan.Action
	step    string
	restore bool
	result  execute.Result
	err     error
	looked  bool // this was only a look
	probe   execute.Probed
	detail  string
	cursors map[int32]string // where the log of a node that died ends, before it is started again

	disconnected bool // the look did not reach the node
	removal      bool // of a connection limit, which belongs to no step
}

// act journals the intent of each action and lets it happen. Actions in doubt
// after a restart are looked at first, never blindly repeated.
func (x *runner) act(ctx context.Context, d phases.Decision) bool {
	todo, restore := d.Actions, d.Restore
	if !restore && x.awaitsDynamicConfigs(d.Step) {
		return false
	}
	if x.eval.planConflict() != "" && !restore {
		return x.void() // onlyStarts has found no node to bring back
	}
	granted := x.grant(d)
	for _, a := range todo {
		if a.Manual {
			if !x.askFor(ctx, a, record.Intent{Step: d.Step.ID, Restore: restore}) {
				return false
			}
			continue
		}
		if x.rec.state.Run.Actions[a.ID].AwaitsOutcome() {
			x.spawnProbe(ctx, d.Step, a, 0)
			continue
		}
		intent := record.Intent{Step: d.Step.ID, Restore: restore}
		if a.Kind == plan.Stop && d.Permit && !restore {
			intent.Limit = phases.LimitFor(x.cfg, d.Step, a, x.eval.Snapshot)
		}
		if !x.intend(a, intent) {
			return false
		}
		t := x.task(d.Step, a, restore)
		if a.Kind.Disruptive() {
			t.Permit = granted
		}
		t.Diagnose = a.Kind == plan.Stop && x.rec.state.Restoring() && !t.Snapshot.API[*a.Node].Known()
		if a.Kind == plan.CreateStates {
			t.Missing = gates.MissingStates(t.Snapshot, x.eval.Judgement.Sync)
		}
		x.spawn(ctx, a, t, intent.Limit)
	}
	return true
}

// onlyStarts replaces the actions of a plan that conflicts with the configuration, or that cannot be
// journaled, by the starts of the nodes that it has stopped. An interrupted drill is such a start.
func (x *runner) onlyStarts(d phases.Decision) phases.Decision {
	continues := x.eval.planConflict() == "" && (x.rec.broken == nil || x.bringsBack(d))
	if d.Verb != phases.Act || d.Restore || continues {
		return d
	}
	down := x.rec.state.StoppedByUs()
	// An unrecorded write would count as an edit, and Decide handles no failed start while an outcome is missing.
	needsOutcome := func(a plan.Action) bool {
		return x.rec.state.Run.Actions[a.ID].AwaitsOutcome() && (len(down) > 0 || a.Kind == plan.Write)
	}
	if slices.ContainsFunc(d.Actions, needsOutcome) {
		d.Restore = true
		return d
	}
	var out []plan.Action
	for _, a := range d.Step.Actions {
		if a.Kind == plan.Start && a.Node != nil && slices.Contains(down, *a.Node) || a.Kind == plan.RunDrill && x.rec.state.Drilling() {
			out = append(out, a)
		}
	}
	if len(out) == 0 {
		return d
	}
	d.Actions, d.Restore, d.Permit = out, true, false
	return phases.WithoutUnsafeStarts(d, x.rec.state, x.situation(), x.deps.Now())
}

func (x *runner) intend(a plan.Action, i record.Intent) bool {
	x.deps.Failpoint(BeforeIntent, a)
	i.Action, i.Try = a.ID, x.rec.state.Run.Actions[a.ID].Tries+1
	if !x.rec.append(record.KindIntent, service, record.Body{Intent: &i}) {
		return false
	}
	x.deps.Failpoint(AfterIntent, a)
	return true
}

func (x *runner) task(step plan.Step, a plan.Action, restore bool) execute.Task {
	s := x.rec.state
	return execute.Task{Step: step, Action: a, Restore: restore, Try: s.Run.Actions[a.ID].Tries,
		ClusterID: s.ClusterID, Member: s.Member(), Nodes: s.Nodes, Lost: s.LostNodes(), Software: s.Nodes.Software(), LogLevels: s.LogLevels,
		Cursors: s.Run.Baseline.Cursors, Compared: s.Run.Compared, StaleQuotas: s.Run.StaleQuotas, HookEnv: planner.HookEnv(x.cfg, s.Run.Plan),
		Snapshot: x.eval.Snapshot, Sync: x.eval.Judgement.Sync.Limits, NotPreferred: x.eval.keptLeaders(), Kept: x.eval.kept}
}

// spawn performs one action beside the loop. Its context outlives a drain: an
// effect that began is brought to its end.
func (x *runner) spawn(ctx context.Context, a plan.Action, t execute.Task, limit *record.Limit) {
	acting, running := x.begin(ctx, a.ID)
	if limit != nil {
		running.protects.Store(a.Node)
		t.ReleaseLimit = func() { running.protects.Store(nil) }
	}
	t.Report = func(p execute.Progress) { running.progress.Store(&p) }
	if a.Kind == plan.Start {
		t.Start = phases.PermitStart(x.rec.state, t.Step, a, x.situation(), x.deps.Now())
	}
	checkLock := x.lockCheck(phases.ActsUnconfirmed(x.rec.state))
	t.ConfirmLock = checkLock
	go func() {
		defer panics.Contain(ctx)
		var res execute.Result
		var err error
		if t.Permit == nil { // a permit confirms the lock itself, immediately before the effect
			err = checkLock(acting)
		}
		if err != nil && !a.Kind.Disruptive() { // otherwise an earlier try may have taken a node down
			err = fmt.Errorf("%w: %w", nodectl.ErrNotBegun, err)
		}
		if err == nil {
			res, err = x.deps.Executor.Do(acting, t)
		}
		x.deps.Failpoint(AfterEffect, a)
		x.deliver(ctx, performed{action: a, step: t.Step.ID, restore: t.Restore, result: res, err: err})
	}()
}

// spawnProbe looks at an action in doubt; after an unknown answer it waits
// before it looks again.
func (x *runner) spawnProbe(ctx context.Context, step plan.Step, a plan.Action, wait time.Duration) {
	acting, _ := x.begin(ctx, a.ID)
	died := x.rec.state.Run.Actions[a.ID].Died
	t := x.task(step, a, x.rec.state.Run.Actions[a.ID].Restore)
	go func() {
		defer panics.Contain(ctx)
		_ = sleep.For(acting, wait) // a canceled context ends the probe too
		found, detail, err := x.deps.Executor.Probe(acting, t)
		if err != nil {
			found, detail = execute.ProbedUnknown, err.Error()
		}
		var cursors map[int32]string
		if died && found == execute.ProbedNotDone {
			if cursors, err = markLogs(acting, x.deps.Observer, []int32{*a.Node}); err != nil {
				found, detail = execute.ProbedUnknown, "cannot read the node's server log before starting it again: "+err.Error()
			}
		}
		x.deliver(ctx, performed{action: a, step: step.ID, restore: t.Restore, looked: true, probe: found, detail: detail,
			cursors: cursors, disconnected: nodectl.Disconnected(err)})
	}()
}

func (x *runner) deliver(ctx context.Context, p performed) {
	select {
	case x.results <- p:
	case <-ctx.Done():
	}
}

// record journals what came back, or goes on from a look.
func (x *runner) record(ctx context.Context, p performed) {
	if running, ok := x.busy[p.action.ID]; ok {
		running.cancel()
		delete(x.busy, p.action.ID)
		if running.abandoned && (p.looked || p.err != nil) {
			return // it stays in doubt, for whichever service holds the lock next
		}
	}
	x.rec.backlog.open = true // the action has begun, and a start may depend on its outcome
	defer func() { x.rec.backlog.open = false }()
	if p.removal {
		x.recordRemoval(p)
	}
	if closed(x.rec.halted) || x.rec.state.Run == nil {
		return
	}
	step, ok := x.rec.state.Run.Plan.Step(p.step)
	if !ok {
		return
	}
	switch {
	case !p.looked:
		x.outcome(p, record.Outcome{Step: p.step, Action: p.action.ID, OK: p.err == nil, Detail: detailOf(p), Unclean: p.result.Unclean, Blob: p.result.Blob,
			Records: p.result.Records, NotBegun: errors.Is(p.err, nodectl.ErrNotBegun), Disconnected: nodectl.Disconnected(p.err),
			MayArrive: p.result.MayArrive, Logged: p.result.Logged})
	case p.action.Kind.BestEffort(): // the gates that allowed it may no longer pass
		x.outcome(p, record.Outcome{Step: p.step, Action: p.action.ID, Detail: "a service restart interrupted it, and it is not repeated"})
	case p.probe == execute.ProbedDone:
		x.outcome(p, record.Outcome{Step: p.step, Action: p.action.ID, OK: true, Detail: "already done: " + p.detail, Probed: true})
	case p.probe == execute.ProbedNotDone:
		x.notDone(ctx, step, p)
	default:
		x.unknownProbe(ctx, step, p)
	}
}

// notDone performs an action that a look found not done, without a permit. Of a node that died
// after an earlier start only what it logs and registers from here on counts:
// the lines of its death would hold the step for ever.
func (x *runner) notDone(ctx context.Context, step plan.Step, p performed) {
	i := record.Intent{Step: step.ID, Restore: p.restore}
	if x.rec.state.Run.Actions[p.action.ID].Died {
		known := x.eval.baseline([]int32{*p.action.Node})
		i.Again = &gates.Baseline{Czxid: known.Czxid, Incarnation: known.Incarnation, Cursors: p.cursors}
	}
	if !x.intend(p.action, i) {
		return
	}
	x.spawn(ctx, p.action, x.task(step, p.action, p.restore), nil)
}

func (x *runner) unknownProbe(ctx context.Context, step plan.Step, p performed) {
	begun := x.rec.state.Run.Actions[p.action.ID].Begun
	if x.deps.Now().Sub(phases.Latest(begun, x.rec.state.Run.ResumedAt, x.eval.progress.latest(x.deps.Now()))) > x.eval.StepTimeout {
		x.outcome(p, record.Outcome{Step: p.step, Action: p.action.ID, Disconnected: p.disconnected, Detail: "the outcome is unknown after a service restart, and checking the node was inconclusive: " + p.detail})
		return
	}
	x.spawnProbe(ctx, step, p.action, time.Second)
}

func (x *runner) outcome(p performed, o record.Outcome) bool {
	if p.result.Drill != nil {
		d := *p.result.Drill
		d.InLoad = x.rec.state.Phase == cluster.Load && !d.Baseline
		if !x.rec.append(record.KindDrill, service, record.Body{Drill: &d}) {
			return false
		}
	}
	if !x.rec.append(record.KindOutcome, service, record.Body{Outcome: &o}) {
		return false
	}
	if p.action.Kind == plan.SaveFinalImage && o.Blob != "" {
		if err := x.eval.loadKept(); err != nil {
			x.deps.Log.Warn("comparing ZooKeeper with the last polled metadata image", "cluster", x.cfg.Name, "error", err.Error())
		}
	}
	x.deps.Failpoint(AfterOutcome, p.action)
	x.poll.effect()
	x.poll.look()
	return true
}

func detailOf(p performed) string {
	if p.err != nil {
		return p.err.Error()
	}
	return p.result.Detail
}

func (x *runner) busyNames() []string { return slices.Sorted(maps.Keys(x.busy)) }

// endBusy lets go of actions when the loop ends; nodes live on without us.
func (x *runner) endBusy() {
	for id, running := range x.busy {
		x.deps.Log.Warn("stopped during an action; its outcome will be checked at the next start", "cluster", x.cfg.Name, "action", id)
		running.cancel()
	}
}
