package status

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

const (
	// raiseAfter exceeds a controller election and a broker's fencing, from which the cluster
	// recovers automatically. It leaves Prometheus time to alert within a minute.
	raiseAfter = 15 * time.Second
	// noticeAfter outlasts one failed poll and a clean election.
	noticeAfter = 4 * time.Second
	// clearAfter keeps a condition that flaps from being resolved and raised again.
	clearAfter = 5 * time.Second
)

// Monitor turns a series of snapshots into conditions. It is a fold that starts empty;
// Observe never changes its receiver, so a published Monitor is safe to read.
type Monitor struct {
	tracks []track // one for each kind
	// minISR is the last known min.insync.replicas by topic. Brokers stop reporting it
	// in the very outage in which it is needed.
	minISR map[string]int
	// differences have lasted for divergedAfter.
	differences []string
	resync      gates.Resync
	discarded   []string
	// plannedUntil is the time of the last snapshot in which the canary was down as planned.
	plannedUntil time.Time
	// failed are the nodes that have raised node-down, and have not responded since.
	failed []int32
	drill  drillExits
}

// Observe takes in the snapshot of in, with the gates' memory after that snapshot.
func (m Monitor) Observe(in Input, memory gates.Memory) Monitor {
	in.prepare()
	at := in.Snapshot.Begun
	next := Monitor{minISR: m.minISR, differences: memory.LastingDifferences(divergedAfter), plannedUntil: m.plannedUntil}
	next.resync, next.discarded = memory.Resync(in.Snapshot, in.State.Accepted), memory.Discarded()
	if canaryDownAsPlanned(&in) {
		next.plannedUntil = at
	}
	if minISR, ok := in.Snapshot.MinISR.Get(); ok {
		next.minISR = minISR
	}
	next.failed = slices.DeleteFunc(m.failedNodes(in.State), func(id int32) bool { return !silent(&in, id) || givenUp(&in, id) })
	next.drill = m.drill.observe(&in)
	in.Monitor = next
	in.Monitor.tracks = m.tracks // a kind sees the others as of the last snapshot
	for i := range kinds {
		next.tracks = append(next.tracks, m.track(i, &kinds[i]).observe(&in, in.Now)) // a poll can begin long before its reads
	}
	next.failed = next.failedNodes(in.State)
	return next
}

// failedNodes begins with the journal, because the service may have restarted during a retry.
func (m Monitor) failedNodes(s record.State) []int32 {
	if m.tracks == nil {
		inherited, _ := lists.Find(s.Raised, func(c record.Condition) bool { return c.ID == string(NodeDown) })
		return slices.Clone(inherited.Nodes)
	}
	if down, ok := m.Raised(NodeDown); ok && down.Clearing.IsZero() {
		return append(lists.Without(m.failed, down.Nodes), down.Nodes...)
	}
	return slices.Clone(m.failed)
}

func (m Monitor) track(i int, k *kind) track {
	if i >= len(m.tracks) {
		return track{kind: k}
	}
	return m.tracks[i]
}

// Raised is a condition as it was last observed.
type Raised struct {
	Problem
	Clearing time.Time // since when it has been absent
	Waived   bool      // no recovery was observed
}

// Raised returns a condition that has not been cleared.
func (m Monitor) Raised(id ConditionID) (Raised, bool) {
	t := m.first(func(t track) bool { return t.active != nil && t.id == id })
	return Raised{*cmp.Or(t.active, &Problem{}), t.clearing, t.waived}, t.active != nil
}

// first returns a matching track, or one of an empty kind.
func (m Monitor) first(matches func(track) bool) track {
	t, _ := lists.Find(m.tracks, matches)
	t.kind = cmp.Or(t.kind, &kind{})
	return t
}

// lasting reports whether a matching kind has affected one subject for longer than a failed poll takes.
func (m Monitor) lasting(now time.Time, matches func(*kind) bool) bool {
	return slices.ContainsFunc(m.tracks, func(t track) bool { return matches(t.kind) && (t.active != nil || t.age(now) >= noticeAfter) })
}

// WantsErrors reports whether the server logs may explain a problem.
func (m Monitor) WantsErrors(now time.Time) bool {
	return m.lasting(now, func(k *kind) bool { return k.traits.has(quotesLog) })
}

// Knows reports whether the last snapshot had the facts needed to evaluate a condition.
func (m Monitor) Knows(id ConditionID) bool {
	return !slices.ContainsFunc(m.tracks, func(t track) bool { return t.id == id && !t.known })
}

// Critical returns the most important critical condition.
func (m Monitor) Critical(except ...ConditionID) (Problem, bool) {
	t := m.first(func(t track) bool { return t.critical(except) && t.active != nil })
	return *cmp.Or(t.active, &Problem{}), t.active != nil
}

// Suspected returns the title of a critical condition that is raised or within its delay, or "".
func (m Monitor) Suspected(except ...ConditionID) string {
	return m.first(func(t track) bool { return t.critical(except) && (t.active != nil || t.present()) }).title
}
