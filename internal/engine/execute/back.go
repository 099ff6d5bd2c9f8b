package execute

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/zkread"
)

// way is what ZooKeeper holds as the znodes are about to go.
type way struct {
	epoch      zkread.Epoch
	controller zkread.Controller
	migration  zkread.Migration
	largest    int32 // controller epoch in any partition state, or of the KRaft controller
	states     map[string]map[int32]zkread.PartitionState
}

// revertZnodesPersistently continues after a lost connection, because the cluster has no controller
// meanwhile. The transaction may have been applied, so each repeat begins with a probe.
func (e *Executor) revertZnodesPersistently(ctx context.Context, t Task) (Result, error) {
	res, err := e.revertZnodes(ctx, t)
	for attempt := range sleep.PollFor(ctx, time.Second, nodectl.ReconnectLimit) {
		if attempt > 0 {
			switch found, _, unreadable := e.probeZnodes(ctx, t); {
			case found == ProbedDone:
				return res, nil
			case unreadable == nil:
				res, err = e.revertZnodes(ctx, t)
			}
		}
		if !zooKeeperAway(err) && !nodectl.IsTransient(err) {
			break
		}
	}
	if err != nil {
		return Result{}, err
	}
	return res, nil
}

// revertZnodes gives /controller back in one multi. The new ZooKeeper
// controller takes /controller_epoch + 1, and its elections are refused where a
// state carries a larger epoch (KAFKA-20488), so the epoch is raised first
// where it must be, and so are the partitions' epochs. Every condition is
// checked again here, at the effect.
func (e *Executor) revertZnodes(ctx context.Context, t Task) (Result, error) {
	if err := e.noneRuns(ctx); err != nil {
		return Result{}, err
	}
	w, err := e.readWay(ctx)
	if err != nil {
		return Result{}, err
	}
	if w.controller.Present && w.controller.HeldByKRaft() && w.migration.Present && !w.migration.Null {
		if err := t.checkCompared(e.m.Name, w.migration.Offset); err != nil {
			return Result{}, err
		}
	}
	saved, err := json.Marshal(map[string]string{"/controller_epoch": string(w.epoch.Raw), "/controller": string(w.controller.Raw), "/migration": string(w.migration.Raw)})
	if err != nil {
		return Result{}, err
	}
	sha, err := e.blobs.Put(saved)
	if err != nil {
		return Result{}, fmt.Errorf("back up the znodes: %w", err)
	}
	change := ZnodesBack{EpochVersion: w.epoch.ZnodeVersion}
	detail := fmt.Sprintf("/controller_epoch %d (largest epoch in use %d)", w.epoch.Value, w.largest)
	if w.epoch.Value+1 < w.largest {
		change.RaiseTo = &w.largest
		detail += fmt.Sprintf(" raised to %d", w.largest)
	}
	if w.controller.Present && w.controller.HeldByKRaft() {
		change.Controller = &w.controller.ZnodeVersion
		detail += "; /controller deleted"
	}
	if w.migration.Present {
		change.Migration = &w.migration.ZnodeVersion
		detail += "; /migration deleted"
	}
	z, err := e.deps.ZNodes()
	if err != nil {
		return Result{}, err
	}
	if err := nodectl.Disrupt(ctx, t.Permit, func() error { return z.endHold(ctx) }); err != nil {
		return Result{}, err
	}
	behind := statesBehind(w.states, t.Kept)
	if err := nodectl.Disrupt(ctx, t.Permit, func() error { return z.RaiseVersions(ctx, behind) }); err != nil {
		return Result{}, err
	}
	if len(behind) > 0 {
		detail += fmt.Sprintf("; %d partition states raised to the partition epoch that the brokers know", len(behind))
	}
	if stuck := stuckISRs(w.states, t.Kept); change.Controller != nil && len(stuck) > 0 {
		if err := nodectl.Disrupt(ctx, t.Permit, func() error { return z.RaiseLeaderEpochs(ctx, stuck) }); err != nil {
			return Result{}, err
		}
		detail += fmt.Sprintf("; leader epoch raised in %d under-replicated partitions", len(stuck))
	}
	if change.Controller != nil && len(t.StaleQuotas) > 0 {
		detail += "; " + clearQuotas(ctx, z, t)
	}
	detail += "; their contents are in blob " + sha
	if err = nodectl.Disrupt(ctx, t.Permit, func() error { return z.Back(ctx, change) }); err == nil && z.deleteGuards(ctx) {
		detail += "; the users migrator-guard-* were deleted"
	}
	return Result{Blob: sha, Detail: detail}, err
}

// checkCompared refuses to take /controller from a quorum that has written up to offset, unless
// ZooKeeper was compared with the metadata log at exactly that offset. The transaction is
// conditional on the version of /migration, so the offset cannot change after this check.
func (t Task) checkCompared(migration string, offset int64) error {
	if offset <= 0 || t.Compared != nil && *t.Compared == offset {
		return nil
	}
	return fmt.Errorf("no znode was deleted: /migration is at offset %d, and ZooKeeper was not compared with the KRaft metadata log at that offset, "+
		"so committed metadata could be lost. Run %s again; its plan compares them first", offset, cmdline.For(migration, "migrator revert --to initial").Code())
}

// noneRuns looks at every controller: nobody leads the cluster meanwhile, so a
// way that breaks is waited for.
func (e *Executor) noneRuns(ctx context.Context) error {
	for _, n := range e.m.Nodes {
		if n.Role != cluster.Controller {
			continue
		}
		err := nodectl.Persist(ctx, func() error {
			look := e.isUp
			if !n.Access.IsManual() {
				look = func(ctx context.Context, n config.Node) (bool, error) { return nodectl.MayRun(ctx, n, e.nodes[n.ID]) }
			}
			running, err := look(ctx, n)
			if err == nil && running {
				err = fmt.Errorf("%s is running: no znode is deleted while a controller could claim /controller again", nodectl.Label(n))
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (e *Executor) readWay(ctx context.Context) (way, error) {
	var w way
	var err error
	if w.epoch, err = e.zk.ControllerEpoch(ctx); err != nil {
		return w, err
	}
	if !w.epoch.Present {
		return w, errors.New("/controller_epoch does not exist: a new ZooKeeper-mode controller would start at an epoch that the brokers reject")
	}
	if w.controller, err = e.zk.Controller(ctx); err != nil {
		return w, err
	}
	if w.migration, err = e.zk.Migration(ctx); err != nil {
		return w, err
	}
	if w.controller.KRaftEpoch != nil {
		w.largest = max(w.largest, *w.controller.KRaftEpoch)
	}
	if w.migration.Present && !w.migration.Null {
		w.largest = max(w.largest, w.migration.ControllerEpoch)
	}
	topics, err := e.zk.Topics(ctx, nil)
	if err != nil {
		return w, err
	}
	if w.states, err = e.zk.PartitionStates(ctx, topics); err != nil {
		return w, err
	}
	for _, partitions := range w.states {
		for _, s := range partitions {
			w.largest = max(w.largest, s.ControllerEpoch)
		}
	}
	return w, nil
}

// probeZnodes: done when nothing of the migration is left in ZooKeeper.
func (e *Executor) probeZnodes(ctx context.Context, _ Task) (Probed, string, error) {
	w, err := e.readWay(ctx)
	if err != nil {
		return ProbedUnknown, "", err
	}
	if !w.migration.Present && !(w.controller.Present && w.controller.HeldByKRaft()) {
		return ProbedDone, "/migration is gone and no KRaft controller holds /controller", nil
	}
	return ProbedNotDone, "/migration still exists, or a KRaft controller still holds /controller", nil
}
