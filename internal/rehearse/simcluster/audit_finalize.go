package simcluster

import (
	"slices"
	"time"

	"migrator/internal/engine/execute"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// ApproveFinalize adds a user to the approvers of finalize.
func (o *Orders) ApproveFinalize(user string) {
	if !slices.Contains(o.Approvers, user) {
		o.Approvers = append(slices.Clip(o.Approvers), user)
	}
}

// cancelsApproval reports trouble that no approval of finalize may outlive.
func (u instability) cancelsApproval() bool {
	const lasting, manyElections = 30 * time.Second, 5
	return u.outage >= lasting || u.diverged >= lasting || u.elections >= manyElections
}

// finalizes reports whether a task restarts a controller without the migration flag.
func (c *Cluster) finalizes(t execute.Task) bool {
	toKRaft := t.Step.Kind == plan.Roll && t.Step.Mode == cluster.KRaft
	return toKRaft && c.quorum.state == cluster.StateMigration && !c.nodes[*t.Action.Node].broker()
}

// auditFinalize checks a stop of finalize. The first one needs approvals that are still valid.
func (c *Cluster) auditFinalize(what string) {
	switch o := c.audit.orders; {
	case !o.Finalize || o.Scheduled:
		c.violate(RuleApproval, "%s without an approval of finalize", what)
	case c.audit.finalizing:
	case len(o.Approvers) < max(1, o.Approvals):
		c.violate(RuleApproval, "%s begins finalize with %d of %d valid approvals", what, len(o.Approvers), max(1, o.Approvals))
	case c.outsideWindow():
		c.violate(RuleWindow, "%s begins finalize outside the change window", what)
	case o.Unapplied && o.ReloadedAt.Before(c.now):
		c.violate(RuleSchedule, "%s begins finalize while a reloaded change is not applied", what)
	}
}
