package series

import (
	"math"
	"slices"
	"time"
)

// Span is the time of one plan, or the time between two plans if it has no name.
type Span struct {
	Name        string
	From, Until time.Time
	X, Width    float64 // as fractions of the scale
}

// Scale maps times to positions from 0 to 1. Each span has its own linear scale, so that a soak
// of days leaves room for a rolling restart of minutes.
type Scale []Span

const (
	// gapWeight narrows the time between two plans.
	gapWeight = 0.2
	// A span grows only between these durations, so that each has room for its name.
	shortest, longest = 30 * time.Second, time.Hour
)

// NewScale lays out consecutive spans.
func NewScale(spans []Span) Scale {
	scale, total := Scale(slices.Clone(spans)), 0.0
	for i, s := range scale {
		width := math.Log1p(min(max(s.Until.Sub(s.From), shortest), longest).Seconds())
		if s.Name == "" {
			width *= gapWeight
		}
		scale[i].X, scale[i].Width, total = total, width, total+width
	}
	for i := range scale {
		scale[i].X, scale[i].Width = scale[i].X/total, scale[i].Width/total
	}
	return scale
}

// Position places a time. Times outside the scale are at its ends.
func (scale Scale) Position(t time.Time) float64 {
	for _, s := range scale {
		if t.Before(s.Until) {
			return s.X + s.Width*max(t.Sub(s.From).Seconds(), 0)/max(s.Until.Sub(s.From).Seconds(), 1)
		}
	}
	return 1
}

// Time is the inverse of Position, for a scale that is not empty.
func (scale Scale) Time(position float64) time.Time {
	for _, s := range scale {
		if position < s.X+s.Width {
			return s.From.Add(time.Duration(max(position-s.X, 0) / s.Width * float64(s.Until.Sub(s.From))))
		}
	}
	return scale[len(scale)-1].Until
}
