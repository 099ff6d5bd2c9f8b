package httpapi

import (
	"slices"
	"sync"
	"time"

	"migrator/internal/datadir/schema"
	"migrator/internal/engine/status"
	"migrator/internal/history/timeline"
	"migrator/web"
)

const (
	recentEvents = 6
	// The timeline is built from the whole journal, so a busy one is not read for every poll.
	activityRestFactor = 20
)

// activityCache holds the newest events of each migration for the overview.
type activityCache struct {
	mu sync.Mutex
	of map[string]activity
	// timelines are shared, so their readers must not change them.
	timelines map[string]cachedTimeline
}

type cachedTimeline struct {
	seq    uint64
	events []timeline.Event
}

type activity struct {
	seq       uint64
	notBefore time.Time
	recent    web.Recent
}

// recentActivity returns the newest events, oldest first. If the journal cannot be read,
// the overview must still show the status, so the last known events are returned.
func (s *Server) recentActivity(shown *status.Status) web.Recent {
	c := &s.activity
	c.mu.Lock()
	known, ok := c.of[shown.Name]
	c.mu.Unlock()
	begun := s.opts.Now()
	if ok && (known.seq == shown.Seq || begun.Before(known.notBefore)) {
		return known.recent
	}
	if all, err := s.loadTimeline(shown); err != nil {
		s.opts.Log.Error("read the recent activity", "cluster", shown.Name, "error", err.Error())
	} else {
		rows := timeline.Rows(all)
		known.recent = web.Recent{Rows: slices.Clone(rows[max(len(rows)-recentEvents, 0):]), Spans: timeline.Spans(all)}
	}
	known.seq, known.notBefore = shown.Seq, begun.Add(activityRestFactor*s.opts.Now().Sub(begun))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.of[shown.Name] = known
	return known.recent
}

// loadTimeline converts a migration's journal into events. Open pages ask for them every few seconds.
func (s *Server) loadTimeline(st *status.Status) ([]timeline.Event, error) {
	c := &s.activity
	c.mu.Lock()
	known, ok := c.timelines[st.Name]
	c.mu.Unlock()
	if ok && known.seq == st.Seq {
		return known.events, nil
	}
	entries, err := s.service.Journal(st.Name, 0)
	if err != nil {
		return nil, err
	}
	events, err := schema.Events(entries)
	if err != nil {
		return nil, err
	}
	known = cachedTimeline{st.Seq, timeline.List(events)}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timelines[st.Name] = known
	return known.events, nil
}
