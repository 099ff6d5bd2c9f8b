package orchestrate

import (
	"strings"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// clockError is how far a rehearsal's clock may be ahead of ours.
const clockError = 5 * time.Minute

// shape is what this migration changes up to the plan hybrid; known once that
// plan is made, as the one that is offered or that runs.
func (e *evaluator) shape() (s plan.Shape, known bool) {
	s = plan.Shape{KafkaVersion: e.cfg.Kafka.Version, Batch: e.cfg.Roll.Batch, Turns: e.rec.state.Turns}
	if e.rec.state.Run != nil {
		s.Turns = plan.Join(s.Turns, e.rec.state.Run.Plan.Turns())
	}
	if e.offer.built == nil {
		return s, e.rec.state.Reached.Index() >= cluster.Hybrid.Index()
	}
	s.Turns = plan.Join(s.Turns, e.offer.built.Plan.Turns())
	return s, e.offer.built.Plan.Phase.Index() >= cluster.Hybrid.Index()
}

// register records a rehearsal that speaks for this migration, as far as its
// plans are known; the gate before hybrid compares once more.
func (c *commander) register(r request) error {
	re := r.Rehearsal
	if re == nil || re.Pack == "" || re.Ended.IsZero() {
		return refuse("usage", 2, "registering a rehearsal requires the checksum of its evidence and its end time")
	}
	now := c.deps.Now()
	if re.Ended.After(now.Add(clockError)) {
		return refuse("rehearsal", 3, "rejected: the rehearsal's end time %s is in the future: check the clocks of both hosts", re.Ended.UTC().Format(time.RFC3339))
	}
	here, _ := c.eval.shape()
	if why := re.Speaks(here, c.cfg.RequireRehearsal, now); len(why) > 0 {
		return refuse("rehearsal", 3, "rejected: the rehearsal on %s is not valid for %s: %s", re.Name, c.cfg.Name, strings.Join(why, "; "))
	}
	for _, known := range c.rec.state.Rehearsals {
		if known.Pack == re.Pack {
			return nil
		}
	}
	return c.note(r, record.KindRehearsed, record.Body{Rehearsed: re})
}
