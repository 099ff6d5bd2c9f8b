package orchestrate

import (
	"context"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/engine/observe"
	"migrator/internal/phases/gates"
)

const (
	auditLimit = time.Minute            // a scan of a very large cluster takes half of it
	auditLook  = 200 * time.Millisecond // between two looks whether a scan has ended
)

// Audit compares both stores now. It reads beside the loop, changes nothing and
// is no part of the migration's record.
func (m *Machine) Audit(ctx context.Context) gates.Audit {
	if closed(m.failure.broken) {
		return gates.Audit{Reason: m.refuseBroken().Error()}
	}
	ctx, cancel := context.WithTimeout(m.Supervise(ctx), auditLimit)
	defer cancel()
	since := m.deps.Now()
	var found gates.Audit
	for range sleep.Poll(ctx, min(max(auditLook, m.poll.minGap().gap), time.Second)) {
		next, final := found.Look(m.deps.Observer.Round(ctx, m.poll.stores()), since, m.cfg.Canary.Topic)
		if ctx.Err() == nil {
			found = next // a round that was cut short knows nothing
		}
		if final {
			break
		}
	}
	return found
}

// stores asks for both stores on top of what the loop wants, so that what it
// follows goes on being followed, and for no machine.
func (p *poller) stores() observe.Want {
	p.mu.Lock()
	defer p.mu.Unlock()
	w := p.want
	w.TopicsSoon, w.Log, w.Preflight, w.Machines = true, true, false, []int32{}
	w.CompleteScan = true
	return w
}
