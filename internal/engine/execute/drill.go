package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/drill"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

const (
	returnLimit  = 2 * time.Minute  // a stopped controller is back, the quorum full
	settleLimit  = 2 * time.Minute  // before a repeated drill the quorum must be full
	startAgain   = 10 * time.Second // between two starts of one controller
	baselineTime = 15 * time.Second // the ZooKeeper controller's own failover
	voterLag     = 100              // records a voter may be behind and still count as caught up
)

// ErrDrillInterrupted ends the recovery of a drill. The drill itself is repeated with a new permit.
var ErrDrillInterrupted = fmt.Errorf("%w: the drill was interrupted, and all controllers are running again", nodectl.ErrNotBegun)

// drill takes the active controller away and brings it back. After a restart
// of the service in its middle the node may still be down: it is only started.
func (e *Executor) drill(ctx context.Context, t Task) (Result, error) {
	if t.Permit == nil {
		return Result{}, cmp.Or(e.bringControllersBack(ctx, t), ErrDrillInterrupted)
	}
	leader, epoch, err := e.leader(ctx, drill.AskAll)
	if err != nil {
		return Result{}, fmt.Errorf("%w: the active controller is unknown: %w", nodectl.ErrNotBegun, err)
	}
	n, ok := e.m.Node(leader)
	if !ok {
		return Result{}, fmt.Errorf("%s drill: the active controller %d is not in migrations.yaml", t.Action.Drill, leader)
	}
	take := plan.Action{Kind: plan.Stop, Argv: n.Commands.Stop}
	if t.Action.Drill == "crash" {
		take = plan.Action{Kind: plan.Kill, Argv: n.Commands.Kill}
	}
	if err := nodectl.RequireRestartable(ctx, e.m, e.nodes[n.ID], n, take.Argv); err != nil {
		return Result{}, err
	}
	var missed atomic.Bool
	commands := drill.Commands{
		Take:   func(ctx context.Context) error { return e.take(ctx, t, n, take, &missed) },
		Return: func(ctx context.Context) error { return e.giveStart(ctx, n) },
	}
	limits := drill.Limits{MaxUnavailable: e.m.Drill.MaxUnavailable, Return: returnLimit}
	if n.Access.IsManual() {
		commands, limits.Return = e.byHand(t, n, take.Argv, &missed), personLimit
	}
	if len(e.m.Inventory().Controllers) == 1 {
		commands = e.restarting(n, commands, func(ctx context.Context) bool {
			_, now, err := e.leader(ctx, drill.AskAll)
			return err == nil && now > epoch
		})
	}
	limits.Sync = t.Sync
	r, err := drill.Run(ctx, t.Action.Drill, n.ID, e.probes(), commands, limits, nil)
	if errors.Is(err, drill.ErrNotTaken) { // the cluster has changed since the gates passed
		return Result{}, fmt.Errorf("%w: %s", nodectl.ErrNotBegun, r.Why)
	}
	if err == nil && !r.Passed && missed.Load() {
		return Result{}, fmt.Errorf("%w: %s was not stopped, so the drill measured nothing: %s", nodectl.ErrNotBegun, nodectl.Label(n), r.Why)
	}
	run := &r.Drill
	if err != nil {
		return Result{Drill: run}, err
	}
	if !r.Passed {
		return Result{Drill: run}, fmt.Errorf("the %s drill failed: %s", t.Action.Drill, r.Why)
	}
	return Result{Drill: run, Detail: "passed"}, nil
}

// restarting turns the drill of the only controller into a restart, because no other can take over.
func (e *Executor) restarting(n config.Node, c drill.Commands, reelected func(context.Context) bool) drill.Commands {
	stop := c.Take
	c.Alone, c.Take = true, func(ctx context.Context) error {
		err := stop(ctx)
		if err == nil && !n.Access.IsManual() {
			err = awaitEndOfProcess(ctx, n, e.nodes[n.ID], reelected)
		}
		if err != nil {
			return err
		}
		return c.Return(ctx)
	}
	return c
}

// awaitEndOfProcess also accepts a new election, because a supervisor may restart the process
// before it is seen to be down.
func awaitEndOfProcess(ctx context.Context, n config.Node, node remote.Node, reelected func(context.Context) bool) error {
	for end := time.Now().Add(returnLimit); ; {
		err := nodectl.Await(ctx, n, node, false, nodectl.PollInterval)
		if !errors.Is(err, nodectl.ErrNoEffect) || time.Now().After(end) {
			return err
		}
		limited, cancel := context.WithTimeout(ctx, time.Second)
		restarted := reelected(limited)
		cancel()
		if restarted {
			return nil
		}
	}
}

// take takes the active controller away. Where the connection is lost meanwhile
// the process must be seen to go; missed says that it was not.
func (e *Executor) take(ctx context.Context, t Task, n config.Node, a plan.Action, missed *atomic.Bool) error {
	node := e.nodes[n.ID]
	lost, err := nodectl.SendStop(ctx, t.Permit, nodectl.Once, node, n, a)
	missed.Store(lost || nodectl.IsTransient(err) || errors.Is(err, nodectl.ErrNotBegun))
	switch {
	case lost:
		err = nodectl.Await(ctx, n, node, false, nodectl.DoubtLimit)
		missed.Store(err != nil)
	case nodectl.RanAndFailed(err): // the process decides, not the command
		if _, unmoved := e.requireStopping(ctx, t, n, node, false); unmoved == nil {
			err = nodectl.Await(ctx, n, node, false, returnLimit)
		}
	case err == nil && a.Kind == plan.Stop: // a stop script returns at once, and a start before the exit would do nothing
		err = nodectl.Await(ctx, n, node, false, returnLimit)
	}
	return err
}

// giveStart gives a controller its start command. One that was lost is given
// again by whoever waits for the quorum.
func (e *Executor) giveStart(ctx context.Context, n config.Node) error {
	if nodectl.RunsAlready(ctx, n, e.nodes[n.ID]) {
		return nil
	}
	if err := e.requireFlagInFile(ctx, n); err != nil {
		return err
	}
	_, err := nodectl.SendStart(ctx, gates.ControllerStart(), nodectl.Once, e.nodes[n.ID], n, n.Commands.Start)
	return err
}

func (e *Executor) requireFlagInFile(ctx context.Context, n config.Node) error {
	file, err := e.nodes[n.ID].ReadFile(ctx, n.Properties)
	if err != nil {
		return fmt.Errorf("read %s on %s before its start: %w", n.Properties, nodectl.Label(n), err)
	}
	return requireMigrationFlag(n, file)
}

// requireMigrationFlag keeps a drill or a restart from starting a controller that would finalize the migration if it were elected.
func requireMigrationFlag(n config.Node, file []byte) error {
	if mode, err := configgen.Mode(file, n.Role); err != nil || mode != cluster.KRaftMigrating {
		return fmt.Errorf("%s was not started, because it could finalize the migration: first restore zookeeper.metadata.migration.enable=true in %s", nodectl.Label(n), n.Properties)
	}
	return nil
}

// bringControllersBack starts every controller that does not run and waits for
// a full quorum.
func (e *Executor) bringControllersBack(ctx context.Context, t Task) error {
	return e.startUntil(ctx, t, e.quorumFull)
}

// startUntil starts controllers that do not run until the quorum is full. One
// that a killed service took away may still be on its way down at the first
// look, and one behind a broken way cannot be looked at, so it looks on.
func (e *Executor) startUntil(ctx context.Context, t Task, full func(context.Context) (bool, string, error)) error {
	limit := settleLimit
	if e.drivenByHand() {
		limit = personLimit
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer t.report(Progress{})
	defer cancel()
	started := map[int32]time.Time{}
	var missing string
	var cause error
	for range sleep.Poll(limited, nodectl.PollInterval) {
		unstarted := e.startControllers(ctx, t, started)
		if unstarted != nil && !nodectl.IsTransient(unstarted) {
			return unstarted
		}
		ok, lacks, err := full(limited)
		if err == nil && ok {
			return nil
		}
		missing, cause = lacks, errors.Join(unstarted, err)
	}
	return fmt.Errorf("the quorum is not healthy after an interrupted drill: %s: %w", missing, errors.Join(cause, limited.Err()))
}

// startControllers starts those that do not run and were not just started.
func (e *Executor) startControllers(ctx context.Context, t Task, started map[int32]time.Time) error {
	var failed []error
	for _, n := range e.m.Nodes {
		if n.Role != cluster.Controller || time.Since(started[n.ID]) < startAgain {
			continue
		}
		running, err := e.isUp(ctx, n)
		switch {
		case err != nil:
			failed = append(failed, err)
			continue
		case running:
			continue
		}
		started[n.ID] = time.Now()
		if n.Access.IsManual() {
			t.report(Progress{Manual: personal(plan.Start, n, n.Commands.Start)})
			continue
		}
		if err := e.giveStart(ctx, n); err != nil {
			failed = append(failed, err)
		}
	}
	return errors.Join(failed...)
}

// probes are the reads the sampler makes.
func (e *Executor) probes() drill.Probes {
	return drill.Probes{
		Leader: e.leader,
		WriteMetadata: func(ctx context.Context) error {
			_, err := e.kafka.WriteMetadata(ctx)
			return err
		},
		Holder: func(ctx context.Context) (drill.ControllerView, error) {
			h, err := e.zk.Controller(ctx)
			if err != nil {
				return drill.ControllerView{}, err
			}
			if !h.Present {
				return drill.ControllerView{}, errors.New("/controller does not exist")
			}
			return drill.ControllerView{BrokerID: h.BrokerID, KRaftEpoch: h.KRaftEpoch}, nil
		},
		ZKEpoch: func(ctx context.Context) (int, error) {
			z, err := e.zk.ControllerEpoch(ctx)
			if err == nil && !z.Present {
				err = errors.New("/controller_epoch does not exist")
			}
			return int(z.Value), err
		},
		Migration: func(ctx context.Context) (drill.MigrationView, error) {
			z, err := e.zk.Migration(ctx)
			if err == nil && (!z.Present || z.Null) {
				err = errors.New("/migration does not exist or is empty")
			}
			return drill.MigrationView{ControllerID: z.ControllerID, ControllerEpoch: z.ControllerEpoch, Offset: z.Offset, Version: z.ZnodeVersion}, err
		},
		QuorumFull: e.quorumFull,
	}
}

// leader asks the controllers at once who leads; only the leader says so.
func (e *Executor) leader(ctx context.Context, excluding int32) (id, epoch int32, err error) {
	type answer struct {
		id int32
		q  facts.Quorum
		e  error
	}
	inv := e.m.Inventory().Controllers
	answers := make(chan answer, len(inv))
	asked := 0
	for _, c := range inv {
		if c.ID == excluding {
			continue
		}
		asked++
		go func() {
			defer panics.Contain(ctx)
			q, err := e.kafka.Quorum(ctx, c.ID)
			answers <- answer{c.ID, q, err}
		}()
	}
	var errs []error
	for range asked {
		select {
		case a := <-answers:
			if a.e == nil && a.q.IsLeader {
				return a.id, a.q.Epoch, nil
			}
			errs = append(errs, a.e)
		case <-ctx.Done():
			return 0, 0, ctx.Err()
		}
	}
	return 0, 0, errors.Join(append(errs, errors.New("no controller reports that it is the leader"))...)
}

// quorumFull: every controller of the inventory is a voter that keeps up.
func (e *Executor) quorumFull(ctx context.Context) (bool, string, error) {
	id, _, err := e.leader(ctx, drill.AskAll)
	if err != nil {
		return false, "no leader", err
	}
	q, err := e.kafka.Quorum(ctx, id)
	if err != nil {
		return false, "", err
	}
	for _, c := range e.m.Inventory().Controllers {
		i := slices.IndexFunc(q.Voters, func(r facts.Replica) bool { return r.ID == c.ID })
		if i < 0 {
			return false, fmt.Sprintf("controller %d is not a voter", c.ID), nil
		}
		if behind := q.HighWatermark - q.Voters[i].LogEndOffset; behind > voterLag {
			return false, fmt.Sprintf("controller %d is %d metadata records behind", c.ID, behind), nil
		}
		if _, err := e.kafka.Quorum(ctx, c.ID); err != nil {
			return false, fmt.Sprintf("controller %d is unreachable", c.ID), nil
		}
	}
	return true, "", nil
}

// watchFailover measures the ZooKeeper controller's own failover while its
// broker is stopped: the baseline that drills are compared with. It answers
// nothing for any other stop, and never makes a stop fail.
func (e *Executor) watchFailover(ctx context.Context, t Task, n config.Node) func() *facts.Drill {
	h, ok := t.Snapshot.Holder.Get()
	isController := ok && h.Present && !h.KRaft() && h.ID == n.ID
	failsOver := isController && n.Role == cluster.Broker && len(e.m.Inventory().Brokers) > 1
	if !failsOver || t.Step.Rule != plan.ZooKeeperCtlLast || e.m.Canary.Off {
		return func() *facts.Drill { return nil }
	}
	watching, cancel := context.WithTimeout(ctx, baselineTime)
	done := make(chan drill.Baseline, 1)
	go func() {
		defer panics.Contain(ctx)
		defer cancel()
		b, err := drill.WatchFailover(watching, e.probes(), n.ID, time.Now())
		if err != nil {
			b.MetadataWriteMS = nil
		}
		done <- b
	}()
	return func() *facts.Drill {
		b := <-done
		run := &facts.Drill{Kind: "clean", Baseline: true, Node: n.ID, NewLeader: b.NewHolder, LeaderMS: b.HolderMS, MetadataMS: b.MetadataWriteMS,
			UnavailableMS: b.MetadataWriteMS, Passed: b.MetadataWriteMS != nil}
		if !run.Passed {
			run.Why = "not measured: no new controller accepted a metadata write within " + baselineTime.String()
		}
		return run
	}
}
