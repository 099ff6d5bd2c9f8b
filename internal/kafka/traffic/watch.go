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
}

// feed is an application's use of one topic.
type feed struct {
	topicID string
	streams []stream // one for each partition of a group, and one in all for a topic
	ends    []int64  // of a topic's partitions
}

// New returns a watch that has learned nothing.
func New(criticalGroups, criticalTopics []string) *Watch {
	w := &Watch{apps: map[Application]*application{}, incidents: map[incidentKey]Incident{}}
	for _, name := range criticalGroups {
		w.critical = append(w.critical, Application{Group, name})
	}
	for _, name := range criticalTopics {
		w.critical = append(w.critical, Application{Topic, name})
	}
	w.summarize()
	return w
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
	w.forgetDeleted(sample, r.span)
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
	f.streams = append(f.streams, make([]stream, max(0, streams-len(f.streams)))...)
	return f
}

func (w *Watch) isCritical(id Application) bool {
	return slices.ContainsFunc(w.critical, func(c Application) bool { return c.matches(id) })
}

func (w *Watch) seeTopic(id Application, topic facts.TopicEnds, r reading) {
	f := w.application(id).feed(id.Name, topic.ID, 1)
	s := &f.streams[0]
	r.ofTopic, r.critical, r.offset = true, w.isCritical(id), s.offset
	var truncated []suspect
	for p, end := range topic.Ends {
		if p == len(f.ends) {
			f.ends = append(f.ends, facts.NoOffset)
		}
		switch {
		case end == facts.NoOffset:
			continue
		case f.ends[p] == facts.NoOffset:
		case end >= f.ends[p]:
			r.offset += end - f.ends[p]
		case s.steady:
			truncated = append(truncated, suspect{s, id.Name, p, topic.Leaders[p]})
		}
		f.ends[p] = end
	}
	w.reportRewind(id, truncated, r)
	conclusive := r.offset != s.offset || !slices.Contains(topic.Ends, facts.NoOffset)
	if conclusive && s.see(r) == stalled {
		w.reportStall(id, []suspect{{s, id.Name, 0, -1}}, r, false)
	}
}

func (w *Watch) seeGroup(id Application, group facts.GroupOffsets, topics map[string]facts.TopicEnds, r reading, m Migration) {
	app := w.application(id)
	if app.denied = group.Denied; group.Committed == nil {
		return
	}
	r.critical, r.hasMembers, r.rebalancing = w.isCritical(id), group.HasMembers, group.Rebalancing
	maps.DeleteFunc(app.feeds, func(topic string, _ *feed) bool { return group.Committed[topic] == nil })
	var found [rewound + 1][]suspect
	for name, offsets := range group.Committed {
		topic := topics[name]
		f := app.feed(name, topic.ID, len(offsets))
		for p, offset := range offsets {
			s := &f.streams[p]
			switch r.offset, r.end = offset, topic.Ends[p]; {
			case offset == facts.NoOffset:
				*s = stream{}
			case r.end != facts.NoOffset:
				if result := s.see(r); result != unremarkable {
					found[result] = append(found[result], suspect{s, name, p, topic.Leaders[p]})
				}
			}
		}
	}
	w.reportRewind(id, found[rewound], r)
	w.reportStall(id, found[stalled], r, group.HasMembers && m.UnderWay)
}

func (w *Watch) forgetDeleted(sample facts.Offsets, span time.Duration) {
	for id, app := range w.apps {
		_, exists := sample.Topics[id.Name]
		if id.Kind == Group {
			_, exists = sample.Groups[id.Name]
		}
		switch {
		case exists:
			app.missing = 0
		case id.Kind == Topic || sample.AllListed:
			if app.missing += span; app.missing >= deletedAfter {
				delete(w.apps, id)
			}
		}
	}
}

// steadyStreams is empty for a deleted application, which is nil.
func (a *application) steadyStreams(yield func(*stream) bool) {
	if a == nil {
		return
	}
	for _, f := range a.feeds {
		for i := range f.streams {
			if s := &f.streams[i]; s.steady && !yield(s) {
				return
			}
		}
	}
}
