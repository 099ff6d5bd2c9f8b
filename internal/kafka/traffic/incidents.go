package traffic

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

type incidentKey struct {
	Application
	rewound bool
}

// suspect is a partition that has stalled or jumped back.
type suspect struct {
	stream    *stream
	topic     string
	partition int
	leader    int32
}

func (w *Watch) describe(id Application, suspects []suspect, since time.Time, slack time.Duration) Incident {
	first := slices.MinFunc(suspects, func(a, b suspect) int { return cmp.Or(cmp.Compare(a.topic, b.topic), a.partition-b.partition) })
	leaders := map[int32]bool{}
	for _, s := range suspects {
		leaders[s.leader] = true
	}
	i := Incident{Application: id, Since: since, Topic: first.topic, Partition: first.partition, Partitions: len(suspects)}
	w.attribute(&i, leaders, slack)
	return i
}

// reportRewind ignores a jump without a disturbance, because operators reset offsets on purpose.
func (w *Watch) reportRewind(id Application, suspects []suspect, r reading) {
	key := incidentKey{id, true}
	if old, exists := w.incidents[key]; len(suspects) == 0 || exists && old.Open() {
		return
	}
	if i := w.describe(id, suspects, r.at, 0); i.After.Kind != "" {
		i.Rewound = true
		w.incidents[key] = i
	}
}

// reportStall takes a stop without a disturbance for the end of a job, unless the application is
// critical, or is known to be no job.
func (w *Watch) reportStall(id Application, suspects []suspect, r reading, isNoJob bool) {
	if !slices.ContainsFunc(suspects, func(s suspect) bool { return !s.stream.stopped }) {
		return
	}
	earliest := slices.MinFunc(suspects, func(a, b suspect) int { return a.stream.okAt.Compare(b.stream.okAt) }).stream
	key, since := incidentKey{id, false}, earliest.okAt
	old, exists := w.incidents[key]
	spreads := exists && old.Open()
	if spreads {
		since = old.Since
	}
	i := w.describe(id, suspects, since, earliest.longestPause+r.every)
	if spreads && i.After.Kind == "" { // the watch has forgotten that disturbance
		i.After = old.After
	}
	for s := range w.apps[id].steadyStreams {
		i.Partial = i.Partial || s.stall == 0 && s.idle == 0
	}
	reported := spreads || i.After.Kind != "" || r.critical || isNoJob
	for _, s := range suspects {
		if s.stream.stopped = reported; !reported {
			s.stream.endRun()
		}
	}
	if reported {
		w.incidents[key] = i
	}
}

// Dismiss ends the warnings of the incidents with these subjects. Each incident lasts until its
// application continues, and the application's other partitions stay watched.
func (w *Watch) Dismiss(subjects map[string]bool) {
	changed := false
	for key, i := range w.incidents {
		if !i.Open() || !subjects[i.Subject()] {
			continue
		}
		i.Dismissed, changed = true, true
		w.incidents[key] = i
		for s := range w.apps[i.Application].steadyStreams {
			if s.stopped && !i.Rewound {
				s.steady, s.stopped, s.dismissed = false, false, true
			}
		}
	}
	if changed {
		w.summarize()
	}
}

func (w *Watch) summarize() {
	out := Summary{Learning: w.last.Sub(w.first) < learningTime}
	confirmed, stopped, dismissed := map[Application]time.Time{}, map[Application]bool{}, map[Application]bool{}
	for id, app := range w.apps {
		if app.denied {
			out.Denied++
		}
		if app.unread {
			out.Unread++
		}
		for s := range app.steadyStreams {
			if earliest, seen := confirmed[id]; !app.denied && (!seen || s.confirmed.Before(earliest)) {
				confirmed[id] = s.confirmed
			}
		}
		for s := range app.streams {
			stopped[id] = stopped[id] || s.stopped
			dismissed[id] = dismissed[id] || s.dismissed
		}
		if proven := w.provenSince(app); id.Kind == Group && proven.Before(confirmed[id]) {
			confirmed[id] = proven
		}
	}
	counted := map[Application]bool{}
	for key, i := range w.incidents {
		i.Critical = w.isCritical(i.Application)
		if !i.Rewound && !i.Ended && !stopped[i.Application] {
			// The overridden partitions of an earlier incident keep a later one from ending.
			i.Dismissed, i.Ended = i.Dismissed || dismissed[i.Application], !dismissed[i.Application]
		}
		_, steady := confirmed[i.Application]
		i.Unwatched = i.Ended && !steady
		w.incidents[key], out.Incidents, counted[i.Application] = i, append(out.Incidents, i), true
		if !steady && i.Dismissed { // the operator has decided to do without it
			confirmed[i.Application] = w.last
		}
	}
	slices.SortFunc(out.Incidents, func(a, b Incident) int {
		// A topic is listed before a group, whose stop it may explain.
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(b.Kind, a.Kind), cmp.Compare(a.Name, b.Name), a.Partition-b.Partition)
	})
	for id := range confirmed {
		counted[id] = true
	}
	out.Watched = slices.SortedFunc(maps.Keys(counted), func(a, b Application) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
	for id := range counted {
		if id.Kind == Group {
			out.Groups++
		} else {
			out.Topics++
		}
	}
	for _, pattern := range w.critical {
		out.Critical = append(out.Critical, w.stateOf(pattern, confirmed))
	}
	w.summary = out
}

// provenSince returns the time after which a group has shown that it can still connect. A lack of
// work proves nothing, because its producers may be locked out too. A group that was already idle
// before the last disturbance proves it with members that outlast their session.
func (w *Watch) provenSince(group *application) (proven time.Time) {
	for s := range group.steadyStreams {
		proven = slices.MaxFunc([]time.Time{proven, s.proven}, time.Time.Compare)
	}
	wasIdle := len(w.disturbances) == 0 || w.disturbances[len(w.disturbances)-1].From.Sub(proven) > 2*steadyGap
	if wasIdle && !group.membersSince.IsZero() && w.last.Sub(group.membersSince) > minStall {
		return w.last.Add(-minStall)
	}
	return proven
}

func (w *Watch) stateOf(pattern Application, confirmed map[Application]time.Time) Critical {
	c := Critical{Application: pattern}
	for id, app := range w.apps {
		if !pattern.matches(id) {
			continue
		}
		c.Denied, c.Unread = c.Denied || app.denied, c.Unread || app.unread
		if at, watched := confirmed[id]; watched && (!c.Watched || at.Before(c.Confirmed)) {
			c.Watched, c.Confirmed = true, at
		}
	}
	return c
}
