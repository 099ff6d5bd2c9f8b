package execute

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

type (
	performFunc func(*Executor, context.Context, Task) (Result, error)
	probeFunc   func(*Executor, context.Context, Task) (Probed, string, error)
)

// onNode adapts an effect that needs the action's node and the connection to it.
func onNode(perform func(*Executor, context.Context, Task, config.Node, remote.Node) (Result, error)) performFunc {
	return func(e *Executor, ctx context.Context, t Task) (Result, error) {
		n, node, err := e.node(t)
		if err != nil {
			return Result{}, err
		}
		return perform(e, ctx, t, n, node)
	}
}

// probeOnNode is onNode for a probe.
func probeOnNode(probe func(*Executor, context.Context, Task, config.Node, remote.Node) (Probed, string, error)) probeFunc {
	return func(e *Executor, ctx context.Context, t Task) (Probed, string, error) {
		n, node, err := e.node(t)
		if err != nil {
			return ProbedUnknown, "", err
		}
		return probe(e, ctx, t, n, node)
	}
}

// notDone is the probe of an action that is performed again without a look at the cluster.
func notDone(why string) probeFunc {
	return func(*Executor, context.Context, Task) (Probed, string, error) { return ProbedNotDone, why, nil }
}

var repeatable = notDone("safe to repeat")

// effects says how each kind of action is performed, and how its outcome is found after a crash.
var effects = map[plan.ActionKind]struct {
	perform performFunc
	probe   probeFunc
}{
	plan.Stop:         {onNode((*Executor).stop), notDone("without a permit, the action only finds out how far the stop has come")},
	plan.Start:        {onNode((*Executor).start), probeOnNode((*Executor).probeStart)},
	plan.Write:        {onNode((*Executor).write), probeOnNode((*Executor).probeWrite)},
	plan.FormatDirs:   {onNode((*Executor).format), probeOnNode((*Executor).probeFormatting)},
	plan.RevertZnodes: {(*Executor).revertZnodesPersistently, (*Executor).probeZnodes},
	plan.RunDrill:     {(*Executor).drill, notDone("the service stopped during the drill: the node is started again, and the drill is repeated when its gates pass")},

	plan.CreateMeta:       {onNode((*Executor).writeMeta), repeatable},
	plan.ConvertMeta:      {onNode((*Executor).writeMeta), repeatable},
	plan.Archive:          {onNode((*Executor).archive), repeatable},
	plan.Enable:           {onNode((*Executor).enable), repeatable},
	plan.Disable:          {onNode((*Executor).disable), repeatable},
	plan.Unregister:       {(*Executor).unregister, repeatable},
	plan.CreateTopic:      {(*Executor).createTopic, repeatable},
	plan.DeleteTopic:      {(*Executor).deleteTopic, repeatable},
	plan.VerifyCanary:     {(*Executor).verifyCanary, repeatable},
	plan.SaveZnodes:       {(*Executor).saveZnodes, repeatable},
	plan.ElectPreferred:   {(*Executor).Elect, repeatable},
	plan.ReturnLeaders:    {(*Executor).Elect, repeatable},
	plan.HoldTakeover:     {(*Executor).holdTakeover, repeatable},
	plan.ReleaseTakeover:  {(*Executor).releaseTakeover, repeatable},
	plan.CheckProducerIDs: {(*Executor).reserveProducerIDs, repeatable},
	plan.SaveImage:        {(*Executor).saveImage, repeatable},
	plan.AwaitDualWrite:   {(*Executor).awaitDualWrite, repeatable},
	plan.SaveFinalImage:   {(*Executor).saveFinalImage, repeatable},
	plan.CreateStates:     {(*Executor).CreateStates, repeatable},
	plan.MetadataWrite:    {(*Executor).writeMetadata, repeatable},
	plan.FreezeHook:       {(*Executor).hook, repeatable},
	plan.ThawHook:         {(*Executor).hook, repeatable},
	plan.DryRunHook:       {(*Executor).dryRun, repeatable},
	plan.BeforeNode:       {(*Executor).hook, repeatable},
	plan.AfterNode:        {(*Executor).hook, repeatable},
	plan.FindSoftware:     {(*Executor).findSoftware, repeatable},
	plan.Install:          {onNode((*Executor).install), repeatable},
	plan.ValidateFeatures: {(*Executor).validateFeatures, repeatable},
	plan.RaiseFeature:     {(*Executor).raiseFeature, repeatable},
	plan.SaveLogLevels:    {(*Executor).saveLogLevels, repeatable},
	plan.LogOldRequests:   {(*Executor).setLogLevels, repeatable},
	plan.RestoreLogLevels: {(*Executor).setLogLevels, repeatable},
	plan.LastBackup:       {(*Executor).lastBackup, repeatable},
	plan.StopZooKeeper:    {(*Executor).stopZooKeeper, repeatable},
}

// Do performs the action. After an error, it has had no effect or only a part of it.
func (e *Executor) Do(ctx context.Context, t Task) (Result, error) {
	effect, known := effects[t.Action.Kind]
	if !known {
		return Result{}, fmt.Errorf("unknown action %q", t.Action.Kind)
	}
	begun := time.Now()
	res, err := effect.perform(e, ctx, t)
	// An action also has shorter deadlines, which this setting does not change.
	if limit := e.m.Gates.StepTimeout; errors.Is(err, context.DeadlineExceeded) && time.Since(begun) >= limit {
		err = fmt.Errorf("%w (gates.step_timeout is %s)", err, humanize.Duration(limit))
	}
	return res, err
}

// Probe finds out whether the action was done. It changes nothing.
func (e *Executor) Probe(ctx context.Context, t Task) (Probed, string, error) {
	effect, known := effects[t.Action.Kind]
	if !known {
		return ProbedUnknown, "", fmt.Errorf("unknown action %q", t.Action.Kind)
	}
	return effect.probe(e, ctx, t)
}

func (e *Executor) lastBackup(ctx context.Context, _ Task) (Result, error) {
	file, err := e.deps.Backup(ctx, "last")
	return Result{Detail: file}, err
}
