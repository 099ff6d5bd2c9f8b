package orchestrate

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/phases/record"
)

const (
	// A condition that is raised more often than this is flapping. Its end is then recorded only
	// after a hold-down, which doubles from one minute, so that the journal's growth is bounded.
	undampedRaises = 3
	maxDoublings   = 6
	forgetAfter    = 2 * time.Hour
	// inheritedFor lets a new service find a condition that its predecessor left open.
	inheritedFor = time.Minute
)

// incidentLog journals each condition when it is raised and when it is cleared.
type incidentLog struct {
	rec      *recorder
	episodes map[status.ConditionID]*episode
}

// episode is the state of one kind of condition, including details that its last entry lacks.
type episode struct {
	record.Condition // zero while none is open
	active           bool
	raises, extent   int
	lastSeen         time.Time
}

func newIncidentLog(rec *recorder) incidentLog {
	l := incidentLog{rec, map[status.ConditionID]*episode{}}
	for _, id := range status.ConditionIDs() {
		l.episodes[id] = &episode{}
	}
	for _, c := range rec.state.Raised {
		c.Unobserved = true
		l.episodes[status.ConditionID(c.ID)] = &episode{Condition: c}
	}
	return l
}

func (l incidentLog) observe(monitor status.Monitor, now time.Time) {
	for _, id := range status.ConditionIDs() {
		e := l.episodes[id]
		c, raised := monitor.Raised(id)
		switch {
		case raised:
			l.raise(e, c.Problem, now)
			e.Until, e.Waived = c.Clearing, c.Waived
		case e.ID == "":
		case e.Unobserved && !monitor.Knows(id):
			e.Until = time.Time{}
		default:
			if e.Until = cmp.Or(e.Until, now); now.Sub(e.Until) >= e.holdDown() {
				l.clear(e)
			}
		}
		e.active = raised
	}
}

func (l incidentLog) raise(e *episode, p status.Problem, now time.Time) {
	if now.Sub(e.lastSeen) > forgetAfter {
		e.raises = 0
	}
	opens := e.ID == ""
	if !e.active && !e.Unobserved {
		if e.raises++; !opens {
			e.Recurrences++
		}
	}
	if opens || cmp.Or(cmp.Compare(p.Extent, e.extent), cmp.Compare(len(p.Nodes), len(e.Nodes))) >= 0 { // the last entry describes it at its worst
		e.extent = p.Extent
		e.Headline, e.Nodes = sanitize.Line(p.Headline), slices.Clone(p.Nodes)
	}
	if e.lastSeen, e.Unobserved = now, false; opens {
		e.ID, e.Critical, e.Since = string(p.ID), p.Severity == status.SeverityCritical, p.Since
		e.Cause = sanitize.Cause(p.Cause) // a later poll sees only what remains of it
		l.rec.append(record.KindRaised, service, record.Body{Condition: new(e.Condition)})
	}
}

func (l incidentLog) clear(e *episode) {
	l.rec.append(record.KindCleared, service, record.Body{Condition: new(e.Condition)})
	e.Condition = record.Condition{}
}

// heldDown returns the conditions that have ended, but whose end is not recorded yet.
func (l incidentLog) heldDown() (ended []record.Condition) {
	for _, id := range status.ConditionIDs() {
		if e := l.episodes[id]; e != nil && e.ID != "" && !e.active && !e.Unobserved {
			ended = append(ended, e.Condition)
		}
	}
	return ended
}

// flush records those ends before the service stops.
func (l incidentLog) flush() {
	for _, c := range l.heldDown() {
		l.clear(l.episodes[status.ConditionID(c.ID)])
	}
}

func (e *episode) holdDown() time.Duration {
	switch {
	case e.Unobserved:
		return inheritedFor
	case e.raises <= undampedRaises:
		return 0
	default:
		return time.Minute << min(e.raises-undampedRaises-1, maxDoublings)
	}
}
