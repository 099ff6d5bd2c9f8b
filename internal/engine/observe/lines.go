package observe

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/remote/noderead"
)

// heard is what a node's logs said since their mark. Two things are kept beside
// the summary, which tells how the node is now: a step that stops and starts a
// node asks for both lines, so neither takes the other back.
type heard struct {
	summary  noderead.Summary
	started  bool
	shutDown bool
	starting bool
	gaps     []string  // files of which lines may have been missed
	lost     string    // why lines are missing for certain
	refused  time.Time // when the last refused ISR change was read
}

func (h *heard) add(p noderead.Polled, now time.Time) {
	h.summary.Add(p.Events)
	for _, e := range p.Events {
		switch e.Kind {
		case noderead.StartedZK, noderead.StartedKRaft:
			h.started = true
		case noderead.Starting:
			h.starting = true
		case noderead.ShutDown:
			h.shutDown = true
		case noderead.ISRChangeRefused:
			h.refused = now
		}
	}
	if p.Lost != "" {
		h.lost = p.Lost
	}
	for _, path := range p.Gaps {
		if !slices.Contains(h.gaps, path) {
			h.gaps = append(h.gaps, path)
		}
	}
}

func (h *heard) lines(now time.Time) facts.Lines {
	if h.lost != "" || len(h.gaps) > 0 {
		h.summary.ExpireISRStall(now.Sub(h.refused))
	}
	l := h.summary.Lines()
	l.Stopped = h.starting && l.ShutDown && len(l.Fatal) == 0
	l.Started, l.ShutDown = h.started, h.shutDown
	l.Silent = !h.starting && !h.started
	for _, path := range h.gaps {
		l.Notes = append(l.Notes, "lines of "+path+" may be missing: the file was rotated, truncated or replaced before it was read")
	}
	if h.lost != "" {
		return missing(l, h.lost)
	}
	return l
}

// parseCursors resumes from a journaled position. A file without one would be read from its
// beginning, and old lines would count as new, so the node's lines are then lost for this step.
func parseCursors(text string, files []string) (restored, error) {
	var cursors []noderead.FileCursor
	if err := json.Unmarshal([]byte(text), &cursors); err != nil {
		return restored{}, fmt.Errorf("read the saved log position: %w", err)
	}
	for _, file := range files {
		if !slices.ContainsFunc(cursors, func(c noderead.FileCursor) bool { return c.Path == file }) {
			return restored{lost: "migrations.yaml did not list " + file + " when the step started"}, nil
		}
	}
	return restored{from: cursors}, nil
}
