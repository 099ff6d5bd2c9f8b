package orchestrate

import (
	"context"
	"slices"
	"strings"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// cleanupRecordEvery bounds the journal's growth. The other cleanups are journaled each time.
var cleanupRecordEvery = map[changes.ID]time.Duration{changes.CanaryNotifications: 24 * time.Hour, changes.OldNotifications: repairRecordEvery}

// startRepairs begins the writes outside a plan that the last snapshot calls for, and offers those
// that need an approval.
func (m *Machine) startRepairs(ctx context.Context) {
	m.run.repairOffers = nil
	m.repair.start(ctx)
	m.scram.start(ctx)
	m.tokens.start(ctx)
	m.leaders.start(ctx)
	if m.deps.Lock != nil {
		m.deps.Lock.AnnounceCleanups(m.announceCleanup)
	}
}

func (m *Machine) announceCleanup(id changes.ID) bool {
	pointless := id == changes.OldNotifications && m.rec.state.Phase == cluster.Finalize // only a revert needs it
	if pointless || !m.run.mayRepair(id, "") {
		return false
	}
	if now := m.deps.Now(); now.Sub(m.cleaned[id]) >= cleanupRecordEvery[id] {
		m.cleaned[id] = now
		m.rec.append(record.KindRepair, service, record.Body{Repair: &record.Repair{Cleanup: string(id)}})
	}
	return m.rec.broken == nil
}

// mayRepair reports whether the procedure or an operator allows a change. Otherwise it offers the change.
func (x *runner) mayRepair(id changes.ID, subject string) bool {
	needsApproval := x.cfg.FollowsGuide() && changes.Named(id).Scope == changes.Repair && !slices.Contains(x.rec.state.Allowed, string(id))
	if needsApproval {
		x.repairOffers = append(x.repairOffers, changes.Offer{ID: id, Subject: subject})
	}
	return !needsApproval
}

// allowRepairs journals the approval of the offered repairs. They start with the next snapshot, and
// are repeated after a failure or a restart like those of the procedure tuned.
func (c *commander) allowRepairs(r request) error {
	p, err := planner.BuildAllowance(c.cfg.Name, c.rec.state.ClusterID, c.rec.state.Phase, c.run.repairOffers)
	if err == nil {
		err = requireDigest(r, p)
	}
	if err != nil {
		return err
	}
	var ids []string
	for _, offer := range c.run.repairOffers {
		ids = append(ids, string(offer.ID))
	}
	c.run.repairOffers = nil
	return c.note(r, record.KindRepair, record.Body{Repair: &record.Repair{Allowed: strings.Join(ids, " "), Digest: p.Digest}})
}
