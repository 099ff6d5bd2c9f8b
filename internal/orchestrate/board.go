package orchestrate

import (
	"sync"

	"migrator/internal/facts"
	"migrator/internal/plan"
	"migrator/internal/status"
)

// board is what others may read at any time. Each subscriber has a mailbox of one
// place that only says that something newer hangs there, so that nobody who reads
// holds up the loop.
type board struct {
	mu     sync.Mutex
	newest *edition
	doing  string       // what a long action says of itself
	asked  *plan.Action // what a person is to do within an action of ours
	subs   map[chan struct{}]struct{}
}

// edition is one published status and the snapshot it was made from. Its first reader
// builds it, for all others too: the loop turns several times a second, mostly unwatched.
type edition struct {
	input  status.Input // nothing in it changes once it is published
	number uint64
	once   sync.Once
	status status.Status
}

func (e *edition) read() status.Status {
	e.once.Do(func() {
		e.status = status.Build(e.input)
		e.status.Edition = e.number
	})
	return e.status
}

func (b *board) now() *edition {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.newest
}

// Status is the newest published one.
func (m *Machine) Status() status.Status { return m.board.now().read() }

// Facts is the snapshot the status was made from.
func (m *Machine) Facts() facts.Snapshot { return m.board.now().input.Snapshot }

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

// Doing is what a long action tells of its progress; the next published status shows it.
func (m *Machine) Doing(text string) {
	m.board.mu.Lock()
	defer m.board.mu.Unlock()
	m.board.doing = text
}

// AskPerson is what a long action wants a person to do, nil when that is over;
// the next published status shows it.
func (m *Machine) AskPerson(a *plan.Action) {
	m.board.mu.Lock()
	defer m.board.mu.Unlock()
	m.board.asked = a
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

func (m *Machine) publish() {
	m.draw()
	in := status.Input{Name: m.cfg.Name, Config: m.live, State: m.state, Snapshot: m.snap, Seen: m.seen, Judgement: m.judgement,
		Pulse: m.pulse, Located: m.located, Course: m.course, OfferWhy: m.offer.fault, Decision: m.decision, Clock: m.clock, Busy: m.busyNames(), Planned: m.toWrite(), StayOff: m.stayOff(), Now: m.deps.Now()}
	if m.offer.built != nil {
		in.Offer = &m.offer.built.Plan
	}
	if m.broken != nil {
		in.Broken = m.broken.Error()
	}
	m.board.mu.Lock()
	defer m.board.mu.Unlock()
	if len(m.busy) == 0 {
		m.board.doing, m.board.asked = "", nil
	}
	in.Doing, in.Asked = m.board.doing, m.board.asked
	number := uint64(1)
	if m.board.newest != nil {
		number += m.board.newest.number
	}
	m.board.newest = &edition{input: in, number: number}
	for box := range m.board.subs {
		select {
		case box <- struct{}{}:
		default: // it says so already
		}
	}
}
