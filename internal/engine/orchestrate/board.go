package orchestrate

import (
	"context"
	"sync"

	"migrator/internal/base/panics"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
	"migrator/internal/quorum"
)

// board is what others may read at any time. Each subscriber has a mailbox of one
// place that only says that something newer hangs there, so that nobody who reads
// holds up the loop.
type board struct {
	mu     sync.Mutex
	newest *edition
	failed bool // newest says so, and stays
	subs   map[chan struct{}]struct{}
}

// edition is one published status and the snapshot it was made from. Its first reader
// builds it, for all others too: the loop turns several times a second, mostly unwatched.
type edition struct {
	input  status.Input // nothing in it changes once it is published
	number uint64
	once   sync.Once
	status status.Status
	built  bool // false after once: building it panicked
}

func (b *board) now() *edition {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.newest
}

// Status is the newest published one.
func (m *Machine) Status() status.Status {
	e := m.board.now()
	e.once.Do(func() {
		defer panics.Contain(panics.WithHandler(context.Background(), m.Abandon))
		e.status = status.Build(e.input)
		e.status.Edition, e.built = e.number, true
	})
	if !e.built {
		return m.board.now().status // the failure, published by Abandon
	}
	return e.status
}

// Facts is the snapshot the status was made from.
func (m *Machine) Facts() facts.Snapshot { return m.board.now().input.Snapshot }

// QuorumHealth is the controller quorum in that snapshot.
func (m *Machine) QuorumHealth() quorum.Health {
	in := m.board.now().input
	return in.Pulse.Health(in.Snapshot, in.Config.Inventory().Controllers)
}

// PlannedFile is the content of a file that a person is to write in the open step, or
// to put back where somebody else wrote over it.
func (m *Machine) PlannedFile(sha string) ([]byte, bool) {
	in := m.board.now().input
	if data, ok := in.Planned[sha]; ok || !in.Restores(sha) {
		return data, ok
	}
	data, err := m.deps.Blobs.Get(sha)
	return data, err == nil
}

// Subscribe answers a mailbox that says when there is a newer status than the one read
// last, and how to give it back. It begins with the present one.
func (m *Machine) Subscribe() (news <-chan struct{}, giveBack func()) {
	box := make(chan struct{}, 1)
	box <- struct{}{}
	m.board.mu.Lock()
	defer m.board.mu.Unlock()
	if m.board.subs == nil {
		m.board.subs = map[chan struct{}]struct{}{}
	}
	m.board.subs[box] = struct{}{}
	return box, func() {
		m.board.mu.Lock()
		defer m.board.mu.Unlock()
		delete(m.board.subs, box)
	}
}

// statusInput is the loop's state as a status is made from it.
func (m *Machine) statusInput() status.Input {
	in := status.Input{Situation: m.run.situation(), Name: m.cfg.Name, Config: m.rec.live, State: m.rec.state, Clock: m.rec.clock,
		Seen: m.eval.seen, Pulse: m.eval.pulse, OfferFault: m.eval.offer.fault, Decision: m.run.decision, Hold: m.run.hold, Now: m.deps.Now(),
		Monitor: m.run.monitor, Blobs: m.deps.Blobs, Inherited: m.run.inherited, CanaryRunning: m.canary.running, CanaryError: m.canary.startError}
	in.Config.Windows, in.RepairOffers = m.windows(), m.run.repairOffers
	in.TokenFailure, in.Listed = m.tokens.failed(), m.cfg
	_, in.Service.LongElection = m.run.longElection()
	in.Service.LockDenied, in.Service.Outage, in.Service.Repairing = m.eval.whyLockDenied(), m.run.suspectedOutage(), m.cmds.repair != nil
	if grants := m.deps.Grants(); grants != nil {
		in.Config.Approvers = grants.Approvers()
	}
	if m.deps.Mirror != nil {
		in.MirrorBehind = m.deps.Mirror()
	}
	if m.rec.broken != nil {
		in.Broken, in.BrokenAt = m.rec.broken.Error(), m.rec.brokenAt
	}
	return in
}

func (m *Machine) publish() {
	m.sampleSeries()
	in, progress := m.statusInput(), m.run.progress()
	in.LimitError = m.run.limitErr
	in.Doing, in.Asked, in.StayOff = progress.Text, progress.Manual, m.reboots.notEnabled()
	in.Ended, in.Unapplied, in.OfferHold = m.incidents.heldDown(), m.unapplied(), m.run.offerHold()
	m.board.mu.Lock()
	defer m.board.mu.Unlock()
	if !m.board.failed {
		m.board.replace(&edition{input: in, number: m.board.nextNumber()})
	}
}

// publishFailure replaces the status permanently.
func (b *board) publishFailure(name string, f status.Failure) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var state record.State
	if b.newest != nil {
		state = b.newest.input.State
	}
	if step, open := state.OpenStep(); open {
		f.Stopped = step.Batch
	}
	e := &edition{number: b.nextNumber(), status: status.Broken(name, state.Phase, state.Seq, f), built: true}
	e.status.Edition = e.number
	e.once.Do(func() {})
	b.failed = true
	b.replace(e)
}

func (b *board) nextNumber() uint64 {
	if b.newest == nil {
		return 1
	}
	return b.newest.number + 1
}

// replace needs the lock held.
func (b *board) replace(e *edition) {
	b.newest = e
	for box := range b.subs {
		select {
		case box <- struct{}{}:
		default: // it says so already
		}
	}
}
