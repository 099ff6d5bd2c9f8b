package orchestrate_test

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/calendar"
	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

type eventClass int

const (
	operatorCommand eventClass = iota // waits for the service's answer
	processEvent                      // happens to the service's process
	nodeEvent                         // happens to a node or its file
	otherEvent
	requestFault // waits for one request of the step
)

// event is one thing that an operator or the environment does.
type event struct {
	name  string
	class eventClass
	verb  orchestrate.Verb // the command that it sends, if any
	// apply reports false if nothing changed, as after a rejected command.
	apply func(*searchRun) bool
	// scheduled events apply only while finalize is scheduled.
	scheduled bool
	// transient faults must not need an operator.
	transient bool
}

// lastingTrouble is the duration of the fault that precedes a scheduled plan.
const lastingTrouble = time.Minute

var searchEvents = slices.Concat(generalEvents, decisionEvents, bookkeepingEvents)

var generalEvents = []event{
	{name: "pause", verb: orchestrate.Pause, apply: (*searchRun).pause},
	{name: "resume", verb: orchestrate.Resume, apply: (*searchRun).resume},
	{name: "fleet-commands", apply: (*searchRun).sendFleetCommands},
	{name: "drill", verb: orchestrate.Drill, apply: func(r *searchRun) bool {
		return r.command(orchestrate.Command{Verb: orchestrate.Drill, Kind: "clean"}) == nil
	}},
	{name: "withdraw", verb: orchestrate.Withdraw, apply: (*searchRun).withdraw},
	{name: "retry", verb: orchestrate.Retry, apply: func(r *searchRun) bool { return r.command(orchestrate.Command{Verb: orchestrate.Retry}) == nil }},
	{name: "revert", verb: orchestrate.Revert, apply: func(r *searchRun) bool { return r.revert(cluster.Initial) }},
	{name: "reload", apply: (*searchRun).addFreezeDate},
	{name: "reload-unapplied", scheduled: true, apply: func(r *searchRun) bool { r.reload(r.cfg.Windows, "nodes"); return true }},

	{name: "sigterm", class: processEvent, apply: (*searchRun).terminate},
	{name: "kill", class: processEvent, apply: (*searchRun).kill},
	{name: "freeze", class: processEvent, apply: func(r *searchRun) bool {
		was := r.responsive()
		r.suspendUntil(time.Now().Add(freezeTime))
		return was
	}},
	{name: "takeover", class: processEvent, apply: (*searchRun).takeOver},
	{name: "window-end", class: processEvent, apply: (*searchRun).missWindow},

	{name: "start-by-hand", class: nodeEvent, apply: func(r *searchRun) bool { return r.c.StartByHand() }},
	{name: "stop-by-hand", class: nodeEvent, apply: func(r *searchRun) bool { return r.c.StopByHand(r.subject()) }},
	{name: "broker-fails", class: nodeEvent, apply: func(r *searchRun) bool { return r.crash(cluster.Broker) }},
	{name: "controller-fails", class: nodeEvent, apply: func(r *searchRun) bool { return r.crash(cluster.Controller) }},
	{name: "file-edited", class: nodeEvent, apply: func(r *searchRun) bool { r.c.Edit(r.subject()); return true }},
	{name: "flag-removed", class: nodeEvent, apply: func(r *searchRun) bool { return r.c.RemoveFlag(false) }},
	{name: "flag-removed-restart", class: nodeEvent, apply: func(r *searchRun) bool { return r.c.RemoveFlag(true) }},

	{name: "disk-emptied", class: nodeEvent, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble / 2)
		return r.step.Kind == plan.Roll && r.c.UnmountLastReplica(r.subject())
	}},

	{name: "stop-lost", class: otherEvent, apply: func(r *searchRun) bool { return r.loseCommand(simcluster.Lost) }},
	{name: "stop-unconfirmed", class: otherEvent, apply: func(r *searchRun) bool { return r.loseCommand(simcluster.Unconfirmed) }},
	{name: "requests-time-out", class: otherEvent, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble / 2)
		r.c.TimeOutRequests(lastingTrouble / 2)
		return len(r.step.Batch) == 0
	}},
	{name: "host-unreachable", class: nodeEvent, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble / 2)
		r.hostLost = true
		r.c.Hide(simcluster.Unreachable, r.subject(), false, lastingTrouble/2)
		return len(r.step.Batch) > 0
	}},
	{name: "slow-dual-write", class: otherEvent, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble / 2)
		r.c.CreateTopicsSlowly()
		return r.c.End().Holder == cluster.Controller
	}},
	{name: "states-lost", class: otherEvent, apply: func(r *searchRun) bool {
		leader := r.c.LoseStates("orders")
		if leader != 0 {
			r.c.Crash(leader, false)
		}
		return leader != 0
	}},
	{name: "scram-deleted", class: otherEvent, apply: func(r *searchRun) bool {
		r.c.RejectScramChanges(time.Minute)
		return r.c.DeleteScramUser()
	}},
	{name: "hold-deleted", class: otherEvent, apply: func(r *searchRun) bool { return r.c.EndHold() }},
	{name: "quota-removed", class: otherEvent, apply: func(r *searchRun) bool { return r.c.RemoveLastQuota() }},
	{name: "updates-dropped", class: otherEvent, apply: func(r *searchRun) bool { return r.c.DropBrokerUpdates() }},
	{name: "topic-id-lost", class: otherEvent, apply: func(r *searchRun) bool {
		r.delayRepair(2 * lastingTrouble)
		r.toPlanEnd = r.step.Rule == plan.ZooKeeperCtlLast
		return r.c.LoseTopicID("orders")
	}},
	{name: "majority-lost", class: otherEvent, scheduled: true, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble)
		r.crash(cluster.Controller)
		return r.crash(cluster.Controller)
	}},
	{name: "divergence", class: otherEvent, scheduled: true, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble)
		r.c.LoseWrites()
		made, _ := r.c.CreateTopic(simcluster.Topic{Name: "unmirrored", Partitions: 1, Replicas: 3, MinISR: 2}, nil)
		return made
	}},
	{name: "elections", class: otherEvent, scheduled: true, apply: func(r *searchRun) bool {
		r.delayRepair(lastingTrouble)
		r.c.RepeatElections(lastingTrouble)
		return true
	}},
}

func (r *searchRun) delayRepair(d time.Duration) {
	r.troubleUntil = phases.Latest(r.troubleUntil, time.Now().Add(d))
}

func (r *searchRun) orders() simcluster.Orders { return r.c.Order(func(*simcluster.Orders) {}) }

func (r *searchRun) pause() bool {
	if !r.orders().PausedAt.IsZero() || r.command(orchestrate.Command{Verb: orchestrate.Pause}) != nil {
		return false
	}
	r.c.Order(func(o *simcluster.Orders) { o.PausedAt = time.Now() })
	return true
}

// permit gives a command that allows more than before. The audit learns of it first, because
// effects can precede the answer.
func (r *searchRun) permit(c orchestrate.Command, change func(*simcluster.Orders)) bool {
	r.waitUntil(time.Hour, r.responsive)
	before := r.c.Order(func(o *simcluster.Orders) { o.PausedAt = time.Time{}; change(o) })
	if r.command(c) == nil {
		return true
	}
	r.c.Order(func(o *simcluster.Orders) {
		o.PausedAt, o.Revert, o.Finalize = before.PausedAt, before.Revert, before.Finalize
		if c.Verb == orchestrate.Advance {
			o.Approvers, o.Scheduled = before.Approvers, before.Scheduled
		}
	})
	return false
}

func (r *searchRun) resume() bool {
	return !r.orders().PausedAt.IsZero() && r.permit(orchestrate.Command{Verb: orchestrate.Resume}, func(*simcluster.Orders) {})
}

// approve approves the offered plan, for later unless at is zero.
func (r *searchRun) approve(name, digest string, at time.Time) bool {
	user := r.nextApprover(digest)
	return r.permit(orchestrate.Command{Verb: orchestrate.Advance, Actor: user, Digest: digest, Confirm: r.cfg.Name, At: at}, func(o *simcluster.Orders) {
		o.Revert, o.Finalize, o.Scheduled = false, name == string(cluster.Finalize), !at.IsZero()
		if o.Finalize {
			o.ApproveFinalize(user)
		}
	})
}

// nextApprover is the second user if the plan has its first approval.
func (r *searchRun) nextApprover(digest string) string {
	if r.status().Approvals.Half(digest) {
		return secondUser
	}
	return firstUser
}

func (r *searchRun) withdraw() bool {
	shown := r.status().Plan
	running := shown != nil && shown.Running // the command then cancels a waiting drill or a pending revert
	if r.command(orchestrate.Command{Verb: orchestrate.Withdraw}) != nil {
		return false
	}
	if !running {
		r.c.Order(func(o *simcluster.Orders) { o.Finalize, o.Approvers = false, nil })
	}
	return true
}

func (r *searchRun) revert(to cluster.Phase) bool {
	c := orchestrate.Command{Verb: orchestrate.Revert, To: to}
	if c.Digest = r.review(c); c.Digest == "" {
		return false
	}
	c.Confirm, c.Actor = r.cfg.Name, r.nextApprover(c.Digest)
	defer r.notePauseForRevert()
	if r.orders().Approvals > 1 && c.Actor == firstUser {
		return r.requestRevert(c)
	}
	if !r.permit(c, func(o *simcluster.Orders) { o.Revert = true }) {
		return false
	}
	r.c.AcceptEdits()
	return true
}

// interruptForRevert requests a revert without a digest, as the CLI does at a terminal.
func (r *searchRun) interruptForRevert() bool {
	_ = r.command(orchestrate.Command{Verb: orchestrate.Revert, To: cluster.Initial, Confirm: r.cfg.Name})
	return r.notePauseForRevert()
}

// notePauseForRevert tells the audit of the pause that a revert has left without starting.
func (r *searchRun) notePauseForRevert() bool {
	st := r.status()
	if st.RequestedRevert() == "" {
		return false
	}
	r.c.Order(func(o *simcluster.Orders) { o.PausedAt = cmp.Or(o.PausedAt, st.Pause.At) })
	return true
}

// requestRevert gives the first of two approvals, which holds a forward plan as a pause does.
func (r *searchRun) requestRevert(c orchestrate.Command) bool {
	if r.command(c) != nil {
		return false
	}
	r.c.Order(func(o *simcluster.Orders) {
		if o.PausedAt.IsZero() && !o.Revert {
			o.PausedAt = time.Now()
		}
	})
	return true
}

// reload changes migrations.yaml. A service that is down reads it at its next start.
func (r *searchRun) reload(w *config.Windows, unapplied string) {
	if r.active != nil {
		r.waitUntil(time.Hour, r.responsive)
		unapplied = cmp.Or(unapplied, r.active.proposed)
	}
	// The audit learns of it first, because the service acts on a reload at once.
	r.c.Order(func(o *simcluster.Orders) { o.Windows, o.Unapplied, o.ReloadedAt = w, unapplied != "", time.Now() })
	for _, p := range r.all { // as the manual says, because a replaced service may get the lock back
		p.m.Reconfigure(w, unapplied)
	}
	r.cfg.Windows = w
}

func (r *searchRun) addFreezeDate() bool {
	if len(r.cfg.Windows.Freezes) > 0 {
		return false
	}
	frozen := *r.cfg.Windows
	frozen.Freezes = []calendar.Dates{{First: minute(0), Last: minute(0)}}
	r.reload(&frozen, "")
	return true
}

func (r *searchRun) kill() bool {
	if r.active == nil || r.active.life.Killed() {
		return false
	}
	r.active.kill()
	return true
}

func (r *searchRun) terminate() bool {
	if !r.responsive() || !r.active.termAt.IsZero() {
		return false
	}
	r.active.termAt = time.Now()
	r.active.m.Drain()
	return true
}

// takeOver freezes the active service, if it still runs, and starts a standby on a copy of the
// data directory when the lock has expired. The old service wakes up later.
func (r *searchRun) takeOver() bool {
	r.suspendUntil(time.Now().Add(freezeTime))
	r.store, r.active, r.startAt = r.store.Copy(), nil, time.Now().Add(simcluster.LockSession+time.Second)
	return true
}

// missWindow delays the service until its change window has ended. A step opens only if it
// fits into the window, so it takes a delay for the window to end within one.
func (r *searchRun) missWindow() bool {
	end := r.windowEnd.Add(time.Second)
	if time.Now().After(end) {
		return false
	}
	if r.active != nil && r.active.life.Killed() {
		r.active = nil
	}
	r.suspendUntil(end)
	r.startAt = end
	return true
}

// subject is the node that the explored step works on, or else a broker.
func (r *searchRun) subject() int32 {
	if len(r.step.Batch) > 0 {
		return r.step.Batch[0]
	}
	return 1
}

func (r *searchRun) crash(role cluster.Role) bool {
	spared := r.step.Batch
	if len(spared) > 1 {
		spared = nil
	}
	id := r.c.Bystander(role, spared)
	if id != 0 {
		r.c.Crash(id, false)
	}
	return id != 0
}

func (r *searchRun) loseCommand(how simcluster.Fate) bool {
	r.c.LoseCommand(how)
	return !r.scenario.stopsNothing
}

// sendFleetCommands resumes the fleet and repeats the wave's approval. The audit is not notified,
// because neither command may end this cluster's own pause.
func (r *searchRun) sendFleetCommands() bool {
	shown := r.status().Plan
	if r.orders().PausedAt.IsZero() || shown == nil {
		return false
	}
	_ = r.command(orchestrate.Command{Verb: orchestrate.Resume, Fleet: true})
	_ = r.command(orchestrate.Command{Verb: orchestrate.Advance, Fleet: true, Digest: shown.Digest, Confirm: r.cfg.Name})
	return true
}
