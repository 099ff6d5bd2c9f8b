// Package series records a migration's metrics over time, downsampled to a fixed size
// that keeps the worst value of each interval. It is pure: each sample has its time.
package series

import (
	"maps"
	"time"
)

const (
	// Most is the maximum number of points in a series, and of marks.
	Most = 240
	// minStep is the interval that one point covers before downsampling.
	minStep = time.Second
)

// Name identifies a metric. Higher values are worse for all metrics.
type Name string

const (
	Write         Name = "write_ms"          // the canary's longest wait for an acknowledged write
	MetadataWrite Name = "metadata_write_ms" // the canary's longest wait for a metadata write
	Behind        Name = "zookeeper_behind"  // metadata records not yet written to ZooKeeper
	OutOfSync     Name = "out_of_sync"       // under-replicated partitions
	SoakStopped   Name = "soak_stopped"      // 1 while the soak clock is paused, 0 while it runs
	Differences   Name = "differences"       // between ZooKeeper and the metadata log
	Offline       Name = "offline"           // partitions without a leader; only in the latest values
)

// Names returns the charted series in display order.
func Names() []Name { return []Name{Write, MetadataWrite, Behind, OutOfSync, SoakStopped, Differences} }

// Values maps metrics to their values. Unknown values are absent.
type Values map[Name]float64

// mergeWorst returns the higher value of each metric in v and other. A mean would hide spikes.
func (v Values) mergeWorst(other Values) Values {
	out := maps.Clone(v)
	if out == nil {
		out = Values{}
	}
	for name, n := range other {
		if old, ok := out[name]; !ok || n > old {
			out[name] = n
		}
	}
	return out
}

// Sample contains the values at one time, and the events since the previous sample.
type Sample struct {
	At     time.Time
	Plan   string // the running plan, if any
	Values Values
	Marks  []Mark
}

// point contains the worst values of an interval.
type point struct {
	at     time.Time // start of the interval
	values Values
}

// Recorder aggregates samples into series. The zero value is an empty Recorder.
type Recorder struct {
	segment // the overall series
	hour    segment
	plans   []segment
	worst   map[Name]Moment
	marks   marks
	latest  Values // not saved
}

// Until returns the time of the newest sample, or the zero time if there is none.
func (r *Recorder) Until() time.Time { return r.until }

// See records a sample.
func (r *Recorder) See(s Sample) {
	if r.latest = s.Values; r.worst == nil {
		r.worst, r.from = map[Name]Moment{}, s.At
	}
	r.updateWorst(s.At, s.Values)
	r.addSample(s, Most)
	r.addDetailSample(s)
	r.marks.add(s.Marks)
}

func (r *Recorder) updateWorst(at time.Time, values Values) {
	for name, v := range values {
		if old, ok := r.worst[name]; !ok || v > old.Value {
			r.worst[name] = Moment{At: at.UTC(), Value: v}
		}
	}
}
