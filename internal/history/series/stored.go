package series

import (
	"encoding/json"
	"time"
)

// stored is the saved form.
type stored struct {
	Curves
	Began    time.Time       `json:"began,omitzero"` // of the first sample
	Segments []storedSegment `json:"segments"`       // the last hour, then the plans
}

type storedSegment struct {
	Plan   string              `json:"plan"`
	From   time.Time           `json:"from,omitzero"`
	Step   time.Duration       `json:"step"`
	Times  []int64             `json:"times"`
	Values map[Name][]*float64 `json:"values"`
}

// Encode returns the JSON that Load reads.
func (c Curves) Encode() ([]byte, error) {
	out := stored{Curves: c, Began: c.segments[0].from}
	for _, g := range c.segments[1:] {
		s := storedSegment{Plan: g.plan, From: g.from, Step: g.step, Values: map[Name][]*float64{}}
		for _, p := range g.points {
			s.Times = append(s.Times, p.at.Unix())
			for _, name := range Names() {
				s.Values[name] = append(s.Values[name], lookupOrNil(p.values, name))
			}
		}
		out.Segments = append(out.Segments, s)
	}
	return json.Marshal(out)
}

func (r *Recorder) loadSegments(all []storedSegment) {
	for i, s := range all {
		g := segment{plan: s.Plan, from: s.From, step: s.Step}
		for j, at := range s.Times {
			p := point{time.Unix(at, 0).UTC(), Values{}}
			for name, values := range s.Values {
				if j < len(values) && values[j] != nil {
					p.values[name] = *values[j]
				}
			}
			g.points = append(g.points, p)
		}
		if i == 0 {
			r.hour = g
		} else {
			r.plans = append(r.plans, g)
		}
	}
}
