package series

import "time"

const (
	recentStep   = 5 * time.Second
	recentPoints = 60
)

// recent is the last minutes at a fixed resolution, however long the migration has run.
// It is not saved.
type recent struct {
	latest Values
	points []Values
	at     time.Time // of the last point
}

func (r *recent) add(s Sample) {
	r.latest = s.Values
	if at := s.At.Truncate(recentStep); len(r.points) == 0 || !at.Equal(r.at) {
		r.at, r.points = at, append(r.points[max(len(r.points)-recentPoints+1, 0):], nil)
	}
	last := &r.points[len(r.points)-1]
	*last = last.mergeWorst(s.Values)
}
