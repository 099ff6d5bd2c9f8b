package series

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Curves are all series of a migration, as the API gives them and as they are kept.
type Curves struct {
	From        *time.Time  `json:"from"`         // null: nothing was seen yet
	Until       *time.Time  `json:"until"`        // of the newest figures
	StepSeconds float64     `json:"step_seconds"` // that one point covers
	Times       []time.Time `json:"times"`        // begin of each point
	Series      []Series    `json:"series"`
	Marks       []Mark      `json:"marks"`

	Latest Values   `json:"-"` // the newest sample
	Recent []Values `json:"-"` // the last minutes, oldest first

	segments []segment
	limits   Values
}

// Series is one curve: the worst value within each point, null where it is not known.
type Series struct {
	Name   Name       `json:"name"`
	Limit  *float64   `json:"limit"` // above it the migration holds or a drill has failed; null: there is none
	Worst  *Moment    `json:"worst"` // of the whole time
	Values []*float64 `json:"values"`
}

// Moment is a value and when it was seen.
type Moment struct {
	At    time.Time `json:"at"`
	Value float64   `json:"value"`
}

// Of is the series of that name; one that is not there has no values.
func (c Curves) Of(name Name) Series {
	i := slices.IndexFunc(c.Series, func(s Series) bool { return s.Name == name })
	if i < 0 {
		return Series{Name: name, Values: make([]*float64, len(c.Times))}
	}
	return c.Series[i]
}

// Curves shows what was kept. Nothing in the answer changes later.
func (r *Recorder) Curves(limits Values) Curves {
	out := Curves{StepSeconds: max(r.step, finest).Seconds(), Times: []time.Time{}, Marks: append([]Mark{}, r.marks.all...)}
	out.segments, out.limits = r.copySegments(), limits
	out.Latest, out.Recent = r.recent.latest, slices.Clone(r.recent.points)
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
			s.Values[i] = pointer(p.values, name)
		}
		s.Limit, s.Worst = pointer(limits, name), pointer(r.worst, name)
		out.Series = append(out.Series, s)
	}
	return out
}

func pointer[K comparable, V any](m map[K]V, key K) *V {
	if v, ok := m[key]; ok {
		return &v
	}
	return nil
}

// Load makes the recorder that kept these curves as JSON. Series that this
// program does not know are left out. An error: it is no such thing, and the
// zero Recorder begins anew.
func Load(kept []byte) (Recorder, error) {
	var c stored
	if err := json.Unmarshal(kept, &c); err != nil {
		return Recorder{}, fmt.Errorf("read the saved chart history: %w", err)
	}
	sized := len(c.Times) > 0 && len(c.Times) <= Most && len(c.Marks) <= Most && c.StepSeconds >= finest.Seconds() && c.StepSeconds < 1e9
	if !sized || c.Until == nil || !slices.IsSortedFunc(c.Times, time.Time.Compare) {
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
