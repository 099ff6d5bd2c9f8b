package traffic

import (
	"cmp"
	"time"
)

const (
	// steadyGap is the longest pause of a steady application. Kafka Connect commits once a minute.
	steadyGap = 75 * time.Second
	// minStall outlasts a consumer's session timeout.
	minStall = time.Minute
	// A rebalance can wait for max.poll.interval.ms, so its time counts only in part.
	rebalanceDiscount = 6
	// The longest pause is forgotten at 15 seconds an hour.
	forgetting = 240

	minMoves = 3
	// minTopicRecords keeps a few sporadic records from looking steady.
	minTopicRecords = 20
	// minLag allows for a transaction marker, and for clients that commit the last offset instead of the next.
	minLag = 3
	// A backlog of this size needs commits even if the topic is idle.
	backlog = 1000

	// longRun is the time after which an application is no longer new, and an idle one no longer active.
	longRun      = time.Hour
	maxProbation = 6 * time.Hour
)

// stream follows one offset: a group's commits on one partition, or the records of a whole topic.
// A topic is not followed by partition, because a producer can stay with one partition for minutes.
type stream struct {
	read            bool
	offset, earlier int64 // earlier is the offset before the last move
	endAtMove       int64

	// The current run of activity.
	moves          int
	records        int64
	began, movedAt time.Time
	longestPause   time.Duration
	// A run must outlast its probation, which is long for a stream that has been on and off.
	lastRun, probation time.Duration

	okAt        time.Time // the last sample at which it had moved, or had no work
	confirmed   time.Time // it has worked since then
	stall, idle time.Duration
	steady      bool
	stopped     bool // it is the cause of an incident
}

// reading is one sample of a stream, with the rules that apply to it.
type reading struct {
	offset, end             int64
	at, previous            time.Time
	span, every             time.Duration // the time that it stands for, and the usual interval
	ofTopic, critical       bool
	hasMembers, rebalancing bool
	disturbed               bool      // a restart is recent
	learnUntil              time.Time // a run that begins later may be a batch job
}

type outcome int

const (
	unremarkable outcome = iota
	stalled
	rewound
)

func (s *stream) see(r reading) outcome {
	switch {
	case !s.read:
		s.read, s.offset, s.earlier, s.endAtMove, s.movedAt = true, r.offset, r.offset, r.end, r.at
		s.okAt = cmp.Or(s.okAt, r.at)
	case r.offset != s.offset:
		jumped := s.steady && r.offset < min(s.earlier, s.offset) // a rebalance repeats less than that
		if s.move(r); jumped {
			return rewound
		}
	case s.hasWork(r):
		return s.wait(r)
	default:
		s.rest(r)
	}
	return unremarkable
}

func (s *stream) hasWork(r reading) bool {
	lag := r.end - r.offset
	return r.ofTopic || lag >= backlog || lag >= minLag && (s.stopped || r.end-s.endAtMove >= minLag)
}

func (s *stream) move(r reading) {
	if s.stopped && !r.disturbed && !r.critical { // it pauses for reasons of its own
		s.endRun()
	}
	switch pause := r.at.Sub(s.movedAt); {
	case s.moves == 0:
		if s.began, s.probation = r.at, 0; pause > steadyGap+r.every {
			s.probation = min(max(pause, min(2*s.lastRun, 10*pause)), maxProbation)
		}
	case !s.steady || !r.disturbed: // a pause at a restart is not its rhythm
		s.longestPause = max(s.longestPause-r.span/forgetting, min(s.stall, steadyGap))
	}
	s.moves++
	s.records += r.offset - s.offset
	s.earlier, s.offset, s.endAtMove = s.offset, r.offset, r.end
	s.movedAt, s.okAt, s.confirmed = r.at, r.at, r.previous
	s.stall, s.idle, s.stopped = 0, 0, false
	s.steady = s.steady || s.hasProvenSteady(r)
}

func (s *stream) hasProvenSteady(r reading) bool {
	run := r.at.Sub(s.began)
	sporadic := r.ofTopic && s.records < minTopicRecords
	mayBeBatch := run < s.probation || run < longRun && s.began.After(r.learnUntil)
	return s.moves >= minMoves && (r.critical || !sporadic && !mayBeBatch)
}

func (s *stream) wait(r reading) outcome {
	if r.rebalancing {
		r.span /= rebalanceDiscount
	}
	s.stall += r.span
	factor := time.Duration(2)
	if r.ofTopic { // nothing shows that its producers have work
		factor = 4
	}
	switch {
	case !s.steady && s.stall > steadyGap:
		s.endRun()
	case s.steady && s.stall >= max(minStall, factor*(s.longestPause+r.every)):
		return stalled
	}
	return unremarkable
}

func (s *stream) rest(r reading) {
	s.okAt, s.confirmed, s.stall, s.stopped = r.at, r.previous, 0, false
	s.idle += r.span
	if finished := s.idle > longRun || !r.hasMembers && s.idle > steadyGap; finished && !r.critical {
		s.endRun()
	}
}

func (s *stream) endRun() {
	if s.moves > 0 {
		s.lastRun = min(s.movedAt.Sub(s.began), maxProbation)
	}
	s.steady, s.stopped, s.moves, s.records, s.longestPause = false, false, 0, 0, 0
}
