package orchestrate_test

import (
	"errors"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

const (
	spareBroker int32 = 4                // the broker that is lost, added, replaced or removed
	noticeTime        = 15 * time.Second // for a session to expire, and for polls to show it
)

// decisionEvents make a decision, or change the situation in which one was made. See searchThemes.
var decisionEvents = []event{
	{name: "consumer-hangs", class: otherEvent, apply: func(r *searchRun) bool {
		r.delayRepair(2 * lastingTrouble)
		r.c.HangApplication(r.subject())
		return true
	}},
	{name: "override", verb: orchestrate.Advance, apply: (*searchRun).overrideFailure},
	{name: "override-withdrawn", verb: orchestrate.Withdraw, apply: (*searchRun).withdrawOverrides},
	{name: "fault-recurs", apply: (*searchRun).repeatFailure},

	{name: "declare-lost", verb: orchestrate.Advance, apply: (*searchRun).declareLost},
	{name: "broker-returns", class: nodeEvent, apply: (*searchRun).returnBroker},
	{name: "node-add", verb: orchestrate.Node, apply: func(r *searchRun) bool { return r.insistOnNode("add") }},
	{name: "broker-restart", verb: orchestrate.Node, apply: func(r *searchRun) bool { return r.insistOnNode("restart") }},
	{name: "controller-restart", verb: orchestrate.Node, apply: func(r *searchRun) bool {
		return r.insist(func() bool { return r.changeNode("restart", activeController(r.c)) })
	}},
	{name: "edit-accepted", verb: orchestrate.Node, apply: func(r *searchRun) bool {
		r.faulty = true
		r.c.EditLine(spareBroker, "num.io.threads=16")
		if r.insistOnNode("accept") {
			r.c.AcceptEdits()
		}
		return true
	}},
	{name: "node-remove", verb: orchestrate.Node, apply: (*searchRun).removeBroker},
	{name: "node-replace", verb: orchestrate.Node, apply: func(r *searchRun) bool {
		r.faulty = true
		r.c.ReplaceDisk(spareBroker)
		r.changeNode("replace", spareBroker) // after a rejection, the status must advise it
		return true
	}},

	{name: "approve", apply: func(r *searchRun) bool { return r.approveAwaited(r.status()) }},
	{name: "revert-requested", verb: orchestrate.Revert, apply: (*searchRun).interruptForRevert},
	{name: "foreign-digest", verb: orchestrate.Revert, apply: (*searchRun).sendForeignDigest},
	{name: "abandon", verb: orchestrate.Abandon, apply: func(r *searchRun) bool {
		return r.dropPlan(orchestrate.Command{Verb: orchestrate.Abandon})
	}},
	{name: "skip", verb: orchestrate.Advance, apply: func(r *searchRun) bool {
		return r.dropPlan(orchestrate.Command{Verb: orchestrate.Advance, Skip: r.scenario.plan})
	}},
	{name: "retire", verb: orchestrate.Retire, apply: func(r *searchRun) bool {
		return r.command(orchestrate.Command{Verb: orchestrate.Retire}) == nil
	}},
	{name: "repair", verb: orchestrate.Repair, apply: func(r *searchRun) bool { return repairTopicIDs(r.command) == nil }},
	{name: "rehearsal", verb: orchestrate.Rehearsal, apply: (*searchRun).registerRehearsal},

	{name: "two-approvers", apply: func(r *searchRun) bool {
		before := r.cfg.Approvals
		r.cfg.Approvals = 2
		return before != 2 && r.propose("approvals")
	}},
	{name: "longer-soak", apply: func(r *searchRun) bool {
		r.cfg.Soaks = []config.Soak{{Phase: cluster.DualWrite, Duration: r.cfg.Soak(cluster.DualWrite) + time.Minute}}
		return r.propose("soak")
	}},
	{name: "command-edited", class: processEvent, apply: (*searchRun).editCommandAcrossCrash},
	{name: "stop-slow", class: otherEvent, apply: func(r *searchRun) bool {
		late := r.cfg.Gates.StepTimeout + 5*time.Second
		r.delayRepair(late + lastingTrouble/2)
		for _, id := range r.step.Batch {
			r.c.SlowStop(id, late)
		}
		return len(r.step.Batch) > 0 && !r.scenario.stopsNothing
	}},
	{name: "locked-out", class: nodeEvent, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble / 2)
		id := r.c.Bystander(cluster.Broker, r.step.Batch)
		return id != 0 && r.c.LockOut(id)
	}},
	{name: "config-oversized", class: otherEvent, apply: func(r *searchRun) bool {
		r.delayRepair(2 * lastingTrouble)
		return r.scenario.plan == "load" && r.c.SetOversizedConfig("orders")
	}},
	{name: "kraft-only-config", class: otherEvent, apply: func(r *searchRun) bool {
		r.delayRepair(2 * lastingTrouble)
		// No gate can see a config that is set after a revert has stopped a node.
		return !r.orders().Revert && r.c.SetKRaftOnlyConfig("orders")
	}},
	{name: "direct-config", class: otherEvent, apply: func(r *searchRun) bool {
		return r.c.SetTopicInZooKeeper("orders", "retention.ms", raisedRetention)
	}},
	{name: "token-changed", class: otherEvent, apply: func(r *searchRun) bool { return r.c.ChangeToken(secretTokenID) }},
	{name: "guards-deleted", class: otherEvent, apply: func(r *searchRun) bool { return r.c.DeleteScramGuards() }},
	{name: "disk-unreadable", class: nodeEvent, apply: func(r *searchRun) bool { r.c.HideDisk(r.subject(), true); return true }},
}

// overrideFailure kills a broker, and overrides the availability gates that fail because of it.
func (r *searchRun) overrideFailure() bool {
	if r.tolerated != 0 {
		return false
	}
	if r.tolerated = r.c.Bystander(cluster.Broker, r.step.Batch); r.tolerated == 0 {
		return false
	}
	r.faulty = true
	r.c.Crash(r.tolerated, false)
	r.wait(noticeTime)
	for range 2 { // the gates that end a step, then those that begin the next one
		for _, g := range r.status().Gates {
			if g.Verdict == "fail" && g.Kind == string(gates.Availability) {
				r.override(g.Name)
			}
		}
		r.wait(2 * r.cfg.Gates.PollInterval)
	}
	return len(r.overrides) > 0
}

func (r *searchRun) override(gate string) bool {
	before := r.c.Order(func(o *simcluster.Orders) { o.Overridden = r.tolerated })
	if r.command(orchestrate.Command{Verb: orchestrate.Advance, Accept: gate, Reason: "known"}) != nil {
		r.c.Order(func(o *simcluster.Orders) { o.Overridden = before.Overridden })
		return false
	}
	r.overrides = append(r.overrides, gate)
	return true
}

func (r *searchRun) endOverrides() { r.c.Order(func(o *simcluster.Orders) { o.Overridden = 0 }) }

func (r *searchRun) withdrawOverrides() (withdrawn bool) {
	for _, gate := range r.overrides {
		withdrawn = r.command(orchestrate.Command{Verb: orchestrate.Withdraw, Accept: gate}) == nil || withdrawn
	}
	if withdrawn {
		r.wait(time.Millisecond) // a stop at the same instant is concurrent with the command
		r.endOverrides()
	}
	return withdrawn
}

// repeatFailure repairs the overridden failure during a pause, and lets the same broker fail again.
func (r *searchRun) repeatFailure() bool {
	if len(r.overrides) == 0 || !r.pause() {
		return false
	}
	r.c.Restore()
	r.wait(lastingTrouble)
	r.endOverrides()
	r.c.Crash(r.tolerated, false)
	r.wait(noticeTime)
	r.delayRepair(lastingTrouble / 2)
	return r.resume()
}

// insist repeats a command that is rejected while a step is in progress.
func (r *searchRun) insist(command func() bool) bool {
	for range 6 {
		if command() {
			return true
		}
		r.wait(4 * time.Second)
	}
	return false
}

func (r *searchRun) declareLost() bool {
	r.faulty = true
	r.c.EvacuateTopic(spareBroker, r.cfg.Canary.Topic) // or each restart would need an override
	r.c.SwitchOff(spareBroker)
	return r.insist(func() bool {
		r.c.DeclareLost(spareBroker, true) // effects can precede the answer
		accepted := r.command(orchestrate.Command{Verb: orchestrate.Advance, Accept: nodeName(spareBroker), Reason: "its host is gone"}) == nil
		r.c.DeclareLost(spareBroker, accepted)
		return accepted
	})
}

// returnBroker starts the excluded broker, and lists it in migrations.yaml if it is new.
func (r *searchRun) returnBroker() bool {
	if _, known := r.cfg.Node(spareBroker); r.scenario.unlisted && !known {
		r.cfg.Nodes = r.c.Migration().Nodes
		r.propose("nodes")
	}
	return r.c.SwitchOn(spareBroker)
}

func (r *searchRun) removeBroker() bool {
	r.c.Evacuate(spareBroker)
	return r.insistOnNode("remove")
}

// insistOnNode pauses if a node command is rejected, as the rejection advises.
func (r *searchRun) insistOnNode(kind string) bool {
	change := func() bool { return r.changeNode(kind, spareBroker) }
	if change() {
		return true
	}
	if !r.status().Story.Back && fold(r.t, r.store).Member() == nil {
		r.pause()
	}
	return r.insist(change)
}

func (r *searchRun) changeNode(kind string, id int32) bool {
	c := orchestrate.Command{Verb: orchestrate.Node, Kind: kind, Node: &id}
	if c.Digest = r.review(c); c.Digest == "" {
		return false
	}
	r.c.Order(func(o *simcluster.Orders) { o.NodePlanAt = time.Now() })
	return r.command(c) == nil
}

// review returns the digest of the plan that a command shows, or "" if it shows none.
func (r *searchRun) review(c orchestrate.Command) string {
	var shown *orchestrate.Refusal
	if !errors.As(r.command(c), &shown) || shown.Plan == nil {
		return ""
	}
	return shown.Plan.Digest
}

// approveAwaited gives the next approval of a pending revert, or else of the offered plan.
func (r *searchRun) approveAwaited(st status.Status) bool {
	if st.Approvals.Pending() && st.Approvals.Revert {
		return r.revert(st.Approvals.To)
	}
	return st.Plan != nil && !st.Plan.Running && r.approve(st.Plan.Name, st.Plan.Digest, time.Time{})
}

// sendForeignDigest approves other plans with the digest of the paused one. The audit is not
// notified, because nothing may change.
func (r *searchRun) sendForeignDigest() bool {
	shown := r.status().Plan
	if r.orders().PausedAt.IsZero() || shown == nil {
		return false
	}
	_ = r.command(orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Initial, Digest: shown.Digest, Confirm: r.cfg.Name})
	_ = r.command(orchestrate.Command{Verb: orchestrate.Node, Kind: "remove", Node: new(int32(1)), Digest: shown.Digest})
	return true
}

// dropPlan abandons or skips a plan. A pause of that plan may end with it.
func (r *searchRun) dropPlan(c orchestrate.Command) bool {
	return r.permit(c, func(*simcluster.Orders) {})
}

func (r *searchRun) registerRehearsal() bool {
	shape := plan.Shape{KafkaVersion: r.cfg.Kafka.Version, Batch: r.cfg.Roll.Batch, Turns: plan.Join(fold(r.t, r.store).Turns, r.scenario.running.Turns())}
	return r.command(orchestrate.Command{Verb: orchestrate.Rehearsal, Rehearsal: &gates.Rehearsal{Pack: "pack", Name: "staging", Ended: time.Now(), Shape: shape}}) == nil
}

// propose reloads an edit that needs a new machine. A service that is down reads it at its next start.
func (r *searchRun) propose(changes string) bool {
	if p := r.active; p != nil {
		p.proposed = changes
		p.m.Reconfigure(r.cfg.Windows, changes)
		p.m.Propose(orchestrate.Proposal{Next: new(r.cfg), Changes: changes})
		r.c.Order(func(o *simcluster.Orders) { o.Unapplied, o.ReloadedAt = true, time.Now() })
	}
	return true
}

// editCommandAcrossCrash kills the service, and changes the start command of the step's node.
func (r *searchRun) editCommandAcrossCrash() bool {
	if !r.kill() {
		return false
	}
	r.cfg.Nodes = slices.Clone(r.cfg.Nodes)
	n := &r.cfg.Nodes[slices.IndexFunc(r.cfg.Nodes, func(n config.Node) bool { return n.ID == r.subject() })]
	n.Commands.Start = append(slices.Clip(n.Commands.Start), "--edited")
	return true
}
