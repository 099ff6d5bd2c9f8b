// Package steps executes the steps of a quorum plan on the nodes.
package steps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/recovery/quorumread"
	"migrator/internal/remote"
	"migrator/internal/remote/connect"
)

// stopGrace is how long a controller may take to stop before `kill` is used. Without a leader, a
// controller needs 6 seconds, and a combined broker and controller waits for five minutes.
const stopGrace = 20 * time.Second

// retryInterval is the pause between two attempts of a step that waits.
const retryInterval = 500 * time.Millisecond

// Runner executes the steps of one quorum plan. Each step checks the current state first and
// is idempotent.
type Runner struct {
	Cluster config.Migration
	Plan    recovery.Plan
	// Selector identifies the cluster in suggested commands.
	Selector quorum.Selector
	// Label distinguishes the backups of this run from those of other runs.
	Label string
	Blob  func(sum string) ([]byte, error)
	// Waits is called periodically with the reason for a long wait.
	Waits func(why string)
	// Emergency skips gates.command and ignores failing hooks.
	Emergency bool

	// Index is the position in Plan.Steps of the step that is passed to Do.
	Index int

	lostNodesChecked bool                                      // the lost nodes' ports were probed before the first step; permits probe them again
	passed           map[string]time.Time                      // when each costly check last passed in this step
	stopped          map[int32]time.Time                       // when a stop command ended each node that has not been started since
	observer         func(config.Migration) quorum.Observation // replaces the network in tests
}

// member is a node of the plan and the connection to its host.
type member struct {
	config.Node
	place recovery.Place
	disk  remote.Disk
}

func (m member) dir() string { return m.place.Dirs[0] }

func (m member) run(ctx context.Context, operation string, argv ...string) error {
	return nodectl.Run(ctx, m.disk, m.Node, operation, argv)
}

func (q *Runner) member(id int32) (member, error) {
	n, known := q.Cluster.Node(id)
	place := q.Plan.Places[id]
	if !known || recovery.Bound(n) != place.Bound {
		return member{}, recovery.Refuse("migrations.yaml no longer lists node %d at the address in the plan: restore its entry, or plan again with --replan", id)
	}
	disk, err := remote.OpenDisk(n.Access)
	return member{n, place, disk}, err
}

// Do executes a step and returns details for the operator.
func (q *Runner) Do(ctx context.Context, step recovery.Step) (detail string, err error) {
	limit := q.Cluster.Gates.StepTimeout
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("timed out after %s (gates.step_timeout)", limit))
	defer cancel()
	clear(q.passed)
	if step.Kind == recovery.Freeze || step.Kind == recovery.Thaw {
		return q.runPlanHook(ctx, step.Kind)
	}
	// A plan may be resumed days later, after the lost nodes have come back. Restart steps skip
	// this check, because it must not keep a stopped broker down.
	if !q.lostNodesChecked && step.Kind != recovery.Restart {
		if err := q.checkLostNodesDown(ctx); err != nil {
			return "", err
		}
		q.lostNodesChecked = true
	}
	if step.Kind == recovery.Remove { // the only step whose node may no longer exist
		return "", q.removeVoter(ctx, step)
	}
	if step.Kind == recovery.VerifyCommits {
		return "", q.verifyCommits(ctx)
	}
	m, err := q.member(step.Node)
	if err != nil {
		return "", err
	}
	if err := q.stopForStep(ctx, m, step); err != nil {
		return "", err
	}
	switch step.Kind {
	case recovery.Stop:
		return "", nil
	case recovery.Backup:
		return q.backUp(ctx, m)
	case recovery.SetAside:
		return q.setAside(ctx, m)
	case recovery.Copy:
		return "", q.copyLog(ctx, m)
	case recovery.Format:
		return q.format(ctx, m)
	case recovery.Force:
		return "", q.force(ctx, m)
	case recovery.Configure, recovery.Write:
		return "", q.configure(ctx, m, step)
	case recovery.Start:
		return "", q.start(ctx, m)
	case recovery.Await:
		return "", q.awaitVoters(ctx, step.Voters)
	case recovery.Add:
		return "", q.addVoter(ctx, m)
	case recovery.Verify:
		return q.verify(ctx)
	case recovery.VerifyAddresses:
		return "", q.verifyAddresses(ctx, step.Addresses)
	case recovery.Upgrade:
		return "", q.disruptUntilDone(ctx, []check{q.checkLostNodesDown, q.checkAllVotersFollow}, func() error {
			return kafkaadmin.RaiseFeature(ctx, connect.Canary(q.Cluster.Kafka), cluster.KRaftVersion, 1)
		})
	case recovery.SetForkAside:
		return q.setForkAside(ctx, m)
	case recovery.RestartFork:
		return q.restartFork(ctx, m)
	case recovery.Restart:
		return q.restart(ctx, m, step)
	case recovery.RestartController:
		return q.restartController(ctx, m)
	case recovery.Restore:
		return q.restore(ctx, m, step.Backup)
	case recovery.RestoreFile:
		return "", q.restoreFile(ctx, m, step)
	}
	return "", fmt.Errorf("step %q was planned by a later release of migrator: continue with that release", step.Kind)
}

// stopForStep stops the node if the step requires it to be down. It does so even if an earlier step
// has stopped the node, because an operator or a reboot may have started it since.
func (q *Runner) stopForStep(ctx context.Context, m member, step recovery.Step) error {
	switch step.Kind {
	case recovery.Configure:
		// The file is written while the node is stopped, so a node that has it also runs with it.
		if done, err := m.hasPlannedFile(ctx, step); err != nil || done {
			return err
		}
	case recovery.Stop, recovery.Backup, recovery.SetAside, recovery.Copy, recovery.Force:
	default:
		return nil
	}
	return q.stop(ctx, m, q.controllerChecks(m, step.Kind))
}

// checkLostNodesDown probes the ports of the lost nodes again, because hours may pass between the
// operator's confirmation and a step.
func (q *Runner) checkLostNodesDown(ctx context.Context) error {
	var group errgroup.Group
	for _, address := range q.Plan.Off {
		group.Go(func() error {
			if reach, _ := quorumread.Dial(ctx, address); !reach.Gone() {
				return recovery.Refuse("%s responds at the address of a lost controller: stop it permanently. If no controller has been made the only voter yet, you can instead keep it and discard this plan with %s", address, q.replanCommand())
			}
			return ctx.Err()
		})
	}
	return group.Wait()
}

// checkRunning returns a refusal, which ends a retry loop, if the node's process has exited.
func (m member) checkRunning(ctx context.Context) error {
	if running, err := nodectl.IsRunning(ctx, m.Node, m.disk); err != nil || running {
		return err
	}
	return recovery.Refuse("%s exited after it was started: check its server log on %s %s", m.Name(), m.Host, strings.Join(m.Logs.Files, " "))
}

// retryWhileRunning is retryUntil for nodes that have just been started. It ends if one has exited.
func (q *Runner) retryWhileRunning(ctx context.Context, members []member, try func() error) error {
	return q.retryUntil(ctx, func() error {
		for _, m := range members {
			if err := m.checkRunning(ctx); err != nil {
				return err
			}
		}
		return try()
	})
}

// retryUntil calls try until it succeeds or returns a refusal. It reports the last error
// periodically.
func (q *Runner) retryUntil(ctx context.Context, try func() error) error {
	const reportInterval = 20 * time.Second
	var lastErr error
	lastReport := time.Now()
	for range sleep.Poll(ctx, retryInterval) {
		err := try()
		if _, refused := errors.AsType[*recovery.Refusal](err); err == nil || refused {
			return err
		}
		if lastErr == nil || ctx.Err() == nil {
			lastErr = err
		}
		if time.Since(lastReport) >= reportInterval {
			lastReport = time.Now()
			q.Waits(lastErr.Error())
		}
	}
	return fmt.Errorf("%w: %w", context.Cause(ctx), lastErr)
}

// planCluster returns the cluster with only the nodes of the plan.
func (q *Runner) planCluster() config.Migration {
	m := q.Cluster
	m.Kafka.Bootstrap = nil // only the leader's own response counts, so do not wait for brokers
	m.Nodes = slices.DeleteFunc(slices.Clone(m.Nodes), func(n config.Node) bool { return q.Plan.Places[n.ID].Bound == "" })
	return m
}

// findLeader polls the controllers of the plan. It fails unless a leader is committing metadata
// records.
func (q *Runner) findLeader(ctx context.Context) (quorum.Observation, quorum.Controller, error) {
	o, err := q.observe(ctx, q.planCluster())
	if err != nil || !o.Moves {
		var states []string
		for _, c := range o.Controllers {
			states = append(states, c.Name()+": "+c.State())
		}
		return o, quorum.Controller{}, cmp.Or(err, fmt.Errorf("no leader is committing metadata records yet (%s)", strings.Join(states, "; ")))
	}
	return o, o.Leaders()[0], nil
}

// awaitVoters starts the voters that are down, for example after a repair, and waits until all have
// caught up.
func (q *Runner) awaitVoters(ctx context.Context, ids []int32) error {
	var members []member
	for _, id := range ids {
		m, err := q.member(id)
		if err == nil {
			err = q.start(ctx, m)
		}
		if err != nil {
			return err
		}
		members = append(members, m)
	}
	return q.retryWhileRunning(ctx, members, func() error {
		o, leader, err := q.findLeader(ctx)
		if err != nil {
			return err
		}
		replicas := slices.Concat(leader.Answer.Voters, leader.Answer.Observers)
		for _, c := range o.Controllers {
			caughtUp := slices.ContainsFunc(replicas, func(r facts.Replica) bool { return r.ID == c.ID && r.LogEndOffset >= o.Before.HighWatermark })
			if slices.Contains(ids, c.ID) && (!caughtUp || c.Reach != quorum.Answers) {
				return fmt.Errorf("controller %d has not caught up (%s)", c.ID, c.State())
			}
		}
		return nil
	})
}

func (q *Runner) voter(m member) kraftlog.Voter {
	return kraftlog.Voter{ID: m.ID, Endpoints: []kraftlog.Endpoint{{Name: q.Plan.Listener, Host: m.place.Host, Port: uint16(m.place.Port)}}}
}

func (q *Runner) addVoter(ctx context.Context, m member) error {
	f, err := metadir.Identity(ctx, m.disk, m.dir())
	if err == nil {
		err = q.start(ctx, m)
	}
	if err != nil {
		return err
	}
	v := q.voter(m)
	if v.Directory, err = kraftlog.ParseDirectoryID(f.DirectoryID); err != nil {
		return err
	}
	return q.retryUntil(ctx, func() error {
		_, leader, err := q.findLeader(ctx)
		if err != nil {
			return err
		}
		return kafkaadmin.AddVoter(ctx, connect.Leader(q.Cluster.Quorum, leader.Address), q.Plan.ClusterID, v)
	})
}

// removeVoter removes a voter after verifying that it has not recovered and that the quorum commits
// without it.
func (q *Runner) removeVoter(ctx context.Context, step recovery.Step) error {
	directory, err := kraftlog.ParseDirectoryID(step.Directory)
	if err != nil {
		return err
	}
	var leader quorum.Controller
	checkFailed := func(ctx context.Context) (err error) {
		leader, err = q.findLeaderWithout(ctx, step.Node)
		return err
	}
	return q.disruptUntilDone(ctx, []check{q.checkLostNodesDown, checkFailed}, func() error {
		return kafkaadmin.RemoveVoter(ctx, connect.Leader(q.Cluster.Quorum, leader.Address), q.Plan.ClusterID, kraftlog.Voter{ID: step.Node, Directory: directory})
	})
}

// leaderLog reads the metadata log of the current leader.
func (q *Runner) leaderLog(ctx context.Context) (log *kraftlog.Stored, err error) {
	err = q.retryUntil(ctx, func() error {
		_, leader, err := q.findLeader(ctx)
		if err != nil {
			return err
		}
		m, err := q.member(leader.ID)
		if err != nil {
			return err
		}
		f, err := m.readLogDir(ctx, m.dir())
		log = f.Log
		return err
	})
	return log, err
}

func (q *Runner) verify(ctx context.Context) (string, error) {
	log, err := q.leaderLog(ctx)
	if err != nil {
		return "", err
	}
	if !log.Contains(q.Plan.Position) {
		return "", recovery.Refuse("the leader's metadata log does not include %s. Stop all controllers now and do not restart any broker; the steps above list the backups", q.Plan.Position)
	}
	return "verified" + recovery.Content(log), nil
}
