package orchestrate

import (
	"migrator/internal/phases"
	"migrator/internal/phases/record"
)

// retry lifts a block. After drift it takes the cluster over as it stands: the
// person has seen the difference and says so.
func (c *commander) retry(r request) error {
	if c.rec.state.Blocked == nil && c.rec.state.Healed {
		return nil // a script that fixes the cause and then retries must not fail because it was slower
	}
	if c.rec.state.Blocked == nil {
		return refuse("not-blocked", 3, "the migration is not blocked")
	}
	drifted := c.rec.state.Run == nil && c.eval.Located.OK && c.rec.state.Phase != "" && c.eval.Located.Phase != c.rec.state.Phase
	if drifted && len(phases.Strays(c.rec.state, c.eval.Snapshot, c.rec.inv)) == 0 { // a new broker is no reason to give up the soak
		from := c.rec.state.Phase
		if err := c.note(r, record.KindAdopted, record.Body{}); err != nil {
			return err
		}
		if err := c.note(r, record.KindMoved, record.Body{Moved: &record.Moved{From: from, To: c.eval.Located.Phase, Why: "adopted in its current state: " + c.eval.Located.Why}}); err != nil {
			return err
		}
	}
	if c.deps.TryAgain != nil {
		c.deps.TryAgain()
	}
	again := record.Retried{Starts: phases.StartsAgain(c.rec.state, c.run.situation(), c.deps.Now())}
	if err := c.note(r, record.KindRetried, record.Body{Retried: &again}); err != nil {
		return err
	}
	c.poll.look()
	return nil
}

// retrySeeing keeps a retry that comes before this process has seen anything:
// which nodes do not run and are started again, only a snapshot tells.
func (c *commander) retrySeeing(r request) {
	if c.rec.state.Blocked == nil || c.eval.seen {
		c.answer(r, c.retry(r))
		return
	}
	c.pending = append(c.pending, waiting{r, c.deps.Now()})
	c.poll.look()
}

// liftHolds: approving the running plan again lifts a pause or a block.
func (c *commander) liftHolds(r request) error {
	if c.rec.state.Blocked != nil {
		if err := c.retry(r); err != nil {
			return err
		}
	}
	return c.resume(r)
}
