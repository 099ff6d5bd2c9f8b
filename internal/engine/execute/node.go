package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// formatLimit is how long a format command cut off from a killed service may still take.
const formatLimit = 20 * time.Second

// stop gives the stop command and waits until the process is gone. Never
// SIGKILL: a stop that takes longer than the step's limit ends as an error,
// and the node may still be stopping.
func (e *Executor) stop(ctx context.Context, t Task, n config.Node, node remote.Node) (res Result, err error) {
	if t.Diagnose {
		logged := newestError(ctx, t, n, node)
		defer func() { res.Logged = logged }()
	}
	sent, lost := time.Now(), false
	defer func() {
		if err == nil && (lost || t.Permit == nil) {
			err = outwaitStop(ctx, t, sent)
		}
	}()
	limited, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	if (n.Role == cluster.Controller || t.Member != nil) && downAlready(limited, n, node) {
		if failedSinceGates(t, n) {
			return Result{}, fmt.Errorf("%w: %s has exited since the gates passed", nodectl.ErrNotBegun, nodectl.Label(n))
		}
		return Result{Detail: "the node was not running, so nothing was stopped"}, nil
	}
	if err := e.guardStop(limited, t, node, n); err != nil {
		return Result{}, err
	}
	logs, done, err := e.listen(limited, t, n, node)
	defer done()
	if err != nil {
		return Result{}, err
	}
	if t.ReleaseLimit != nil {
		if err := e.disconnectClients(limited, t, n); err != nil {
			return Result{}, fmt.Errorf("%w: %s was not stopped: %w", nodectl.ErrNotBegun, nodectl.Label(n), err)
		}
	}
	baseline := func() *facts.Drill { return nil }
	if t.Permit != nil {
		baseline = e.watchFailover(limited, t, n)
		lost, err = nodectl.SendStop(limited, t.Permit, triesFor(t), node, n, t.Action)
		sent = time.Now()
	}
	if notStarted := new(remote.NotStartedError); errors.As(err, &notStarted) {
		return Result{}, notBegun(t, err)
	}
	switch { // the process decides, not the command
	case nodectl.RanAndFailed(err): // some scripts send the signal, and fail when they tire of waiting
		if _, unmoved := e.requireStopping(limited, t, n, node, false); unmoved != nil {
			return Result{}, err
		}
	case err != nil && !errors.As(err, new(*remote.StillRunningError)):
		return Result{}, err
	case lost || t.Permit == nil:
		if res, err := e.requireStopping(limited, t, n, node, lost); err != nil {
			return res, err
		}
	}
	if waitErr := nodectl.Await(limited, n, node, false, e.m.Gates.StepTimeout); waitErr != nil {
		return Result{}, fmt.Errorf("%s did not stop within %s (migrator does not kill it): %w", nodectl.Label(n), e.m.Gates.StepTimeout, cmp.Or(err, waitErr))
	}
	res = Result{Drill: baseline()}
	if t.Step.Kind == plan.StopControllers { // nobody asks how, and no controller is left while its last line is waited for
		res.Detail = "stopped"
		return res, nil
	}
	if endsUnheard(n, t) {
		res.Detail = "stopped; the process exited after the stop command"
		return res, nil
	}
	clean, how := e.howItEnded(ctx, n, node, logs)
	res.Unclean, res.Detail = !clean, "stopped; "+how
	return res, nil
}

// downAlready: somebody stopped the controller before us, as the alarms ask for.
// How it ended is not ours to prove, and a controller loses nothing by it.
func downAlready(ctx context.Context, n config.Node, node remote.Node) bool {
	running, err := nodectl.MayRun(ctx, n, node)
	return err == nil && !running
}

// failedSinceGates reports that a controller which is down was running when the gates of its restart
// passed. Others may have failed with it, and its new file could finalize the migration.
func failedSinceGates(t Task, n config.Node) bool {
	ran, _ := t.Snapshot.Running[n.ID].Get()
	return ran && t.Permit != nil && t.Step.Kind == plan.Roll && n.Role == cluster.Controller
}

// write puts the approved content in place of exactly the file the plan was
// made from. A file that already has the content is left alone.
func (e *Executor) write(ctx context.Context, t Task, n config.Node, node remote.Node) (Result, error) {
	t.Action.Before = t.Nodes[n.ID].Replaces(t.Action)
	data, err := e.blobs.Get(t.Action.After)
	if err != nil {
		return Result{}, fmt.Errorf("content for %s on %s: %w", t.Action.Path, nodectl.Label(n), err)
	}
	if err := requireStopped(ctx, t, n, node); err != nil {
		return Result{}, err
	}
	if err := e.checkOwnership(ctx, t, n, node); err != nil {
		return Result{}, err
	}
	restrictProperties(ctx, n, node)
	expect := remote.Expect{Absent: t.Action.Before == "", SHA256: t.Action.Before}
	inPlace, err := replaceFile(ctx, node, t.Action.Path, data, remote.WriteOptions{Expect: expect, Confirm: t.requireLock})
	switch {
	case inPlace:
		return Result{Detail: "already in place"}, e.deliver(ctx, t, n, node, data)
	case errors.As(err, new(*remote.ChangedError)):
		return Result{}, fmt.Errorf("%s on %s has changed since the plan was built; restore the approved content, or revert: %w", t.Action.Path, nodectl.Label(n), err)
	case err != nil:
		return Result{}, fmt.Errorf("write %s on %s: %w", t.Action.Path, nodectl.Label(n), err)
	}
	return Result{Detail: "written and verified"}, e.deliver(ctx, t, n, node, data)
}

// replaceFile repeats a write whose connection breaks. inPlace reports that the file already had the
// content, perhaps from an attempt whose response was lost.
func replaceFile(ctx context.Context, node remote.Node, path string, data []byte, options remote.WriteOptions) (inPlace bool, err error) {
	err = nodectl.Persist(ctx, func() error { return node.WriteFile(ctx, path, data, options) })
	if changed, ok := errors.AsType[*remote.ChangedError](err); ok && changed.Got == remote.Sum(data) {
		return true, nil
	}
	return false, err
}

// format gives a controller's folders the cluster's id and the brokers'
// metadata version. A folder that is already so formatted is left alone; one
// of another cluster or node is refused: it is never formatted over.
func (e *Executor) format(ctx context.Context, t Task, n config.Node, node remote.Node) (Result, error) {
	res, err := e.formatted(ctx, t, n, node)
	if err != nil {
		return Result{}, err
	}
	return res, e.setOwnership(ctx, t, n, node)
}

func (e *Executor) formatted(ctx context.Context, t Task, n config.Node, node remote.Node) (Result, error) {
	found, how, err := e.probeFormat(ctx, t, n, node)
	if err != nil {
		return Result{}, err
	}
	if found == ProbedDone {
		return Result{Detail: how}, nil
	}
	lost, failed := nodectl.Send(ctx, nodectl.Persist, node, n, t.Action)
	look := e.probeFormat
	if lost {
		look = e.probeFormatting // where it was begun it goes on
	}
	if found, how, err = look(ctx, t, n, node); lost && err == nil && found == ProbedNotDone {
		_, failed = nodectl.Send(ctx, nodectl.Persist, node, n, t.Action) // it was never begun
		found, how, err = e.probeFormatting(ctx, t, n, node)
	}
	switch {
	case err != nil:
		return Result{}, errors.Join(failed, err)
	case found == ProbedDone && failed != nil:
		// An earlier command of ours, cut off from a killed service, was faster.
		return Result{Detail: "formatted for this cluster and node, although the command failed: " + failed.Error()}, nil
	case failed != nil:
		return Result{}, failed
	case found != ProbedDone:
		return Result{}, fmt.Errorf("%s: the format command ran, but %s", nodectl.Label(n), how)
	}
	return Result{Detail: "formatted"}, nil
}

// probeFormatting: a format command begun before the service was killed, or its
// connection was lost, may still be running, so "not formatted" counts only when it lasts.
func (e *Executor) probeFormatting(ctx context.Context, t Task, n config.Node, node remote.Node) (Probed, string, error) {
	var how string
	for range sleep.PollFor(ctx, nodectl.PollInterval, formatLimit) {
		found, text, err := e.probeFormat(ctx, t, n, node)
		if err != nil || found == ProbedDone {
			return found, text, err
		}
		how = text
	}
	if ctx.Err() != nil {
		return ProbedUnknown, "", ctx.Err()
	}
	return ProbedNotDone, how, nil
}

// start gives the start command and waits until the process exists.
func (e *Executor) start(ctx context.Context, t Task, n config.Node, node remote.Node) (Result, error) {
	if err := e.setOwnership(ctx, t, n, node); err != nil {
		return Result{}, err
	}
	restrictMetadataLog(ctx, n, node, t.Step.Mode)
	if err := e.requirePlannedFile(ctx, t, n, node); err != nil {
		return Result{}, err
	}
	running, err := nodectl.AwaitOldProcess(ctx, n, node, e.m.Gates.StepTimeout)
	if err != nil {
		return Result{}, err
	}
	if running {
		return Result{Detail: "the node was already running"}, nil
	}
	if t.KeepsMigrating() {
		if err := nodectl.Persist(ctx, func() error { return e.requireFlagInFile(ctx, n) }); err != nil {
			return Result{}, err
		}
	}
	if err := e.awaitLimitRemoval(ctx, t, n); err != nil {
		return Result{}, err
	}
	if t.Step.Mode == cluster.ZK || t.Step.Mode == cluster.ZKMigrating {
		e.awaitSessionExpiry(ctx, t, n, node)
	}
	lost, err := nodectl.SendStart(ctx, t.Start, nodectl.Persist, node, n, t.Action.Argv)
	if err != nil {
		return Result{}, err
	}
	limited, cancel := context.WithTimeout(ctx, nodectl.UnseenLimit)
	defer cancel()
	if err := nodectl.AwaitStart(limited, t.Start, node, n, t.Action.Argv, lost); err != nil {
		return Result{}, fmt.Errorf("%s is not running %s after its start command: %w", nodectl.Label(n), nodectl.StartLimit, nodectl.WithConsole(ctx, node, n, err))
	}
	return Result{Detail: "started"}, nil
}

// probeStart: a start command begun before the service was killed may still
// bring the process up, so "not running" counts only when it lasts.
func (e *Executor) probeStart(ctx context.Context, t Task, n config.Node, node remote.Node) (Probed, string, error) {
	limited, cancel := context.WithTimeout(ctx, nodectl.DoubtLimit)
	defer cancel()
	if err := nodectl.Await(limited, n, node, true, nodectl.DoubtLimit); err == nil {
		return ProbedDone, "the process is running", nil
	}
	if ctx.Err() != nil {
		return ProbedUnknown, "", ctx.Err()
	}
	running, err := nodectl.IsRunning(ctx, n, node)
	switch {
	case err != nil:
		return ProbedUnknown, "", err
	case running:
		return ProbedDone, "the `running` command reports true", nil
	}
	return ProbedNotDone, "the `running` command reports false", nil
}

func (e *Executor) probeWrite(ctx context.Context, t Task, n config.Node, node remote.Node) (Probed, string, error) {
	if n.Deliver != nil {
		return ProbedNotDone, "the file does not show whether it was delivered; both are safe to repeat", nil
	}
	limited, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	info, err := node.Stat(limited, t.Action.Path)
	if err != nil {
		return ProbedUnknown, "", fmt.Errorf("%s on %s: %w", t.Action.Path, nodectl.Label(n), err)
	}
	if !info.Exists {
		return ProbedNotDone, "the file does not exist", nil
	}
	data, err := node.ReadFile(limited, t.Action.Path)
	if err != nil {
		return ProbedUnknown, "", fmt.Errorf("%s on %s: %w", t.Action.Path, nodectl.Label(n), err)
	}
	if remote.Sum(data) == t.Action.After {
		return ProbedDone, "the file has the planned content", nil
	}
	return ProbedNotDone, "the file has different content", nil
}

func (e *Executor) probeFormat(ctx context.Context, t Task, n config.Node, node remote.Node) (Probed, string, error) {
	var metas []noderead.Meta
	err := nodectl.Persist(ctx, func() (err error) {
		limited, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
		defer cancel()
		metas, err = noderead.MetaProperties(limited, node, n.LogDirs)
		return err
	})
	if err != nil {
		return ProbedUnknown, "", fmt.Errorf("meta.properties of %s: %w", nodectl.Label(n), err)
	}
	missing := 0
	for _, m := range metas {
		if !m.Exists {
			missing++
			continue
		}
		if err := sameCluster(m, t.ClusterID, n.ID); err != nil {
			return ProbedUnknown, "", fmt.Errorf("%s: %s %w. migrator never reformats a directory; move it away if it is not needed", nodectl.Label(n), m.Dir, err)
		}
	}
	if missing > 0 || len(metas) == 0 {
		return ProbedNotDone, fmt.Sprintf("%d of %d log directories have no meta.properties", missing, len(metas)), nil
	}
	return ProbedDone, "its log directories are already formatted for this cluster", nil
}

func sameCluster(m noderead.Meta, clusterID string, id int32) error {
	if m.ClusterID == nil || *m.ClusterID != clusterID {
		return fmt.Errorf("contains the meta.properties of cluster %s, but this is cluster %s", optional(m.ClusterID), clusterID)
	}
	if m.NodeID == nil || *m.NodeID != id {
		return fmt.Errorf("belongs to node %s, but this is node %d", optional(m.NodeID), id)
	}
	return nil
}

func optional[T any](v *T) string {
	if v == nil {
		return "(none)"
	}
	return fmt.Sprint(*v)
}
