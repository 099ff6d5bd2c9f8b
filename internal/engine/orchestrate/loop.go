package orchestrate

import (
	"context"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/restartorder"
)

// loop runs until ctx ends (at once), or until it is drained or broken and the
// open batch is safe. Every turn: take in one thing, judge, decide, perform.
func (m *Machine) loop(ctx context.Context) error {
	watching, stop := context.WithCancel(ctx)
	done := make(chan struct{})
	m.ask() // before the watching begins: the state belongs to this goroutine
	go func() { defer close(done); defer panics.Contain(ctx); m.watch(watching) }()
	defer func() {
		stop()
		<-done
		m.endBusy()
		m.stopClock()
		m.stopCanary()
		m.keepSeries()
		m.refusePending()
	}()
	drain, broken := m.drain, m.failure.broken
	m.publish()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-drain:
			m.draining, drain = true, nil
		case <-broken:
			m.draining, broken = true, nil
		case s := <-m.snapshots:
			m.take(s)
		case r := <-m.results:
			m.record(ctx, r)
		case c := <-m.commands:
			m.command(c)
		case answer := <-m.reboots.heard:
			m.hearReboots(answer)
		}
		m.askReboots(watching)
		m.turn(ctx)
		if m.draining && m.safe() {
			return nil
		}
	}
}

// Drain asks the machine to bring the open batch's nodes back and then end.
func (m *Machine) Drain() { close(m.drain) }

// safe: nothing is being performed and no node is down by our hand, or it
// could not be brought back and only a person can go on.
func (m *Machine) safe() bool {
	atRest := m.state.Blocked != nil || len(m.toBringBack()) == 0 || m.seen && !m.lock.Owned(m.state, m.judgement)
	return len(m.busy) == 0 && (m.broken != nil || atRest && m.decision.Verb != phases.Act)
}

// turn takes the consequences of one event.
func (m *Machine) turn(ctx context.Context) {
	m.decide(ctx)
	if m.answerPending() {
		m.decide(ctx)
	}
	m.runCanary(ctx)
	m.ask()
	m.publish()
	m.giveAnswers()
}

// decide judges, decides and performs until there is nothing left to do now.
func (m *Machine) decide(ctx context.Context) {
	for range maxTurns {
		m.judge()
		m.decision = phases.Fence(phases.Decide(m.state, m.situation(), m.deps.Now()), m.state, m.lock, m.judgement)
		if m.decision.Verb != phases.Open {
			m.deaf = deafness{}
		}
		if !m.perform(ctx, m.decision) {
			return
		}
	}
}

const maxTurns = 50 // bounds what one event can set off; more would be a loop of our own

// judge judges the present snapshot for the present state, once for each pair.
func (m *Machine) judge() {
	if !m.seen || m.judged == m.state.Seq && m.judgement.At.Equal(m.snap.Begun) {
		return
	}
	now := m.deps.Now()
	m.ahead, m.course = restartorder.Ahead{}, phases.CourseOf(m.live, m.state, m.snap)
	view := m.view(now)
	j, memory := gates.Judge(m.memory, view, m.sets())
	view.Memory = memory
	if m.ahead = restartorder.GoesAhead(m.state, m.inv, view, j); m.ahead.Step != "" {
		j, memory = gates.Judge(m.memory, m.view(now), m.sets())
	}
	j.At = m.snap.Begun
	m.judgement, m.memory, m.judged = j, memory, m.state.Seq
	m.located = phases.Locate(m.snap, m.inv)
	m.offer = m.makeOffer()
}

func (m *Machine) sets() []gates.Set {
	return append(phases.Sets(m.state, m.snap, m.inv, m.ahead, m.cfg.Gates.GoodPolls), m.course.Sets(m.state, m.cfg.Gates.GoodPolls)...)
}

// take folds a new snapshot into progress, judgement and the soak clock.
func (m *Machine) take(s facts.Snapshot) {
	now := m.deps.Now()
	m.leaveZooKeeper(&s)
	if !m.compared {
		found, sure := planner.Rerendered(m.state, m.live, s, m.deps.Blobs.Get, &m.memo)
		m.conflicts, m.compared = append(m.conflicts, found...), sure
	}
	m.weigh(s)
	m.keepSettings(&s)
	s.KeepPartitions()
	m.snap, m.seen, m.lock = s, true, m.lock.See(s)
	m.keep(s)
	m.progress.see(s, now)
	m.deaths = m.deaths.See(m.state, s)
	m.followQuorum(s)
	m.bind()
	m.noteReturned()
	m.judge()
	m.account(s, now)
	m.monitor = m.monitor.Observe(m.statusInput(), m.memory)
}
