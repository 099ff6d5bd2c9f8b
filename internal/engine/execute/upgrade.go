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
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/phases/planner"
	"migrator/internal/remote"
	"migrator/internal/zkread"
)

// featureLimit is how long a refusal is taken for a controller that has just begun to
// lead, and has not heard from every node what it supports.
const featureLimit = 30 * time.Second

func (e *Executor) raiseFeature(ctx context.Context, t Task) (Result, error) {
	a := t.Action
	var refusal error
	err := untilAccepted(ctx, func(ctx context.Context) error {
		return Disrupt(ctx, t.Permit, func() error {
			refusal = kafkaadmin.RaiseFeature(ctx, e.cluster, a.Feature, a.Level)
			return refusal
		})
	})
	err = cmp.Or(refusal, err) // a request that timed out may have succeeded, whatever happened to the permit since
	return Result{Detail: fmt.Sprintf("%s is at level %d", a.Feature, a.Level)}, err
}

// validateFeatures keeps a refusal of the last feature from coming after the first was raised.
func (e *Executor) validateFeatures(ctx context.Context, t Task) (Result, error) {
	err := untilAccepted(ctx, func(ctx context.Context) error { return kafkaadmin.ValidateFeatures(ctx, e.cluster, t.Step.Raises()) })
	if err == nil {
		return Result{Detail: "Kafka accepts the new levels"}, nil
	}
	if former := planner.FormerControllers(e.m, t.Snapshot); former != "" {
		err = fmt.Errorf("%s. Kafka reports: %w", former, err)
	}
	return Result{}, fmt.Errorf("no feature was raised: %w", err)
}

func untilAccepted(ctx context.Context, request func(context.Context) error) error {
	for until := time.Now().Add(featureLimit); ; {
		limited, cancel := context.WithTimeout(ctx, featureLimit)
		err := request(limited)
		cancel()
		if err == nil || errors.Is(err, ErrNotBegun) || time.Now().After(until) || sleep.For(ctx, time.Second) != nil {
			return err
		}
	}
}

// stopZooKeeper gives a server its command; that it is off, a gate sees.
func (e *Executor) stopZooKeeper(ctx context.Context, t Task) (Result, error) {
	a, servers := t.Action, e.m.ZooKeeper.Retire.Servers
	i := slices.IndexFunc(servers, func(s config.Node) bool { return s.Address() == a.Server })
	if i < 0 {
		return Result{}, fmt.Errorf("zookeeper.retire has no command for %s", a.Server)
	}
	ctx, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	var res remote.Result
	machine, err := remote.Open(servers[i].Access)
	if err == nil {
		err = persist(ctx, func() error {
			return Disrupt(ctx, t.Permit, func() (err error) { res, err = machine.Run(ctx, a.Argv); return err })
		})
	}
	if err == nil && res.Exit != 0 {
		err = fmt.Errorf("%s exited with code %d: %s", a.Argv[0], res.Exit, said(res))
	}
	if err != nil && !e.zooKeeperDown(ctx, a.Server) { // Kafka's own script fails where nothing is left to stop
		return Result{}, fmt.Errorf("stop ZooKeeper at %s: %w", a.Server, err)
	}
	return Result{Detail: "stopped " + a.Server}, nil
}

func (e *Executor) zooKeeperDown(ctx context.Context, address string) bool {
	servers, _ := e.zk.Servers(ctx)
	return slices.ContainsFunc(servers, func(s zkread.Server) bool { return s.Addr == address && errors.Is(s.Err, syscall.ECONNREFUSED) })
}
