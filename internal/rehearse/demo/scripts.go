package demo

import (
	"context"
	"errors"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
)

// script describes a cluster and the state that it is brought into.
type script struct {
	name        string
	brokers     int
	after       []string
	windows     *config.Windows
	soak        time.Duration
	restart     time.Duration  // of a broker; 0: a few seconds
	poll        time.Duration  // the shortest poll interval
	recorded    bool           // see showcase
	upgradeFrom string         // the Kafka version of a cluster that is then upgraded to 4.x
	prepare     func(*cluster) // before the service starts
	skipTo      string         // the plans before this one run at full speed; theEnd: all
	fault       string         // injected then
	approve     []string       // plans that are approved after that, at normal speed
}

const theEnd = "the end"

// fullSpeed makes the nodes faster than the polls that watch them.
const fullSpeed = 100

var errTakenOver = errors.New("the user has reverted the migration")

func (c *cluster) play(ctx context.Context) error {
	if err := c.skip(ctx); err != nil {
		return err
	}
	if c.fault != "" {
		if err := c.inject(c.fault); err != nil {
			return err
		}
	}
	for _, name := range c.approve {
		if err := c.approveUntil(ctx, func(s status.Status) bool {
			return s.Plan != nil && (s.Plan.Running || s.Scheduled != nil) && s.Plan.Name == name
		}); err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) skip(ctx context.Context) error {
	if c.skipTo == "" {
		return nil
	}
	c.sim.SetSpeed(fullSpeed)
	defer c.sim.SetSpeed(c.speed)
	return c.approveUntil(ctx, func(s status.Status) bool {
		return s.RunStatus == status.Finished || s.Plan != nil && s.Plan.Name == c.skipTo
	})
}

// approveUntil approves every plan that is offered until the status is the wanted one.
func (c *cluster) approveUntil(ctx context.Context, reached func(status.Status) bool) error {
	for range sleep.Poll(ctx, 100*time.Millisecond) {
		switch s := c.machine.Status(); {
		case s.RunStatus == status.Reverting || s.Attempt > 1:
			return errTakenOver
		case reached(s):
			return nil
		case s.RunStatus == status.NeedsApproval && s.Plan != nil:
			err := c.machine.Do(ctx, orchestrate.Command{Verb: orchestrate.Advance, Actor: "demo script", Digest: s.Plan.Digest, Confirm: c.name})
			// A refused plan is offered again when its gates pass.
			if _, refused := errors.AsType[*orchestrate.Refusal](err); err != nil && !refused {
				return err
			}
		}
	}
	return ctx.Err()
}
