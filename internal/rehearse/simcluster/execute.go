package simcluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/configgen"
	"migrator/internal/engine/execute"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

const (
	look       = 100 * time.Millisecond
	doubtLimit = 10 * time.Second // a start in doubt is repeated only after "not running" for so long
	topicLimit = 60 * time.Second
	writeTime  = 50 * time.Millisecond
	formatTime = 1500 * time.Millisecond
)

// Do performs an action as the real executor would, in the time it took there.
func (l *Life) Do(ctx context.Context, t execute.Task) (execute.Result, error) {
	if l.AwaitRunning() != nil || l.Killed() || ctx.Err() != nil {
		return execute.Result{}, errKilled
	}
	if t.Action.Kind == plan.Stop && t.Member != nil && l.c.isDown(t.Member.Node) {
		return execute.Result{Detail: "the node was not running"}, nil
	}
	if t.Action.Kind.Disruptive() && t.Permit == nil {
		return l.recover(ctx, t)
	}
	if t.Action.Kind == plan.Stop || t.Action.Kind == plan.RunDrill { // the rules must not count a denied stop
		if err := execute.Disrupt(ctx, t.Permit, func() error { return nil }); err != nil {
			return execute.Result{}, err
		}
	}
	if err := l.requireStopped(t); err != nil {
		return execute.Result{}, err
	}
	if err := l.check(t); err != nil {
		return execute.Result{}, err
	}
	if err := l.timesOut(t.Action.Kind); err != nil {
		return execute.Result{}, err
	}
	switch t.Action.Kind {
	case plan.Stop:
		return l.stop(ctx, t)
	case plan.Write:
		return l.write(ctx, t)
	case plan.FormatDirs:
		return l.format(ctx, t)
	case plan.Start:
		if t.MigratesWithOldVersion() {
			return execute.Result{}, errors.New("it would enter migration mode with its old version")
		}
		return l.start(ctx, t)
	case plan.FindSoftware, plan.Install, plan.RaiseFeature, plan.LastBackup, plan.StopZooKeeper,
		plan.ValidateFeatures, plan.SaveLogLevels, plan.LogOldRequests, plan.RestoreLogLevels:
		return l.upgrading(ctx, t)
	case plan.CreateMeta, plan.ConvertMeta, plan.Unregister:
		return execute.Result{Detail: "done"}, l.within(func() error { return l.changeMember(t) })
	case plan.CreateTopic:
		return l.createTopic(ctx, t)
	case plan.DeleteTopic:
		return l.deleteTopic(ctx, t)
	case plan.VerifyCanary:
		return l.verify()
	case plan.SaveZnodes:
		return l.saveZnodes(ctx)
	case plan.ElectPreferred, plan.ReturnLeaders:
		return l.Elect(ctx, t)
	case plan.HoldTakeover:
		return l.holdTakeover(t)
	case plan.ReleaseTakeover:
		return l.releaseTakeover(ctx, t)
	case plan.CheckProducerIDs:
		return execute.Result{Detail: "every running broker has producer IDs"}, nil
	case plan.RunDrill:
		return l.drill(ctx, t)
	case plan.SaveImage:
		return l.saveImage(t)
	case plan.CreateStates:
		return l.CreateStates(ctx, t)
	case plan.AwaitDualWrite:
		return execute.Result{Detail: "the simulated leader writes to ZooKeeper as it resigns"}, nil
	case plan.SaveFinalImage:
		return l.saveFinalImage(t)
	case plan.Archive:
		return l.archive(ctx, t)
	case plan.Enable:
		return execute.Result{Detail: "enabled"}, l.within(func() error { _, err := l.target(t); return err })
	case plan.Disable:
		return execute.Result{Detail: "disabled"}, nil
	case plan.RevertZnodes:
		return l.revertZnodes(ctx, t)
	case plan.MetadataWrite:
		err := l.await(ctx, l.c.cfg.Gates.StepTimeout, "no metadata write was accepted", l.c.writeMetadata)
		return execute.Result{Detail: "accepted"}, err
	case plan.FreezeHook, plan.ThawHook, plan.DryRunHook, plan.BeforeNode, plan.AfterNode:
		return l.hook(ctx, t)
	default:
		return execute.Result{}, fmt.Errorf("no such action %q", t.Action.Kind)
	}
}

// target finds the action's node, if it can be reached.
func (l *Life) target(t execute.Task) (*node, error) {
	if t.Action.Node == nil {
		return nil, fmt.Errorf("action %s names no node", t.Action.ID)
	}
	n, ok := l.c.nodes[*t.Action.Node]
	switch {
	case !ok:
		return nil, fmt.Errorf("no node %d", *t.Action.Node)
	case l.c.unreachable(n.ID):
		return nil, fmt.Errorf("node %d: %w", n.ID, remote.ErrNoAnswer)
	default:
		return n, nil
	}
}

// within runs f on the locked cluster.
func (l *Life) within(f func() error) error {
	if err := l.AwaitRunning(); err != nil {
		return err
	}
	defer l.c.hold()()
	return f()
}

// permitted runs a disruptive effect on the locked cluster, right after the check of its permit.
func (l *Life) permitted(ctx context.Context, t execute.Task, effect func() error) error {
	if err := l.AwaitRunning(); err != nil {
		return err
	}
	return execute.Disrupt(ctx, t.Permit, func() error {
		defer l.c.hold()()
		return effect()
	})
}

// await looks until good, for at most limit.
func (l *Life) await(ctx context.Context, limit time.Duration, what string, good func() bool) error {
	until := time.Now().Add(limit)
	for {
		done := false
		_ = l.within(func() error { done = good(); return nil })
		switch {
		case done:
			return nil
		case time.Now().After(until):
			return fmt.Errorf("%s: not within %s", what, limit)
		case sleep.For(ctx, look) != nil:
			return fmt.Errorf("%s: %w", what, ctx.Err())
		}
	}
}

// takeDown sends a stop or kill command, and reports whether its connection broke.
func (l *Life) takeDown(t execute.Task, n *node, kill bool) (lost bool) {
	c := l.c
	fate := c.env.lost
	c.env.lost = Delivered
	if fate == LostWithoutEffect {
		return true
	}
	l.disrupts(t, n)
	if kill {
		n.end(c, false)
	} else {
		n.stopCommand(c)
	}
	return fate != Delivered
}

// bringUp sends a start command, if the guard allows it.
func (l *Life) bringUp(p gates.StartPermit, n *node) error {
	wasDown := n.proc == nil
	if err := execute.GuardStart(p, n.Node, n.meta == nil, n.diskError()); wasDown && err != nil {
		return err
	}
	n.startCommand(l.c)
	if wasDown {
		l.auditStart(n)
		n.proc.flagless = n.proc.mode == cluster.KRaft && !n.flagRemoved.IsZero()
	}
	return nil
}

func (l *Life) stop(ctx context.Context, t execute.Task) (execute.Result, error) {
	var n *node
	var lost bool
	baseline := func() *facts.Drill { return nil }
	err := l.permitted(ctx, t, func() (err error) {
		if n, err = l.target(t); err == nil {
			baseline = l.watchFailover(ctx, t, n)
			lost = l.takeDown(t, n, false)
		}
		return err
	})
	if err != nil && t.Deferrable() && !errors.Is(err, execute.ErrNotBegun) {
		err = fmt.Errorf("%w: %w", execute.ErrNotBegun, err)
	}
	if err != nil {
		return execute.Result{}, fmt.Errorf("stop: %w", err)
	}
	if lost {
		return l.recoverStop(ctx, t, true)
	}
	return l.awaitStop(ctx, t, n, baseline)
}

func (l *Life) awaitStop(ctx context.Context, t execute.Task, n *node, baseline func() *facts.Drill) (execute.Result, error) {
	if err := l.await(ctx, l.c.cfg.Gates.StepTimeout, fmt.Sprintf("node %d does not stop", n.ID), func() bool { return n.proc == nil }); err != nil {
		return execute.Result{}, err
	}
	res := execute.Result{Detail: "stopped", Drill: baseline()}
	return res, l.within(func() error {
		res.Unclean = !n.clean
		if t.Step.Kind == plan.StopControllers {
			l.c.noteEffect(t, n) // also if it failed before the command arrived
		}
		return nil
	})
}

func (l *Life) write(ctx context.Context, t execute.Task) (execute.Result, error) {
	data, err := l.contents.Get(t.Action.After)
	if err != nil {
		return execute.Result{}, fmt.Errorf("content of %s: %w", t.Action.ID, err)
	}
	if sleep.For(ctx, writeTime) != nil {
		return execute.Result{}, ctx.Err()
	}
	detail := "written"
	err = l.within(func() error {
		n, err := l.target(t)
		if err != nil {
			return err
		}
		have := ""
		if n.file != nil {
			have = n.file.sha
		}
		switch have {
		case t.Action.After:
			detail = "already in place"
		case t.Action.Before:
			n.keepCopy()
			if t.Step.Kind == plan.FlagBack {
				l.c.noteEffect(t, nil)
			}
			n.file = newContent(data, n.Role)
		default:
			return fmt.Errorf("%s changed since the plan was made", t.Action.Path)
		}
		return nil
	})
	if err != nil {
		return execute.Result{}, fmt.Errorf("write: %w", err)
	}
	return execute.Result{Detail: detail}, nil
}

// format goes on when the service is killed: it is a process of its own.
func (l *Life) format(ctx context.Context, t execute.Task) (execute.Result, error) {
	var n *node
	err := l.within(func() (err error) {
		if n, err = l.target(t); err != nil || n.meta != nil {
			return err
		}
		level, err := configgen.FeatureLevel(t.Action.Argv[len(t.Action.Argv)-1])
		id := t.Action.Argv[len(t.Action.Argv)-2]
		if err != nil {
			return err
		}
		at := n.ID
		l.c.in(formatTime, func(c *Cluster) {
			if n := c.nodes[at]; n.meta == nil {
				n.format(id, level)
			}
		})
		return nil
	})
	if err != nil {
		return execute.Result{}, fmt.Errorf("format: %w", err)
	}
	if err := l.await(ctx, topicLimit, fmt.Sprintf("node %d is not formatted", n.ID), func() bool { return n.meta != nil }); err != nil {
		return execute.Result{}, err
	}
	return execute.Result{Detail: "formatted"}, nil
}

func (l *Life) start(ctx context.Context, t execute.Task) (execute.Result, error) {
	err := l.within(func() error {
		n, err := l.target(t)
		if err == nil && n.proc == nil && t.KeepsMigrating() {
			err = execute.RequireMigrationFlag(n.Node, n.file.data)
			if err != nil && n.file == n.edited { // an edit has kept the flag out, so the start is the operator's
				delete(l.c.audit.stopped, n.ID)
			}
		}
		if err == nil {
			err = l.bringUp(t.Start, n)
		}
		return err
	})
	if err != nil {
		return execute.Result{}, fmt.Errorf("start: %w", err)
	}
	if sleep.For(ctx, look) != nil {
		return execute.Result{}, ctx.Err()
	}
	return execute.Result{Detail: "started"}, nil
}

// Probe looks whether an action was done.
func (l *Life) Probe(ctx context.Context, t execute.Task) (execute.Probed, string, error) {
	if l.Killed() || ctx.Err() != nil {
		return execute.ProbedUnknown, "", errKilled
	}
	l.mu.Lock()
	l.probed[t.Step.ID+"/"+t.Action.ID] = true
	l.mu.Unlock()
	is := func(good func(n *node) bool) (execute.Probed, string, error) {
		found := execute.ProbedNotDone
		err := l.within(func() error {
			n, err := l.target(t)
			if err == nil && good(n) {
				found = execute.ProbedDone
			}
			return err
		})
		if err != nil {
			return execute.ProbedUnknown, "", err
		}
		return found, "looked", nil
	}
	switch t.Action.Kind {
	case plan.Write:
		return is(func(n *node) bool { return n.file != nil && n.file.sha == t.Action.After })
	case plan.FormatDirs:
		return l.lasting(ctx, is, func(n *node) bool { return n.meta != nil })
	case plan.Start:
		return l.lasting(ctx, is, func(n *node) bool { return n.proc != nil })
	case plan.RevertZnodes:
		return l.probeZnodes()
	default:
		return execute.ProbedNotDone, "safe to repeat", nil
	}
}

// lasting: what is not so now may become so by a command given before the
// service was killed; it counts as not done only when it lasts.
func (l *Life) lasting(ctx context.Context, is func(func(*node) bool) (execute.Probed, string, error), good func(*node) bool) (execute.Probed, string, error) {
	until := time.Now().Add(doubtLimit)
	for {
		found, how, err := is(good)
		if err != nil || found == execute.ProbedDone || time.Now().After(until) {
			return found, how, err
		}
		if sleep.For(ctx, look) != nil {
			return execute.ProbedUnknown, "", errors.Join(errKilled, ctx.Err())
		}
	}
}
