package simcluster

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/engine/execute"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// reaction is how long after a poll an effect may still rest on the previous poll.
const reaction = 200 * time.Millisecond

// Sections that a pause or the end of a window waits for, besides a batch.
const (
	handoverSection = "handover"
	flagBackSection = "flag-back"
	retireSection   = "retire"
)

// polls are the times at which a service last read something.
type polls struct{ newest, previous time.Time }

func (p *polls) add(now time.Time) { p.newest, p.previous = now, p.newest }

// shouldKnow reports whether a service must know of a fault that began at since: one of its
// polls has shown the fault, or the fault is older than any fact may be.
func (c *Cluster) shouldKnow(p polls, since time.Time) bool {
	polled := p.newest
	if c.now.Sub(polled) < reaction {
		polled = p.previous
	}
	return polled.After(since) || c.now.Sub(since) > c.cfg.Gates.MaxFactAge
}

// disrupts audits a disruptive command as it arrives. n is the node that it takes down, if any.
// The cluster must be locked.
func (l *Life) disrupts(t execute.Task, n *node) {
	c, a := l.c, &l.c.audit
	if !a.on {
		return
	}
	defer c.noteEffect(t, n)
	if n != nil && (n.proc == nil || n.proc.stopping) {
		c.env.unmounted.found = c.env.unmounted.found || c.env.unmounted.id == n.ID
		return // the command takes nothing away
	}
	what := fmt.Sprintf("%s of step %s (try %d)", t.Action.ID, t.Step.ID, t.Try)
	if holder := c.lockHolder(); holder != l && c.zk.writable() {
		c.violate(RuleLock, "%s by %s, which does not hold the lock", what, l.name)
	}
	flagless := l.knownFlagless()
	if flagless != 0 && n != nil && n.ID == c.quorum.leader {
		a.blame = what
	}
	if !c.withinSection(t, n) {
		l.auditOrders(t, n, what)
		if flagless != 0 && t.Step.Kind != plan.FlagBack {
			c.violate(RuleFlag, "%s while controller %d lacks the migration flag", what, flagless)
		}
	}
	if n != nil && n.serves() && t.Step.Kind != plan.StopControllers {
		l.auditAvailability(t, n, what)
	}
	if missing := c.topicsMissingInZooKeeper(); t.Action.Kind == plan.RevertZnodes && len(missing) > 0 {
		c.violate(RuleMetadata, "%s loses the acknowledged topics %v", what, missing)
	}
}

func sectionOf(step plan.Step) string {
	switch step.Kind {
	case plan.StopControllers, plan.Znodes:
		return handoverSection
	case plan.FlagBack:
		return flagBackSection
	case plan.Retire:
		return retireSection
	default:
		return ""
	}
}

// withinSection reports whether an effect continues work that must not be interrupted.
func (c *Cluster) withinSection(t execute.Task, n *node) bool {
	if s := sectionOf(t.Step); s != "" && s == c.audit.section {
		return true
	}
	return n != nil && slices.ContainsFunc(t.Step.Batch, func(id int32) bool {
		starts, stopped := c.audit.stopped[id]
		return id != n.ID && stopped && c.nodes[id].starts == starts
	})
}

// noteEffect remembers an effect for later checks.
func (c *Cluster) noteEffect(t execute.Task, n *node) {
	a := &c.audit
	if !a.on {
		return
	}
	a.section = sectionOf(t.Step)
	a.finalizing = c.finalizes(t)
	switch {
	case n == nil:
	case t.Step.Kind == plan.Membership:
		n.removed = true
	case t.Step.Kind == plan.StopControllers:
		a.retired[n.ID] = true
		delete(a.stopped, n.ID)
	case n.proc != nil && !n.proc.stopping:
		a.stopped[n.ID] = n.starts
	}
}

func (l *Life) auditOrders(t execute.Task, n *node, what string) {
	c := l.c
	o := c.audit.orders
	if exempt := c.rules.journal.approved.Plan.Is(plan.NodeRole) && !o.NodePlanAt.Before(o.PausedAt); c.paused() && !exempt {
		c.violate(RulePause, "%s, %s after a pause was acknowledged", what, c.now.Sub(o.PausedAt))
	}
	timed := t.Step.Kind == plan.DrillStep || o.Windows != nil && o.Windows.Waits && t.Step.AffectsClients()
	undoes := o.Revert || c.rules.journal.approved.Plan.Of == plan.NodeRestore
	// A restart begins with its connection limit.
	begun := n != nil && c.limitedIn(cluster.KRaft, n.ID)
	waits := !undoes && !begun
	if timed && waits && c.outsideWindow() {
		c.violate(RuleWindow, "%s outside the change window", what)
	}
	if c.finalizes(t) {
		c.auditFinalize(what)
	}
}

// knownFlagless returns a controller whose election would finalize the migration, if the service
// must know of one, and otherwise 0.
func (l *Life) knownFlagless() int32 {
	c := l.c
	if c.quorum.state != cluster.StateMigration {
		return 0
	}
	for _, n := range c.controllers() {
		lacks := n.file.mode == cluster.KRaft || n.proc != nil && n.proc.mode == cluster.KRaft
		if lacks && !n.flagRemoved.IsZero() && c.shouldKnow(l.filePolls, n.flagRemoved) {
			return n.ID
		}
	}
	return 0
}

// lastReplicaOf names a replicated partition whose only in-sync replica is a broker, or is empty.
func (c *Cluster) lastReplicaOf(id int32) string {
	for _, name := range c.topicNames() {
		for i, p := range c.topics[name].partitions {
			if len(p.replicas) > 1 && slices.Equal(p.isr, []int32{id}) {
				return fmt.Sprintf("%s-%d", name, i)
			}
		}
	}
	return ""
}

// auditStart checks the start of a stopped node.
func (l *Life) auditStart(n *node) {
	c := l.c
	if c.limitedIn(n.file.mode, n.ID) {
		c.violate(RuleLimit, "%s starts with a connection limit", n.Name())
	}
	if disk := c.env.unmounted; c.audit.on && disk.id == n.ID && (disk.found || c.shouldKnow(l.filePolls, disk.since)) {
		if partition := c.lastReplicaOf(n.ID); partition != "" {
			c.violate(RuleData, "%s starts without its data, although it is the last in-sync replica of %s", n.Name(), partition)
		}
	}
}

// auditAvailability checks the stop of a serving node. With three replicas and three controllers,
// this also covers the majority.
func (l *Life) auditAvailability(t execute.Task, n *node, what string) {
	c := l.c
	c.auditTopicIDs(n, what)
	c.auditFailover(n, what)
	l.auditTokens(n, what)
	l.auditScram(t.Step, what)
	for _, cfg := range c.cfg.Nodes {
		other := c.nodes[cfg.ID]
		member := other.starts > 0 && !other.removed && !c.audit.retired[other.ID]
		expected := member && other != n && !slices.Contains(t.Step.Batch, other.ID)
		if t.Step.Kind == plan.FlagBack && other.broker() {
			continue // until the flag is back, any election finalizes; that must not wait for a broker
		}
		if other.absence.lost || other.ID == c.audit.orders.Overridden {
			continue
		}
		if expected && !other.serves() && c.shouldKnow(l.polls, other.died) {
			c.violate(RuleAvailability, "%s takes down %s, although %s has been down for %s", what, n.Name(), other.Name(), c.now.Sub(other.died))
			return
		}
	}
	if c.audit.orders.Overridden != 0 {
		return
	}
	for _, name := range c.topicNames() {
		for i, p := range c.topics[name].partitions {
			partition := fmt.Sprintf("%s-%d", name, i)
			since, weak := c.rules.weak[partition]
			needsNode := weak && slices.Contains(p.isr, n.ID) && len(p.isr) <= c.topics[name].minISR
			if needsNode && !slices.Contains(t.Step.Impact, partition) && c.shouldKnow(l.polls, since) {
				c.violate(RuleAvailability, "%s takes %s below min ISR (ISR %v)", what, partition, p.isr)
				return
			}
		}
	}
}
