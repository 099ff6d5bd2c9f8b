package orchestrate

import (
	"context"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// loop runs until ctx ends (at once), or until it is drained or broken and the
// open batch is safe. Every turn: take in one thing, judge, decide, perform.
// Whatever waits for the network runs beside it and reports through a channel.
func (m *Machine) loop(ctx context.Context) error {
	watching, stop := context.WithCancel(ctx)
	done := make(chan struct{})
	m.ask() // before the watching begins: the state belongs to this goroutine
	go func() { defer close(done); defer panics.Contain(ctx); m.poll.watch(watching) }()
	defer func() {
		stop()
		<-done
		m.repair.wait()
		m.scram.wait()
		m.tokens.wait()
		m.leaders.wait()
		m.run.endBusy()
		m.rec.stopClock()
		m.incidents.flush()
		m.traffic.record(true)
		m.canary.close()
		m.saveSeries()
		m.cmds.refusePending()
	}()
	drain, broken := m.drain, m.failure.broken
	m.publish()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-drain:
			m.run.draining, drain = true, nil
		case <-m.reconfigured:
		case <-broken:
			m.run.draining, broken = true, nil
		case s := <-m.poll.snapshots:
			m.take(s)
			m.startRepairs(watching)
		case r := <-m.run.results:
			m.run.record(ctx, r)
		case marks := <-m.run.marks.done:
			m.run.marks.arrive(marks)
		case err := <-m.canary.done:
			m.canary.finish(err)
		case answer := <-m.reboots.results:
			m.reboots.finishCheck(answer)
		case err := <-m.cmds.repaired:
			m.cmds.finishRepair(err)
		case r := <-m.commands:
			if closed(m.failure.broken) {
				m.cmds.answer(r, m.refuseBroken())
			} else {
				m.cmds.command(r)
			}
		}
		m.turn(ctx, watching)
		if m.run.draining && m.run.safe() {
			return m.run.leftUnfinished()
		}
		if m.replaceable() {
			return ErrReplace
		}
	}
}

// Drain asks the machine to bring the open batch's nodes back and then end.
func (m *Machine) Drain() { close(m.drain) }

// take passes a new snapshot through facts, journal, gates, soak clock and monitor.
func (m *Machine) take(s facts.Snapshot) {
	now := m.deps.Now()
	m.run.marks.keepLines(&s, m.eval.Snapshot)
	m.eval.see(s, now)
	m.rec.recordObservations(m.eval.Snapshot)
	m.eval.judge()
	m.run.expireOverrides()
	m.rec.account(m.eval.Snapshot, m.eval.Judgement, m.eval.pollGap(), m.eval.StepTimeout, now)
	m.run.monitor = m.run.monitor.Observe(m.statusInput(), m.eval.memory)
	m.run.watchApproval()
	m.incidents.observe(m.run.monitor, now)
}

// turn takes the consequences of one event. Actions get ctx, which outlives the loop.
func (m *Machine) turn(ctx, watching context.Context) {
	m.run.decide(ctx)
	for m.cmds.answerPending() {
		m.run.decide(ctx)
	}
	m.traffic.record(m.rec.state.Finished)
	m.run.report()
	m.run.marks.expire()
	m.canary.runCanary(ctx)
	m.reboots.startCheck(watching)
	m.cmds.startRepair(watching)
	m.ask()
	m.publish()
	m.cmds.giveAnswers()
}

// ask tells the observer what the phase and the open step need, and how often.
func (m *Machine) ask() {
	every, commandWaits := m.cfg.Gates.PollInterval, len(m.cmds.pending) > 0
	if m.eval.eagerNow(commandWaits) && (commandWaits || m.run.hold == nil) { // a hold may last for days
		every = min(eager, every)
	}
	gap := m.eval.spacing()
	if commandWaits || m.rec.state.Section() == plan.HandoverSection && m.rec.state.Blocked == nil { // both are brief and urgent
		gap = spacing{}
	}
	want := m.eval.want(commandWaits, m.cmds.goesBack())
	want.TopicsSoon = want.TopicsSoon || m.cmds.awaitsRepair()
	if m.rec.state.Blocked != nil || m.run.monitor.WantsErrors(m.eval.Snapshot.Begun) {
		want.Errors = m.eval.involvedNodes()
	}
	m.poll.set(want, every, gap, m.cfg.Gates.PollInterval)
}
