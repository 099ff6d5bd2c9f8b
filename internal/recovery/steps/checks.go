package steps

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/nodectl"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/recovery/quorumread"
)

// A plan may be resumed days after it was approved. The checks in this file verify that the
// reason for which a step disrupts a controller still holds.

func (q *Runner) replanHint() string {
	return "Run " + q.Selector.Command("status").Code() + ", and discard this plan with " + q.replanCommand()
}

func (q *Runner) replanCommand() string {
	verb := "rejoin"
	if q.Plan.Verb == recovery.VerbRestart { // rejoin refuses a stalled quorum
		verb = q.Plan.Verb
	}
	return q.Selector.Command(verb, "--replan").Code()
}

// observe queries the controllers of a cluster, and its brokers if no controller commits.
func (q *Runner) observe(ctx context.Context, m config.Migration) (quorum.Observation, error) {
	return q.observeFor(ctx, m, 0)
}

// observeFor is like observe, but waits up to patience for a commit.
func (q *Runner) observeFor(ctx context.Context, m config.Migration, patience time.Duration) (quorum.Observation, error) {
	if q.observer != nil {
		return q.observer(m), nil
	}
	return quorumread.New(m).Observe(ctx, patience)
}

// controllerChecks returns the checks for stopping a controller or setting its log aside.
// They depend on why the plan does so, which the steps up to the current one show.
func (q *Runner) controllerChecks(m member, kind recovery.Kind) stopChecks {
	return func(sent bool) []check {
		if q.beforeForcedStart() {
			return []check{q.checkStillLeaderless, q.checkLostNodesDown}
		}
		last := q.lastStep(m.ID, recovery.Stop, recovery.SetAside, recovery.Start)
		if kind == recovery.SetAside || kind == recovery.SetForkAside || last >= 0 && q.Plan.Steps[last].Kind == recovery.SetAside {
			return []check{q.checkLostNodesDown, q.checkNotFollowing(m.ID)}
		}
		if last >= 0 && q.Plan.Steps[last].Kind == recovery.Stop {
			return append([]check{q.checkLostNodesDown}, q.jointRestartChecks(m.ID, last, sent)...)
		}
		return []check{q.checkLostNodesDown, q.checkRollingRestart(m.ID, sent)}
	}
}

// beforeForcedStart reports whether a recovery has yet to start its seed.
func (q *Runner) beforeForcedStart() bool {
	return q.Plan.Verb == recovery.VerbRecover && !slices.ContainsFunc(q.Plan.Steps[:q.Index], func(s recovery.Step) bool { return s.Kind == recovery.Start })
}

// lastStep returns the index of a node's latest step of these kinds, up to the current step, or -1.
func (q *Runner) lastStep(id int32, kinds ...recovery.Kind) int {
	for i := min(q.Index, len(q.Plan.Steps)-1); i >= 0; i-- {
		if s := q.Plan.Steps[i]; s.Node == id && slices.Contains(kinds, s.Kind) {
			return i
		}
	}
	return -1
}

// checkStillLeaderless repeats the precondition of a recovery.
func (q *Runner) checkStillLeaderless(ctx context.Context) error {
	o, err := q.observe(ctx, q.Cluster)
	switch leaders := o.Leaders(); {
	case err != nil:
		return err
	case len(leaders) > 0:
		return recovery.Refuse("controller %s has become the leader since the recovery was planned, so the recovery does not continue. %s", leaders[0].Name(), q.replanHint())
	case len(o.Witnesses) > 0: // not a refusal, because a broker that has just started also applies records
		return fmt.Errorf("broker %d receives new metadata, so a quorum works that this host cannot reach: check the network and the lost controllers", o.Witnesses[0])
	}
	return nil
}

// checkSeedUnused repeats the precondition of an abort: no working quorum depends on the seed.
func (q *Runner) checkSeedUnused(seed int32) check {
	return func(ctx context.Context) error {
		controllers := q.Cluster
		controllers.Kafka.Bootstrap = nil
		o, err := q.observe(ctx, controllers)
		if leaders := o.Leaders(); len(leaders) > 0 && (leaders[0].Answer.Epoch >= q.Plan.Epoch || quorum.Judge(o).IsAlive(seed)) {
			return recovery.Refuse("controller %s has become the leader since the abort was planned, and its quorum includes controller %d. Nothing was restored. %s", leaders[0].Name(), seed, q.replanHint())
		}
		return err
	}
}

// checkNotFollowing passes if the quorum commits without a controller that the plan takes for failed.
func (q *Runner) checkNotFollowing(id int32) check {
	return func(ctx context.Context) error {
		_, err := q.findLeaderWithout(ctx, id)
		return err
	}
}

// findLeaderWithout is findLeader, but refuses if the controller is a healthy voter.
func (q *Runner) findLeaderWithout(ctx context.Context, id int32) (quorum.Controller, error) {
	o, leader, err := q.findLeader(ctx)
	if err == nil && quorum.Judge(o).IsAlive(id) {
		err = recovery.Refuse("controller %d is a healthy voter again, so the plan is out of date. %s", id, q.replanHint())
	}
	return leader, err
}

// checkRollingRestart passes if the other voters that the plan has last waited for still follow.
func (q *Runner) checkRollingRestart(id int32, sent bool) check {
	var peers []int32
	for _, s := range q.Plan.Steps[:q.Index] {
		if s.Kind == recovery.Await {
			peers = s.Voters
		}
	}
	return func(ctx context.Context) error {
		o, _, noLeader := q.findLeader(ctx)
		return checkPeers(o, noLeader, id, peers, sent)
	}
}

// jointRestartChecks are for the voters of a static quorum, which stop together to take a new
// voter list. The first one stops only if all can come back. at is the index of the node's Stop.
func (q *Runner) jointRestartChecks(id int32, at int, sent bool) []check {
	steps := q.Plan.Steps
	for at > 0 && steps[at-1].Kind == recovery.Stop {
		at--
	}
	var peers []int32 // that the plan has not stopped yet
	for i := q.Index + 1; i < len(steps) && steps[q.Index].Kind == recovery.Stop && steps[i].Kind == recovery.Stop; i++ {
		peers = append(peers, steps[i].Node)
	}
	var unreachable error // it matters only before the outage
	probeHosts := func(ctx context.Context) error { unreachable = q.checkHostsToStart(ctx); return nil }
	return []check{probeHosts, func(ctx context.Context) error {
		o, _, noLeader := q.findLeader(ctx)
		if noLeader != nil && q.Index > at && len(o.Controllers) > 0 {
			return nil // the planned outage has begun, and waiting would only prolong it
		}
		if err := checkPeers(o, noLeader, id, peers, sent); err != nil {
			return err
		}
		return unreachable
	}}
}

// checkHostsToStart passes if every node that the plan still has to start can be controlled.
func (q *Runner) checkHostsToStart(ctx context.Context) error {
	var group errgroup.Group
	for _, s := range q.Plan.Steps[q.Index:] {
		if s.Kind == recovery.Start {
			group.Go(func() error {
				m, err := q.member(s.Node)
				if err == nil {
					_, err = nodectl.IsRunning(ctx, m.Node, m.disk)
				}
				return err
			})
		}
	}
	return group.Wait()
}

// checkPeers passes if all peers of a controller follow the leader. Without a leader, it passes
// only if that controller is already going down and all peers respond: the quorum may have no
// voter to spare, which the approved plan has stated.
func checkPeers(o quorum.Observation, noLeader error, id int32, peers []int32, sent bool) error {
	healthy := func(id int32) bool { return responds(o, id) }
	if noLeader == nil {
		healthy = quorum.Judge(o).IsAlive
	} else if len(o.Controllers) == 0 || !sent && responds(o, id) {
		return noLeader
	}
	for _, peer := range peers {
		if peer != id && !healthy(peer) {
			return fmt.Errorf("controller %d is not stopped, because controller %d has failed since the plan was built: restore it, or plan again with --replan", id, peer)
		}
	}
	return nil
}

func responds(o quorum.Observation, id int32) bool {
	return slices.ContainsFunc(o.Controllers, func(c quorum.Controller) bool { return c.ID == id && c.Reach == quorum.Answers })
}

// checkAllVotersFollow is the precondition for making a quorum dynamic, which cannot be undone.
func (q *Runner) checkAllVotersFollow(ctx context.Context) error {
	o, _, err := q.findLeader(ctx)
	if err != nil || o.Kind == configgen.DynamicQuorum { // an earlier attempt has succeeded
		return err
	}
	health := quorum.Judge(o)
	for _, id := range health.VoterIDs() {
		if !health.IsAlive(id) {
			return fmt.Errorf("the quorum is not made dynamic while controller %d does not follow the leader: restore it, or plan again with --replan", id)
		}
	}
	return nil
}

// isStillForked reports whether a running broker shows evidence of a dropped history.
// If that cannot be determined, the broker is treated as a healthy one.
func (q *Runner) isStillForked(ctx context.Context, id int32, o quorum.Observation) bool {
	some := q.Cluster
	some.Nodes = slices.DeleteFunc(slices.Clone(some.Nodes), func(n config.Node) bool { return n.Role == cluster.Broker && n.ID != id })
	forks, err := quorumread.New(some).Forks(ctx, quorum.Judge(o))
	return err == nil && slices.ContainsFunc(forks.Found, func(f recovery.Fork) bool { return f.Node == id })
}
