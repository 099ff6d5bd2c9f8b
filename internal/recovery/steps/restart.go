package steps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/config"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/recovery/quorumread"
)

// errRestartNeedless is a refusal so that it ends the wait for a permit.
var errRestartNeedless = recovery.Refuse("the quorum commits, and the controller is not hung")

// restartController restarts a controller of a stalled quorum, and waits until it responds. A
// controller that is down is started, because an earlier attempt may have stopped it.
func (q *Runner) restartController(ctx context.Context, m member) (string, error) {
	err := q.stop(ctx, m, q.stalledChecks(m.ID))
	if errors.Is(err, errRestartNeedless) {
		return "skipped: " + err.Error(), nil
	}
	if err != nil {
		return "", err
	}
	s, err := quorumread.New(q.planCluster()).Hosts(ctx)
	if err := cmp.Or(err, s.CheckRestartable(m.ID, recovery.Options{Which: q.Selector})); err != nil {
		return "", err
	}
	if err := q.start(ctx, m); err != nil {
		return "", err
	}
	alone := q.Cluster
	alone.Nodes, alone.Kafka.Bootstrap = []config.Node{m.Node}, nil // a hung peer would slow down every poll
	return "", q.retryUntil(ctx, func() error {
		o, err := q.observe(ctx, alone)
		return cmp.Or(err, m.checkRunning(ctx), checkResponds(o, m.ID))
	})
}

// stalledChecks pass while a controller still needs its restart and can safely start again.
func (q *Runner) stalledChecks(id int32) stopChecks {
	var s recovery.Survey
	readHosts := func(ctx context.Context) (err error) {
		s, err = quorumread.New(q.planCluster()).Hosts(ctx)
		return err
	}
	judge := func(m config.Migration, patience time.Duration) check {
		return func(ctx context.Context) (err error) {
			if s.Observation, err = q.observeFor(ctx, m, patience); err != nil {
				return err
			}
			return q.checkRestartNeeded(s, id)
		}
	}
	withBrokers := q.planCluster()
	withBrokers.Kafka.Bootstrap = q.Cluster.Kafka.Bootstrap
	judgeNow := judge(q.planCluster(), 0)
	return func(sent bool) []check {
		if !sent { // the previous restart gets time for an election, which can outlast a permit
			return []check{readHosts, judge(withBrokers, quorum.Patience), judgeNow}
		}
		// The controller may be shutting down, so the step waits instead of ending without a start.
		return []check{func(ctx context.Context) error {
			if err := judgeNow(ctx); err != nil {
				return fmt.Errorf("controller %d has not exited, and is not killed: %s", id, err.Error())
			}
			return nil
		}}
	}
}

func (q *Runner) checkRestartNeeded(s recovery.Survey, id int32) error {
	opts := recovery.Options{Which: q.Selector}
	switch health := quorum.Judge(s.Assessed()); {
	case health.Verdict.Commits():
		if health.IsAlive(id) || responds(s.Observation, id) {
			return errRestartNeedless
		}
		return s.CheckRestartable(id, opts)
	case health.Verdict == quorum.Unknown: // not a refusal, because a broker that has just started also applies records
		return errors.New(health.Headline)
	case health.Verdict != quorum.Wedged:
		return recovery.CheckStalled(health, opts)
	}
	for _, step := range q.Plan.Steps[:q.Index] {
		if err := checkResponds(s.Observation, step.Node); err != nil && step.Kind == recovery.RestartController {
			return fmt.Errorf("controller %d is not stopped, because %w: restore it, or plan again with %s", id, err, q.replanCommand())
		}
	}
	return s.CheckRestartable(id, opts)
}

func checkResponds(o quorum.Observation, id int32) error {
	if !responds(o, id) {
		return fmt.Errorf("controller %d does not respond", id)
	}
	return nil
}

// verifyCommits fails if the restarts have not helped.
func (q *Runner) verifyCommits(ctx context.Context) error {
	o, err := q.observeFor(ctx, q.planCluster(), 3*quorum.Patience)
	if health := quorum.Judge(o); err == nil && !health.Verdict.Commits() {
		return fmt.Errorf("the quorum is still stalled after the restarts (%s). Read the controllers' server logs. Check the network, DNS and certificates between them, and their disks. To restart them again, run %s", health.Verdict, q.replanCommand())
	}
	return err
}
