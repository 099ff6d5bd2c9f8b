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
	// minTopicEvents keeps a few sporadic records, or bursts of them, from looking steady.
	minTopicEvents = 20
	// A consumer that is this many times slower than before is in a crash loop.
	crawlFactor = 20
	// minLag allows for a transaction marker, and for clients that commit the last offset instead of the next.
	minLag = 3
	// A backlog of this size needs commits even if the topic is idle.
	backlog = 1000

	// longRun is the time after which an application is no longer new, and an idle one no longer active.
	longRun      = time.Hour
	maxProbation = 6 * time.Hour
)

// stream follows one offset: a group's commits on one partition, or the records of a topic or partition.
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
	wasRegular         bool // the last run had only short pauses

	okAt        time.Time // the last sample at which it had moved, or had no work
	confirmed   time.Time // it has worked since then, or has had no work
	proven      time.Time // it has moved since then
	stall, idle time.Duration
	steady      bool
	stopped     bool // it is the cause of an incident
	dismissed   bool // it caused an incident that was overridden, and has not moved since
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
		s.okAt, s.began = cmp.Or(s.okAt, r.at), r.at
	case s.crawls(r):
		s.offset = r.offset
		return s.wait(r)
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

func (s *stream) crawls(r reading) bool {
	usual := min(s.records/int64(max(s.moves, 1)), r.end-s.endAtMove)
	progress := r.offset - s.offset
	return s.steady && !r.ofTopic && r.end-r.offset >= backlog && progress > 0 && progress*crawlFactor < usual
}

func (s *stream) hasWork(r reading) bool {
	lag := r.end - r.offset
	return r.ofTopic || lag >= backlog || lag >= minLag && (s.stopped || r.end-s.endAtMove >= minLag)
}

func (s *stream) move(r reading) {
	irregular := s.longestPause > 0 && s.stall > steadyGap && (r.ofTopic && !s.stopped || !r.disturbed)
	if irregular && !r.critical {
		s.endRun()
	}
	switch pause := r.at.Sub(s.movedAt); {
	case s.moves == 0:
		redeployed := s.lastRun >= longRun && pause <= Aftermath && s.wasRegular
		if s.began, s.probation = r.at, 0; pause > steadyGap+r.every && !redeployed {
			s.probation = min(max(pause, min(2*s.lastRun, 10*pause)), maxProbation)
		}
	case s.pausedByItself(r):
		s.longestPause = max(s.longestPause-r.span/forgetting, min(s.stall, steadyGap))
	}
	s.moves++
	s.records += r.offset - s.offset
	s.earlier, s.offset, s.endAtMove = s.offset, r.offset, r.end
	s.movedAt, s.okAt, s.confirmed, s.proven = r.at, r.at, r.previous, r.previous
	// An override accepts one stop, and not the next one.
	s.steady = s.steady || s.dismissed || s.hasProvenSteady(r)
	s.stall, s.idle, s.stopped, s.dismissed = 0, 0, false, false
}

// pausedByItself is false for an outage, and for the rebalance at a restart.
func (s *stream) pausedByItself(r reading) bool {
	if s.stopped || s.dismissed {
		return !r.disturbed && s.stall < Aftermath
	}
	return r.ofTopic || !s.steady || !r.disturbed
}

func (s *stream) hasProvenSteady(r reading) bool {
	run := r.at.Sub(s.began)
	sporadic := r.ofTopic && (s.records < minTopicEvents || s.longestPause > 0 && s.moves < minTopicEvents)
	mayBeBatch := run < s.probation || run < longRun && s.began.After(r.learnUntil)
	return s.moves >= minMoves && (r.critical || !sporadic && !mayBeBatch)
}

func (s *stream) wait(r reading) outcome {
	if r.rebalancing {
		r.span /= rebalanceDiscount
	}
	s.stall += r.span
	switch {
	case !s.steady && !s.dismissed && s.stall > steadyGap:
		s.endRun()
	case s.steady && s.stall >= s.stallLimit(r):
		return stalled
	}
	return unremarkable
}

// stallLimit is longer if the stream has pauses of its own, and nothing else suggests a fault.
func (s *stream) stallLimit(r reading) time.Duration {
	intervals := time.Duration(2)
	switch {
	case s.longestPause > 0 && !r.critical && (r.ofTopic || !r.disturbed):
		intervals = 8
	case r.ofTopic: // nothing shows that its producers have work
		intervals = 4
	}
	return max(minStall, intervals*(s.longestPause+r.every))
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
		s.lastRun, s.wasRegular = min(s.movedAt.Sub(s.began), maxProbation), s.longestPause <= minStall/2
	}
	s.steady, s.stopped, s.moves, s.records, s.longestPause = false, false, 0, 0, 0
}
