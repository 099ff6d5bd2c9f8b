package web

import (
	"slices"

	"migrator/internal/history/timeline"
)

// Band is the time that the cluster spent in one phase, as a part of a chart's width.
type Band struct {
	X, Width, Label string
	Shaded          bool
}

func bands(events []timeline.Event, a axis) []Band {
	moves := slices.DeleteFunc(slices.Clone(events), func(e timeline.Event) bool { return e.Phase == "" })
	var out []Band
	for i, e := range moves {
		from, until := a.position(e.At), 1.0
		if i+1 < len(moves) {
			until = a.position(moves[i+1].At)
		}
		if until > from {
			out = append(out, Band{X: percent(from), Width: percent(until - from), Label: string(e.Phase), Shaded: len(out)%2 == 1})
		}
	}
	return out
}

const maxClockEvents = 20

// clockEvents are the starts, pauses and resets of the soak clock, newest first.
func clockEvents(name string, events []timeline.Event) []Line {
	var out []Line
	for _, e := range slices.Backward(events) {
		if e.SoakClock && len(out) < maxClockEvents {
			l := line(name, e)
			l.Time = e.At.UTC().Format("Jan 2 15:04:05")
			out = append(out, l)
		}
	}
	return out
}
