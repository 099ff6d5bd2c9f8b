package record

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/kafka/cluster"
)

// BatchLoad is the measured impact of one batch of an adaptive rolling restart. A zero duration was
// not measured.
type BatchLoad struct {
	Mode cluster.Mode `json:"mode"` // distinguishes the rolling restarts of a revert
	Size int          `json:"size"`
	// IdleLatency and Latency are the canary's produce latency before and during the batch.
	IdleLatency time.Duration `json:"idle_latency"`
	Latency     time.Duration `json:"latency"`
	Stall       time.Duration `json:"stall"`    // the canary's longest produce wait
	CatchUp     time.Duration `json:"catch_up"` // of the median broker, from its start until it is in every ISR
	// Limit is the size that the next batch may have. Why is empty if the batch was near its baseline.
	Limit int    `json:"limit"`
	Why   string `json:"why,omitempty"`
}

// LoadsOf returns the finished batches of one rolling restart, oldest first.
func (r *Run) LoadsOf(mode cluster.Mode) []BatchLoad {
	return slices.DeleteFunc(slices.Clone(r.Loads), func(l BatchLoad) bool { return l.Mode != mode })
}

// LastLoad returns the newest of them. Before the first, the limit is one broker.
func (r *Run) LastLoad(mode cluster.Mode) BatchLoad {
	for _, l := range slices.Backward(r.Loads) {
		if l.Mode == mode {
			return l
		}
	}
	return BatchLoad{Limit: 1}
}

// join makes one step of those that open together, so that nothing else has to know of adaptive batches.
func (r *Run) join(o Opened) (err error) {
	if i := slices.IndexFunc(o.With, func(id string) bool { return !r.Done[id].IsZero() }); i >= 0 {
		return fmt.Errorf("step %s is already done", o.With[i])
	}
	r.Plan, err = r.Plan.Join(o.Step, o.With)
	return err
}
