package demo

import (
	"context"
	"slices"

	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/web"
)

// Tour is empty unless the demo has each of its clusters, of which the finished one comes last.
func (d *Demo) Tour() web.Tour {
	if !slices.ContainsFunc(d.clusters, func(c *cluster) bool { return c.name == finished }) {
		return web.Tour{}
	}
	return web.Tour{Rolling: rolling, Offering: Name, Soaking: soaking, Finished: finished, Outage: faultQuorum}
}

// AwaitTour returns when each suggestion of the tour works, or when ctx ends.
func (d *Demo) AwaitTour(ctx context.Context) {
	d.cluster(Name).await(ctx, func(s status.Status) bool { return s.ObservedAt != nil })
	if d.Tour() == (web.Tour{}) {
		return
	}
	d.cluster(finished).await(ctx, func(s status.Status) bool { return s.RunStatus == status.Finished })
	d.cluster(soaking).await(ctx, func(s status.Status) bool { return s.Soak != nil })
	d.cluster(rolling).await(ctx, func(s status.Status) bool { return s.Soak != nil || s.Step != nil && s.Step.Kind == plan.Roll })
}

func (c *cluster) await(ctx context.Context, reached func(status.Status) bool) {
	news, unsubscribe := c.machine.Subscribe()
	defer unsubscribe()
	for !reached(c.machine.Status()) {
		select {
		case <-news:
		case <-ctx.Done():
			return
		}
	}
}
