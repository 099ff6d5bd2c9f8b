// Package series records a migration's metrics over time, downsampled to a fixed size
// that keeps the worst value of each interval. It is pure: each sample has its time.
package series

import (
	"maps"
	"time"
)

const (
	// Most is how many points a series has, and how many marks there are.
	Most = 240
	// finest is the time that one point covers at first.
	finest = time.Second
)

// Name is what a series measures. Of all of them more is worse.
type Name string

const (
	Write         Name = "write_ms"          // longest wait for an acknowledged write of our own client
	MetadataWrite Name = "metadata_write_ms" // the same of its metadata writes
	Behind        Name = "zookeeper_behind"  // records of the metadata log that ZooKeeper does not have yet
	OutOfSync     Name = "out_of_sync"       // partitions that lack a replica in their ISR
	SoakStopped   Name = "soak_stopped"      // 1 while the soak clock stands, 0 while it runs
	Differences   Name = "differences"       // between ZooKeeper and the metadata log
	Offline       Name = "offline"           // partitions without a leader; only in the recent values
)

// Names are all series in the order they are shown.
func Names() []Name { return []Name{Write, MetadataWrite, Behind, OutOfSync, SoakStopped, Differences} }

// Values are figures by series. What is not known is absent.
type Values map[Name]float64

// worst takes of each series the worse of two neighbours: a mean would hide the moment
// that matters.
func (v Values) worst(other Values) Values {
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

// Sample is what was seen at one moment, and what happened since the one before.
type Sample struct {
	At     time.Time
	Plan   string // the running plan, if any
	Values Values
	Marks  []Mark
}

// point is the worst of a span of time.
type point struct {
	at     time.Time // its begin
	values Values
}

// Recorder folds samples into series. The zero Recorder has seen nothing.
type Recorder struct {
	segment // the whole migration
	hour    segment
	plans   []segment
	worst   map[Name]Moment
	marks   marks
	recent  recent
}

// Until is the time of the newest sample; zero: there is none.
func (r *Recorder) Until() time.Time { return r.until }

// See takes a sample in.
func (r *Recorder) See(s Sample) {
	r.recent.add(s)
	if r.worst == nil {
		r.worst, r.from = map[Name]Moment{}, s.At
	}
	r.noteWorst(s.At, s.Values)
	r.see(s, Most)
	r.seeDetail(s)
	r.marks.add(s.Marks)
}

func (r *Recorder) noteWorst(at time.Time, values Values) {
	for name, v := range values {
		if old, ok := r.worst[name]; !ok || v > old.Value {
			r.worst[name] = Moment{At: at.UTC(), Value: v}
		}
	}
}
