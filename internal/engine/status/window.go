package status

import (
	"fmt"
	"time"
)

// Window is the newest time without any controller: no topic can be created, no
// partition gets a new leader. Ended and Seconds are null where nobody saw the end.
type Window struct {
	Begun   time.Time  `json:"begun"`
	Ended   *time.Time `json:"ended"`
	Seconds *float64   `json:"seconds"` // so far, while it is open
	Open    bool       `json:"open"`
	Written bool       `json:"ended_by_write"` // the new controller accepted a metadata write
	Text    string     `json:"text"`
}

// windowOf says how long there has been no controller and what ends it. Only
// the journal says that it ended; that a controller leads says that it is over.
func windowOf(in Input) *Window {
	w := in.State.Window
	if w == nil {
		return nil
	}
	out := &Window{Begun: w.Begun, Ended: stamp(w.Ended), Written: w.Written}
	_, leads := in.leader.Get()
	switch {
	case out.Ended != nil:
		out.take(w.Ended.Sub(w.Begun))
		out.Text = fmt.Sprintf("there was no active controller for %s; %s", round(w.Ended.Sub(w.Begun)), endedBy(w.Written))
	case leads:
		out.Text = "the quorum has an active controller again; the time of its election is unknown"
	default:
		out.Open = true
		out.take(in.Now.Sub(w.Begun))
		out.Text = fmt.Sprintf("no active controller for %s: topic creation and leader elections are stopped until a broker is the controller",
			round(in.Now.Sub(w.Begun)))
	}
	return out
}

func (w *Window) take(d time.Duration) {
	sec := d.Seconds()
	w.Seconds = &sec
}

func endedBy(written bool) string {
	if written {
		return "it ended when a metadata write was accepted"
	}
	return "it ended when every broker followed the new controller (no metadata write was attempted)"
}

func round(d time.Duration) time.Duration { return d.Round(100 * time.Millisecond) }
