package traffic

import (
	"cmp"
	"slices"
	"time"
)

// Steady lists the steady streams of one application on one topic.
type Steady struct {
	Application
	Topic        string        `json:"topic"`
	Streams      []int         `json:"streams"`
	LongestPause time.Duration `json:"longest_pause,omitempty"`
}

// Baseline returns what the watch has learned. A later service needs it to notice an application
// that stopped while no service was running.
func (w *Watch) Baseline() (out []Steady) {
	for id, app := range w.apps {
		for topic, f := range app.feeds {
			entry := Steady{Application: id, Topic: topic}
			for p := range f.streams {
				if s := &f.streams[p]; s.steady {
					entry.Streams, entry.LongestPause = append(entry.Streams, p), max(entry.LongestPause, s.longestPause.Round(time.Second))
				}
			}
			if len(entry.Streams) > 0 {
				out = append(out, entry)
			}
		}
	}
	slices.SortFunc(out, func(a, b Steady) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Topic, b.Topic))
	})
	return out
}

// Restore continues an earlier watch, whose disturbances must have been noted.
func (w *Watch) Restore(baseline []Steady, incidents []Incident) {
	restore := func(id Application, topic string, index int) *stream {
		s := &w.application(id).feed(topic, "", index+1).streams[index]
		s.steady, s.moves, s.okAt = true, minMoves, w.DisturbedUntil()
		return s
	}
	for _, entry := range baseline {
		for _, p := range entry.Streams {
			restore(entry.Application, entry.Topic, p).longestPause = entry.LongestPause
		}
	}
	for _, i := range incidents {
		if w.incidents[incidentKey{i.Application, i.Rewound}] = i; !i.Ended && !i.Rewound {
			if i.Kind == Topic {
				i.Partition -= wholeTopic
			}
			s := restore(i.Application, i.Topic, i.Partition)
			if s.stopped = true; i.Dismissed {
				*s = stream{dismissed: true}
			}
		}
	}
	w.summarize()
}
