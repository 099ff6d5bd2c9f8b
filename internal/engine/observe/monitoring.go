package observe

import (
	"context"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/monitoring"
)

const (
	monitoringSoon   = 15 * time.Second // a sidecar may start later than its controller
	monitoringLimit  = time.Minute
	monitoringSource = "metrics check on the nodes"
)

type monitoringChecks = recheck[[]facts.NodeMetrics]

// checkMonitoring begins a check when one is due, and takes the last finished one.
func (o *Observer) checkMonitoring(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.Logins || o.deps.Monitoring == nil || ctx.Err() != nil {
		o.monitoring = nil // a plan may restart the controllers with other options
		return
	}
	now := o.deps.Now()
	if o.monitoring == nil {
		o.monitoring = &monitoringChecks{lastGood: now}
	}
	s.Monitoring = o.monitoring.answer(monitoringSource, now)
	nodes, _ := s.Monitoring.Get()
	r := monitoring.Assess(o.m.Inventory(), nodes)
	seen, every := *s, o.monitoring.interval(s.Monitoring, len(r.Faults)+len(r.Unchecked) > 0, monitoringSoon, now)
	o.monitoring.refresh(ctx, o, monitoringSource, every, monitoringLimit, func(ctx context.Context) ([]facts.NodeMetrics, error) {
		return o.deps.Monitoring(ctx, o.m, seen), nil
	})
}
