// Package traffic learns from samples of offsets which consumer groups commit steadily and which
// topics receive records steadily. It names those that stop, or whose offsets jump back.
package traffic

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"migrator/internal/kafka/facts"
)

const (
	learningTime = minMoves * steadyGap
	// deletedAfter outlasts the move of a group to another coordinator.
	deletedAfter = 2 * time.Minute
)

// Watch is a fold of samples. It is not safe for concurrent use.
type Watch struct {
	critical     []Application
	apps         map[Application]*application
	incidents    map[incidentKey]Incident
	disturbances []Disturbance
	first, last  time.Time // of the samples
	summary      Summary
}

type application struct {
	feeds   map[string]*feed // by topic
	missing time.Duration
	denied  bool
	unread  bool
	// membersSince is zero while a group has no members.
	membersSince time.Time
}

// feed is an application's use of one topic.
type feed struct {
	topicID string
	streams []stream // one for each partition; a topic has one for all of them first
	evenFor int      // the consecutive samples in which all partitions of a topic have advanced
	ends    []int64  // of a topic's partitions
}

// New returns a watch that has learned nothing.
func New(criticalGroups, criticalTopics []string) *Watch {
	w := &Watch{apps: map[Application]*application{}, incidents: map[incidentKey]Incident{}}
	w.SetCritical(criticalGroups, criticalTopics)
	return w
}

// SetCritical replaces the names and prefixes of the critical applications.
func (w *Watch) SetCritical(groups, topics []string) {
	w.critical = nil
	for _, name := range groups {
		w.critical = append(w.critical, Application{Group, name})
	}
	for _, name := range topics {
		w.critical = append(w.critical, Application{Topic, name})
	}
	w.summarize()
}

// Summary returns the result as of the last sample.
func (w *Watch) Summary() Summary { return w.summary }

// Migration is what the watch needs to know of it.
type Migration struct {
	// PlanApproved is zero unless a plan is running.
	PlanApproved time.Time
	// UnderWay is set once a broker has left ZooKeeper mode.
	UnderWay bool
}

// See takes in a sample, unless it is unknown or has been seen.
func (w *Watch) See(fact facts.Fact[facts.Offsets], m Migration) {
	sample, known := fact.Get()
	at := fact.Begun()
	if !known || !at.After(w.last) {
		return
	}
	w.first = cmp.Or(w.first, at)
	r := reading{at: at, previous: w.last, every: sample.Every, span: min(at.Sub(cmp.Or(w.last, at)), 2*sample.Every),
		disturbed: at.Sub(w.DisturbedUntil()) <= Aftermath, learnUntil: at}
	if !m.PlanApproved.IsZero() { // a run is first seen up to one pause after it began
		r.learnUntil = slices.MaxFunc([]time.Time{m.PlanApproved, w.first.Add(steadyGap)}, time.Time.Compare)
	}
	for name, topic := range sample.Topics {
		w.seeTopic(Application{Topic, name}, topic, r)
	}
	for name, group := range sample.Groups {
		w.seeGroup(Application{Group, name}, group, sample.Topics, r, m)
	}
	w.forgetDeleted(sample, r)
	w.last = at
	w.summarize()
}

func (w *Watch) application(id Application) *application {
	if w.apps[id] == nil {
		w.apps[id] = &application{feeds: map[string]*feed{}}
	}
	return w.apps[id]
}

// feed starts again if the topic was recreated.
func (a *application) feed(topic, id string, streams int) *feed {
	f := a.feeds[topic]
	if f == nil || f.topicID != "" && id != "" && f.topicID != id {
		f = &feed{}
		a.feeds[topic] = f
	}
	f.topicID = cmp.Or(id, f.topicID)
	f.grow(streams)
	return f
}

func (f *feed) grow(streams int) {
	f.streams = append(f.streams, make([]stream, max(0, streams-len(f.streams)))...)
}

func (w *Watch) isCritical(id Application) bool {
	return slices.ContainsFunc(w.critical, func(c Application) bool { return c.matches(id) })
}

func (w *Watch) seeGroup(id Application, group facts.GroupOffsets, topics map[string]facts.TopicEnds, r reading, m Migration) {
	app := w.application(id)
	if app.denied, app.unread = group.Denied, group.Unread; group.Committed == nil {
		return
	}
	r.critical, r.hasMembers, r.rebalancing = w.isCritical(id), group.HasMembers, group.Rebalancing
	if app.membersSince = cmp.Or(app.membersSince, r.at); !group.HasMembers {
		app.membersSince = time.Time{}
	}
	maps.DeleteFunc(app.feeds, func(topic string, _ *feed) bool { return group.Committed[topic] == nil })
	var found [rewound + 1][]suspect
	for name, offsets := range group.Committed {
		topic := topics[name]
		f := app.feed(name, topic.ID, len(offsets))
		for p, offset := range offsets {
			s := &f.streams[p]
			switch r.offset, r.end = offset, topic.Ends[p]; {
			case offset == facts.NoOffset:
				if s.steady && !s.stopped {
					found[rewound] = append(found[rewound], suspect{s, name, p, topic.Leaders[p]})
				}
				*s = stream{}
			case r.end != facts.NoOffset:
				if result := s.see(r); result != unremarkable {
					found[result] = append(found[result], suspect{s, name, p, topic.Leaders[p]})
				}
			}
		}
	}
	w.reportRewind(id, found[rewound], r)
	isService := slices.ContainsFunc(found[stalled], func(s suspect) bool { return r.at.Sub(s.stream.began) > maxProbation })
	w.reportStall(id, found[stalled], r, m.UnderWay && (group.HasMembers || isService))
}

func (w *Watch) forgetDeleted(sample facts.Offsets, r reading) {
	for id, app := range w.apps {
		_, exists := sample.Topics[id.Name]
		if id.Kind == Group {
			group := sample.Groups[id.Name]
			exists = group.Committed != nil || group.Denied || group.Unread
		}
		switch {
		case exists:
			app.missing = 0
		case id.Kind == Topic || sample.AllListed:
			if app.missing += r.span; app.missing >= deletedAfter {
				w.reportRewind(id, app.lostOffsets(sample.Topics), r)
				delete(w.apps, id)
			}
		}
	}
}

// lostOffsets returns the partitions on which a vanished group was working. It returns none if the
// group had stopped, because its deletion is then intended.
func (a *application) lostOffsets(topics map[string]facts.TopicEnds) (lost []suspect) {
	for name, f := range a.feeds {
		for p := range min(len(f.streams), len(topics[name].Leaders)) {
			switch s := &f.streams[p]; {
			case s.stopped:
				return nil
			case s.steady && topics[name].ID == f.topicID:
				lost = append(lost, suspect{s, name, p, topics[name].Leaders[p]})
			}
		}
	}
	return lost
}

// streams is empty for a deleted application, which is nil.
func (a *application) streams(yield func(*stream) bool) {
	if a == nil {
		return
	}
	for _, f := range a.feeds {
		for i := range f.streams {
			if !yield(&f.streams[i]) {
				return
			}
		}
	}
}

func (a *application) steadyStreams(yield func(*stream) bool) {
	a.streams(func(s *stream) bool { return !s.steady || yield(s) })
}
