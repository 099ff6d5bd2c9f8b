package simcluster

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// Rule names a safety guarantee that the audit checks.
type Rule string

// The guarantees.
const (
	RuleAvailability Rule = "availability" // no node is taken down while another is down
	RuleLock         Rule = "lock"
	RulePause        Rule = "pause"
	RuleWindow       Rule = "window"
	RuleFlag         Rule = "flag"     // nothing is disrupted while a controller lacks the migration flag
	RuleApproval     Rule = "approval" // finalize needs an approval
	RuleSchedule     Rule = "schedule" // a scheduled finalize does not outlive its reasons
	RuleHandover     Rule = "handover" // a revert does not leave the cluster without a controller
	RuleMetadata     Rule = "metadata" // a revert loses no acknowledged topic, and a failover no change in ZooKeeper
	RuleData         Rule = "data"     // the last in-sync replica is not started without its data
	RuleReturn       Rule = "return"   // a stopped node is started again
	RuleProgress     Rule = "progress" // the step completes after a repair
	RuleLeaders      Rule = "leaders"  // no partition has two leaders
	RuleLogins       Rule = "logins"   // no node is restarted into the loss of its SCRAM credentials
	RuleCommands     Rule = "commands" // the service accepts exactly the commands that it publishes, and none from an old page
	RuleTruth        Rule = "truth"    // each status agrees with the history of the cluster
	RuleAdvice       Rule = "advice"   // after a repair, the advice of the status leads to the end
)

// Orders are the operator's requests, regardless of what migrator has recorded.
type Orders struct {
	DiscardsDirectChanges bool // the gate failover-safe is overridden

	PausedAt   time.Time // when a pause was acknowledged; zero after a resume or an approval
	Windows    *config.Windows
	ReloadedAt time.Time
	Unapplied  bool // a reloaded change awaits a restart
	Revert     bool
	Finalize   bool // finalize is approved, now or for later
	Scheduled  bool // the approved plan has not started yet

	Approvers  []string      // the users whose approval of finalize is still valid
	Approvals  int           // as the running service has read it from migrations.yaml
	Soak       time.Duration // likewise
	Overridden int32         // the broker whose current failure the operator tolerates, or 0
	NodePlanAt time.Time     // when a plan for one broker was approved; an earlier pause does not hold it
}

// audit checks effects against the simulated cluster and the operator's orders. Unlike
// rules, it never reads the journal, and it runs when a command reaches its target.
type audit struct {
	on     bool
	orders Orders

	stopped  map[int32]int  // nodes that migrator took down, with their number of starts at that time
	retired  map[int32]bool // controllers that a revert has stopped permanently
	section  string         // the uninterruptible section that has begun
	blame    string         // migrator's effect that lets a controller without the flag win an election
	excused  bool           // see Obligations
	unstable instability
	history  []Truth

	finalizing bool // finalize has touched a controller
}

// instability tracks the problems that polls have shown since finalize was approved.
type instability struct {
	polled           time.Time
	outage, diverged time.Duration
	epoch            int32
	elections        int
}

func (a *audit) clone() audit {
	out := *a
	out.stopped, out.retired = maps.Clone(a.stopped), maps.Clone(a.retired)
	out.history = slices.Clip(a.history)
	return out
}

// Audit turns the audit on. Its findings are reported by Violations.
func (c *Cluster) Audit() {
	defer c.hold()()
	c.audit = audit{on: true, stopped: map[int32]int{}, retired: map[int32]bool{}}
}

// Order changes the operator's orders and returns the previous ones.
func (c *Cluster) Order(change func(*Orders)) Orders {
	defer c.still()()
	before := c.audit.orders
	change(&c.audit.orders)
	if len(before.Approvers) == 0 && len(c.audit.orders.Approvers) > 0 {
		c.audit.unstable = instability{}
	}
	return before
}

// Violate records a broken guarantee.
func (c *Cluster) Violate(rule Rule, format string, args ...any) {
	defer c.still()()
	c.violate(rule, format, args...)
}

func (c *Cluster) violate(rule Rule, format string, args ...any) {
	c.rules.disaster(fmt.Sprintf("[%s] %s: %s", rule, c.now.Format("15:04:05.0"), fmt.Sprintf(format, args...)))
}

// outsideWindow reports whether the operator's calendar forbids changes now. A reload at this
// very instant is concurrent with the effect.
func (c *Cluster) outsideWindow() bool {
	o := c.audit.orders
	if o.Windows == nil || !o.ReloadedAt.Before(c.now) {
		return false
	}
	w, ok := o.Windows.Next(c.now, 0)
	return !ok || w.Start.After(c.now)
}

func (c *Cluster) paused() bool {
	at := c.audit.orders.PausedAt
	return !at.IsZero() && at.Before(c.now)
}

// notePoll records what a poll could see. Trouble while no service ran cannot cancel a plan.
func (c *Cluster) notePoll() {
	u := &c.audit.unstable
	if o := c.audit.orders; !o.Scheduled && len(o.Approvers) == 0 {
		*u = instability{}
		return
	}
	if since := c.now.Sub(u.polled); since <= 2*c.cfg.Gates.PollInterval {
		if len(c.voting()) < c.majority() {
			u.outage += since
		}
		if c.driver.loses && c.writesBoth() && len(c.topicsMissingInZooKeeper()) > 0 {
			u.diverged += since
		}
		if c.quorum.leader != 0 && c.quorum.epoch != u.epoch {
			u.elections++
		}
	}
	if u.polled = c.now; c.quorum.leader != 0 {
		u.epoch = c.quorum.epoch
	}
	if u.cancelsApproval() {
		c.audit.orders.Approvers = nil
	}
}

// ScheduledPlanStarts checks the unattended start of a scheduled plan.
func (c *Cluster) ScheduledPlanStarts() {
	defer c.still()()
	o, u := &c.audit.orders, c.audit.unstable
	if !o.Scheduled {
		return
	}
	o.Scheduled = false
	if u.cancelsApproval() {
		c.violate(RuleSchedule, "finalize starts after %s without a majority, %s of divergence and %d elections", u.outage, u.diverged, u.elections)
	}
	if o.Unapplied && o.ReloadedAt.Before(c.now) {
		c.violate(RuleSchedule, "finalize starts while a reloaded change is not applied")
	}
	if c.outsideWindow() {
		c.violate(RuleWindow, "finalize starts outside the change window")
	}
	if c.paused() {
		c.violate(RulePause, "finalize starts during a pause")
	}
}

// migrationEnds checks the transition to POST_MIGRATION.
func (c *Cluster) migrationEnds() {
	switch a := &c.audit; {
	case !a.on || a.orders.Finalize && !a.orders.Scheduled && !a.orders.Revert:
	case a.blame != "":
		c.violate(RuleApproval, "Kafka finalized the migration without an approval, because of %s", a.blame)
	case c.quorum.leading.flagless:
		c.violate(RuleApproval, "Kafka finalized the migration without an approval, because migrator started controller %d without the flag", c.quorum.leader)
	default:
		a.excused = true
	}
}

func (c *Cluster) topicsMissingInZooKeeper() []string {
	return slices.DeleteFunc(slices.Clone(c.topicNames()), func(name string) bool { return c.zk.topics[name] != nil })
}

// Obligations lists migrator's outstanding obligations to the cluster at one point in time.
type Obligations struct {
	Stopped []int32 // nodes that migrator has stopped and that have not been started since
	// Handover: a revert has stopped a controller, and no ZooKeeper-mode controller has taken over.
	Handover bool
	// Diverged: the quorum is gone and ZooKeeper lacks committed changes, so the revert must not continue.
	Diverged bool
	// Excused: a controller that lost the flag to the environment has won an election, so no step can complete.
	Excused bool
}

// Obligations returns the current ones.
func (c *Cluster) Obligations() Obligations {
	defer c.still()()
	o := Obligations{Handover: c.handingOver(), Excused: c.audit.excused}
	o.Diverged = o.Handover && c.acting() == byNobody && c.mirrored != c.changes
	for _, id := range slices.Sorted(maps.Keys(c.audit.stopped)) {
		// A controller whose file has lost the flag is safer down, and so is a broker without its data.
		n := c.nodes[id]
		saferDown := !n.flagRemoved.IsZero() || c.env.unmounted.id == id || n.absence != absence{}
		limitStays := c.quorum.leader == 0 && c.limitedIn(cluster.KRaft, id) // only an active controller can remove it
		if n.starts == c.audit.stopped[id] && !saferDown && !limitStays {
			o.Stopped = append(o.Stopped, id)
		}
	}
	return o
}

func (c *Cluster) handingOver() bool {
	h := c.zk.holder
	return len(c.audit.retired) > 0 && h != nil && c.nodes[h.id].Role == cluster.Controller && !c.quorumFull()
}
