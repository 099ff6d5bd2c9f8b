package series

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Curves contains all series of a migration, in the form used by the API and on disk.
type Curves struct {
	From        *time.Time  `json:"from"`         // null if there are no samples yet
	Until       *time.Time  `json:"until"`        // time of the newest sample
	StepSeconds float64     `json:"step_seconds"` // interval that one point covers
	Times       []time.Time `json:"times"`        // start of each interval
	Series      []Series    `json:"series"`
	Marks       []Mark      `json:"marks"`

	Latest Values `json:"-"` // the newest sample

	segments []segment
	limits   Values
}

// Series is one metric over time. Each value is the worst of its interval, or null if unknown.
type Series struct {
	Name   Name       `json:"name"`
	Limit  *float64   `json:"limit"` // a higher value blocks the migration or fails a drill; null: no limit
	Worst  *Moment    `json:"worst"` // over the entire time range
	Values []*float64 `json:"values"`
}

// Moment is a value with its timestamp.
type Moment struct {
	At    time.Time `json:"at"`
	Value float64   `json:"value"`
}

// Of returns the named series. If it does not exist, all of its values are nil.
func (c Curves) Of(name Name) Series {
	i := slices.IndexFunc(c.Series, func(s Series) bool { return s.Name == name })
	if i < 0 {
		return Series{Name: name, Values: make([]*float64, len(c.Times))}
	}
	return c.Series[i]
}

// Curves returns a snapshot of the recorded series. Later samples do not modify it.
func (r *Recorder) Curves(limits Values) Curves {
	out := Curves{StepSeconds: max(r.step, minStep).Seconds(), Times: []time.Time{}, Marks: append([]Mark{}, r.marks.all...)}
	out.segments, out.limits = r.copySegments(), limits
	out.Latest = r.latest
	for _, p := range r.points {
		out.Times = append(out.Times, p.at)
	}
	if len(r.points) > 0 {
		until := r.until.UTC()
		out.From, out.Until = &out.Times[0], &until
	}
	for _, name := range Names() {
		s := Series{Name: name, Values: make([]*float64, len(r.points))}
		for i, p := range r.points {
			s.Values[i] = lookupOrNil(p.values, name)
		}
		s.Limit, s.Worst = lookupOrNil(limits, name), lookupOrNil(r.worst, name)
		out.Series = append(out.Series, s)
	}
	return out
}

func lookupOrNil[K comparable, V any](m map[K]V, key K) *V {
	if v, ok := m[key]; ok {
		return &v
	}
	return nil
}

// Load restores a Recorder from saved JSON, skipping unknown series. If the data is invalid, it
// returns an error and the zero Recorder, which starts a new history.
func Load(data []byte) (Recorder, error) {
	var c stored
	if err := json.Unmarshal(data, &c); err != nil {
		return Recorder{}, fmt.Errorf("read the saved chart history: %w", err)
	}
	inBounds := len(c.Times) > 0 && len(c.Times) <= Most && len(c.Marks) <= Most && c.StepSeconds >= minStep.Seconds() && c.StepSeconds < 1e9
	if !inBounds || c.Until == nil || !slices.IsSortedFunc(c.Times, time.Time.Compare) {
		return Recorder{}, errors.New("read the saved chart history: it is inconsistent")
	}
	r := Recorder{segment: segment{step: time.Duration(c.StepSeconds * float64(time.Second)), from: c.Began, until: *c.Until}, worst: map[Name]Moment{}, marks: marks{all: c.Marks}}
	for _, at := range c.Times {
		r.points = append(r.points, point{at, Values{}})
	}
	for _, name := range Names() {
		s := c.Of(name)
		if len(s.Values) != len(c.Times) {
			return Recorder{}, fmt.Errorf("read the saved chart history: %s has %d values for %d timestamps", name, len(s.Values), len(c.Times))
		}
		if s.Worst != nil {
			r.worst[name] = *s.Worst
		}
		for i, v := range s.Values {
			if v != nil {
				r.points[i].values[name] = *v
			}
		}
	}
	r.loadSegments(c.Segments)
	return r, nil
}
