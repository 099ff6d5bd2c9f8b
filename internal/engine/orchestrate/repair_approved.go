package orchestrate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/execute"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// approvedRepair is a repair whose command is answered when it ends. Each write is
// conditional and complete in itself, so after a crash the operator repeats the command.
type approvedRepair struct {
	request request
	entry   record.Repair
	write   func(context.Context) error
	started bool
}

// errAnsweredLater marks a command that has been accepted and is still running.
var errAnsweredLater = errors.New("the command is running")

// approveRepair answers with the repair's plan, or journals its approval if its digest was named.
func (c *commander) approveRepair(r request) error {
	snap := c.eval.Snapshot
	if len(c.run.repairOffers) > 0 {
		return c.allowRepairs(r)
	}
	if direct := c.eval.memory.Resync(snap, nil).Configs; len(direct) > 0 {
		return c.approveConfigs(r, direct)
	}
	lost, _ := gates.LostTopicIDs(snap)
	p, err := planner.BuildRepair(c.cfg.Name, c.rec.state.ClusterID, c.rec.state.Phase, lost)
	if err != nil {
		return refuse("no-plan", 3, "%v", err)
	}
	var names []string
	for _, t := range lost {
		id, _ := t.Lost()
		names = append(names, sanitize.Line(t.Topic+"="+id))
	}
	task := execute.Task{Snapshot: snap, Lost: c.rec.state.LostNodes(), TopicIDs: lost}
	write := func(ctx context.Context) error { return c.deps.Executor.RestoreTopicIDs(ctx, task) }
	return c.acceptRepair(p, approvedRepair{request: r, entry: record.Repair{TopicIDs: strings.Join(names, ", ")}, write: write})
}

// approveConfigs is approveRepair for the configs that a tool has changed in ZooKeeper.
func (c *commander) approveConfigs(r request, direct []gates.DirectConfigs) error {
	p, err := planner.BuildConfigRepair(c.cfg.Name, c.rec.state.ClusterID, c.rec.state.Phase, direct)
	if err != nil {
		return refuse("no-plan", 3, "%v", err)
	}
	var entities []string
	for _, d := range direct {
		entities = append(entities, sanitize.Line(fmt.Sprintf("%s %s (%s)", d.Of.Kind, d.Of.Name, strings.Join(d.Keys, ", "))))
	}
	write := func(ctx context.Context) error { return c.deps.Executor.ApplyConfigs(ctx, direct) }
	return c.acceptRepair(p, approvedRepair{request: r, entry: record.Repair{Configs: strings.Join(entities, ", ")}, write: write})
}

// acceptRepair journals the approval, if the command names the plan's digest.
func (c *commander) acceptRepair(p plan.Plan, repair approvedRepair) error {
	if err := requireDigest(repair.request, p); err != nil {
		return err
	}
	repair.entry.Digest = p.Digest
	if err := c.note(repair.request, record.KindRepair, record.Body{Repair: &repair.entry}); err != nil {
		return err
	}
	c.repair = &repair
	return errAnsweredLater
}

func (c *commander) awaitsRepair() bool {
	return slices.ContainsFunc(c.pending, func(w waiting) bool { return w.Verb == Repair })
}

func (c *commander) startRepair(ctx context.Context) {
	if c.repair == nil || c.repair.started {
		return
	}
	c.repair.started = true
	write, checkLock := c.repair.write, c.run.lockCheck(false)
	go func() {
		err := errors.New("the repair was interrupted")
		defer func() { c.repaired <- err }()
		defer panics.Contain(ctx)
		ctx, cancel := context.WithTimeout(ctx, repairTimeout)
		defer cancel()
		if err = checkLock(ctx); err == nil {
			err = write(ctx)
		}
	}()
}

// finishRepair journals the result and answers the command.
func (c *commander) finishRepair(err error) {
	r, digest, result := c.repair.request, c.repair.entry.Digest, "done"
	c.repair = nil
	if err != nil {
		result = "failed: " + sanitize.Cause(err.Error())
		err = refuse("repair-failed", 3, "the repair %s", result)
	}
	if !c.rec.append(record.KindRepair, service, record.Body{Repair: &record.Repair{Digest: digest, Result: result}}) && err == nil {
		err = fmt.Errorf("the repair was made, but the journal failed: %w", c.rec.broken)
	}
	c.answer(r, err)
}
