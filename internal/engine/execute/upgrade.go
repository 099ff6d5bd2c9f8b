package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/phases/planner"
	"migrator/internal/remote"
	"migrator/internal/zkread"
)

// featureRetryTimeout is how long a rejected feature update is retried. A newly elected controller
// may not know yet which levels each node supports.
const featureRetryTimeout = 30 * time.Second

func (e *Executor) raiseFeature(ctx context.Context, t Task) (Result, error) {
	a := t.Action
	var requestErr error
	err := retryUntilAccepted(ctx, func(ctx context.Context) error {
		return nodectl.Disrupt(ctx, t.Permit, func() error {
			requestErr = e.kafka.RaiseFeature(ctx, a.Feature, a.Level)
			return requestErr
		})
	})
	err = cmp.Or(requestErr, err) // a request that timed out may have succeeded, whatever happened to the permit since
	return Result{Detail: fmt.Sprintf("%s is at level %d", a.Feature, a.Level)}, err
}

// validateFeatures validates all levels in advance, so that no feature is rejected after another
// has been raised.
func (e *Executor) validateFeatures(ctx context.Context, t Task) (Result, error) {
	err := retryUntilAccepted(ctx, func(ctx context.Context) error { return e.kafka.ValidateFeatures(ctx, t.Step.Raises()) })
	if err == nil {
		return Result{Detail: "Kafka accepts the new levels"}, nil
	}
	if former := planner.FormerControllers(e.m, t.Snapshot); former != "" {
		err = fmt.Errorf("%s. Kafka reports: %w", former, err)
	}
	return Result{}, fmt.Errorf("no feature was raised: %w", err)
}

func retryUntilAccepted(ctx context.Context, request func(context.Context) error) (err error) {
	for range sleep.PollFor(ctx, time.Second, featureRetryTimeout) {
		limited, cancel := context.WithTimeout(ctx, featureRetryTimeout)
		err = request(limited)
		cancel()
		if err == nil || errors.Is(err, nodectl.ErrNotBegun) {
			break
		}
	}
	return err
}

// stopZooKeeper runs the stop command of one server. A gate verifies that the server is down.
func (e *Executor) stopZooKeeper(ctx context.Context, t Task) (Result, error) {
	a, servers := t.Action, e.m.ZooKeeper.Retire.Servers
	i := slices.IndexFunc(servers, func(s config.Node) bool { return s.Address() == a.Server })
	if i < 0 {
		return Result{}, fmt.Errorf("zookeeper.retire has no command for %s", a.Server)
	}
	ctx, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	var res remote.Result
	zkHost, err := e.open(servers[i])
	if err == nil {
		err = nodectl.Persist(ctx, func() error {
			if err := e.requireIndependentEnsemble(ctx, a.Server); err != nil {
				return err
			}
			return nodectl.Disrupt(ctx, t.Permit, func() (err error) { res, err = zkHost.Run(ctx, a.Argv); return err })
		})
	}
	err = nodectl.CheckExit(a.Argv, res, err)
	if err != nil && !e.isZooKeeperDown(ctx, a.Server) { // Kafka's stop script fails if the server is already down
		return Result{}, fmt.Errorf("stop ZooKeeper at %s: %w", a.Server, err)
	}
	return Result{Detail: "stopped " + a.Server}, nil
}

func (e *Executor) isZooKeeperDown(ctx context.Context, address string) bool {
	servers, _ := e.zk.Servers(ctx)
	return slices.ContainsFunc(servers, func(s zkread.Server) bool { return s.Addr == address && errors.Is(s.Err, syscall.ECONNREFUSED) })
}
