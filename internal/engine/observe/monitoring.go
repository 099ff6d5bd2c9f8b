package observe

import (
	"context"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/monitoring"
)

const (
	monitoringEvery  = 10 * time.Minute
	monitoringSoon   = 15 * time.Second // a sidecar may start later than its controller
	monitoringLimit  = time.Minute
	monitoringSource = "metrics check on the nodes"
)

type monitoringChecks struct {
	kept[[]facts.NodeMetrics]
	since time.Time // after a problem, the interval grows with the time since then
}

// checkMonitoring begins a check when one is due, and takes the last finished one.
func (o *Observer) checkMonitoring(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.Monitoring || o.deps.Monitoring == nil || ctx.Err() != nil {
		o.monitoring = nil // a plan may restart the controllers with other options
		return
	}
	now := o.deps.Now()
	if o.monitoring == nil {
		o.monitoring = &monitoringChecks{since: now}
	}
	s.Monitoring = o.monitoring.answer(monitoringSource, now)
	seen, every := *s, monitoringEvery
	nodes, _ := s.Monitoring.Get()
	if r := monitoring.Assess(o.m.Inventory(), nodes); len(r.Faults)+len(r.Unchecked) > 0 {
		every = min(max(monitoringSoon, now.Sub(o.monitoring.since)/2), monitoringEvery)
	} else {
		o.monitoring.since = now
	}
	o.monitoring.refresh(ctx, o, monitoringSource, every, monitoringLimit, func(ctx context.Context) ([]facts.NodeMetrics, error) {
		return o.deps.Monitoring(ctx, o.m, seen), nil
	})
}
