package phases

import (
	"cmp"
	"maps"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// Clock is the soak as the service runs it: the journalled part and the last
// passing snapshot that the next span would begin at.
type Clock struct {
	record.Soak
	LastPass time.Time // zero: the next passing snapshot begins a span, nothing is counted
	Written  time.Time // when it was last journalled
	Begun    time.Time // when this service first saw the soak, or it last began anew
	Held     time.Time // since when it stands; zero: it runs
	resetBy  string    // gates behind the journalled RestartedBecause: the evidence changes with every look
}

// Entry is the body of a journal entry of one of the clock's two kinds.
func (c Clock) Entry(kind record.Kind) record.Body {
	if kind == record.KindSoakClock {
		return record.Body{SoakClock: &record.SoakClock{Elapsed: c.Elapsed, PausedBecause: c.PausedBecause, PausedBy: c.PausedBy}}
	}
	soak := c.Soak
	return record.Body{Soak: &soak}
}

// Stands says whether the clock has been stopped for long enough to be told of, or
// just began anew; known is false while no soak is under way, a drill included.
func (c Clock) Stands(s record.State, now time.Time) (stands, known bool) {
	paused := !c.Held.IsZero() && now.Sub(c.Held) >= journalEvery(c.Required)
	anew := c.RestartedBecause != "" && c.Elapsed == 0 && c.LastPass.IsZero()
	return paused || anew, s.Soaking()
}

// Account advances the soak clock by one judged snapshot. It counts only the
// span between two passing snapshots that this service both saw (a blind time
// begins a new span) and that lie at most maxGap apart. write is the kind of
// entry that journals the result now, empty for none: a soak lasts for days, so
// only what a restart of the service needs to know is written, and a pause that lasts.
func Account(c Clock, s record.State, j gates.Judgement, snap facts.Snapshot, maxGap, timeout time.Duration,
	now time.Time) (out Clock, write record.Kind) {
	if !s.Soaking() {
		c.LastPass = time.Time{}
		return c, ""
	}
	if c.Begun.IsZero() {
		c.Begun = now
	}
	var last record.Soak // as journalled
	if s.Soak != nil {
		last = *s.Soak
	}
	begins := !c.HasLeader
	if begins {
		c.compareWith(snap)
	}
	limits := s.Run.Plan.Limits
	limits.StepTimeout = max(limits.StepTimeout, timeout) // the default follows the cluster's size
	v := c.judgeSoak(j, snap, limits, now)
	if c.Interruption = ""; v.election && limits.TolerantSoak {
		c.noteElection(now)
	}
	c.PausedBy = cmp.Or(v.first[interrupts], v.first[pauses])
	switch {
	case v.reset != "":
		c.ResetBy, c.PausedBy = v.first[resets], gates.Reason{}
		write = c.restart(last, v.reset, v.resetBy, snap, now)
	case v.interruption != "":
		c.stand(last, v.hold, now)
		c.compareWith(snap)
		c.Interruption, write = v.interruption, record.KindSoak
	case v.hold != "":
		write = c.stand(last, v.hold, now)
	default:
		write = c.count(last, snap, maxGap, now)
	}
	if begins && c.HasLeader || write != "" && s.Soak == nil {
		write = record.KindSoak
	}
	if write != "" {
		c.Written = now
	}
	return c, write
}

// compareWith takes the present leader and brokers for those of the soak.
func (c *Clock) compareWith(snap facts.Snapshot) {
	if leader, ok := leaderOf(snap); ok {
		c.HasLeader, c.Leader, c.LeaderEpoch = true, leader.id, leader.epoch
		c.Incarnations = incarnations(snap)
	}
}

// restart voids the time so far. Gates that fail again and again before anything
// was counted are written once: the journal says already that nothing counts.
func (c *Clock) restart(last record.Soak, reset, by string, snap facts.Snapshot, now time.Time) record.Kind {
	c.Elapsed, c.RestartedBecause, c.PausedBecause = 0, reset, ""
	c.LastPass, c.Held, c.Begun = time.Time{}, time.Time{}, now
	c.compareWith(snap)
	compares := c.Leader != last.Leader || c.LeaderEpoch != last.LeaderEpoch || !maps.Equal(c.Incarnations, last.Incarnations)
	news := by != c.resetBy && (c.resetBy == "" || now.Sub(c.Written) >= journalEvery(c.Required))
	if last.Elapsed == 0 && !compares && !news {
		return ""
	}
	c.resetBy = by
	return record.KindSoak
}

// stand stops the clock. A gate that is unknown for a moment, every few seconds,
// would fill the journal.
func (c *Clock) stand(last record.Soak, hold string, now time.Time) record.Kind {
	if c.Held.IsZero() {
		c.Held = now
	}
	c.PausedBecause, c.LastPass = hold, time.Time{}
	if last.PausedBecause == "" && now.Sub(c.Held) >= journalEvery(c.Required) {
		return record.KindSoakClock
	}
	return ""
}

// count adds the span since the last passing snapshot.
func (c *Clock) count(last record.Soak, snap facts.Snapshot, maxGap time.Duration, now time.Time) record.Kind {
	if span := snap.Begun.Sub(c.LastPass); !c.LastPass.IsZero() && span > 0 && span <= maxGap {
		c.Elapsed += span
	}
	c.PausedBecause, c.LastPass, c.Held = "", snap.Begun, time.Time{}
	switch {
	case c.Elapsed >= c.Required && last.Elapsed < c.Required:
		return record.KindSoak
	case last.PausedBecause != "", c.Elapsed > last.Elapsed && c.Elapsed < c.Required && now.Sub(c.Written) >= c.mayLose(now):
		return record.KindSoakClock
	default:
		return ""
	}
}

// mayLose bounds what a killed service loses of a soak: a tenth of what it
// watched, so that one killed again and again still comes to an end, and never
// more than an hour. A stopped one loses nothing.
func (c *Clock) mayLose(now time.Time) time.Duration {
	return max(journalEvery(c.Required), min(now.Sub(c.Begun)/10, time.Hour))
}

// journalEvery is the shortest time between two entries about one thing.
func journalEvery(required time.Duration) time.Duration {
	return min(max(required/20, time.Second), time.Minute)
}

type leaderID struct {
	id    int32
	epoch int32
}

func leaderOf(snap facts.Snapshot) (leaderID, bool) {
	l, ok := snap.Log.Get()
	if !ok {
		return leaderID{}, false
	}
	return leaderID{l.Leader, l.Epoch}, true
}

func incarnations(snap facts.Snapshot) map[int32]string {
	l, ok := snap.Log.Get()
	if !ok {
		return nil
	}
	out := map[int32]string{}
	for id, b := range l.Image.Brokers {
		out[id] = b.Incarnation
	}
	return out
}

// AfterDrill tells the clock of the leader that a drill made: an expected
// election is no reason to restart the soak.
func AfterDrill(c Clock, snap facts.Snapshot) Clock {
	if l, ok := leaderOf(snap); ok {
		c.HasLeader, c.Leader, c.LeaderEpoch = true, l.id, l.epoch
	}
	c.LastPass = time.Time{}
	c.Incarnations = maps.Clone(c.Incarnations)
	return c
}
