package orchestrate

import (
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// retry lifts a block. After drift, it adopts the current state of the cluster, because the retry
// confirms that the operator has seen the difference.
func (c *commander) retry(r request) error {
	if c.adoptsOnRetry() {
		if run := c.rec.state.Run; run != nil {
			ref := record.PlanRef{Phase: run.Plan.Phase, Digest: run.Plan.Digest, Why: "the cluster is in another phase than the plan expects"}
			if err := c.note(r, record.KindPlanVoid, record.Body{Plan: &ref}); err != nil {
				return err
			}
		}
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
	retried := record.Retried{Starts: phases.StartsAgain(c.rec.state, c.run.situation(), c.deps.Now())}
	if err := c.note(r, record.KindRetried, record.Body{Retried: &retried}); err != nil {
		return err
	}
	c.poll.look()
	return nil
}

// adoptsOnRetry reports whether a retry begins a new attempt from the observed phase.
func (c *commander) adoptsOnRetry() bool {
	s, located := c.rec.state, c.eval.Located
	if !located.OK || s.Phase == "" || len(phases.Stranded(s, c.eval.Snapshot, c.rec.inv)) > 0 {
		return false
	}
	idle := len(c.run.busy) == 0 && s.Section() == plan.NoSection
	drifted := (s.Run == nil || idle && phases.FinalizedInSoak(s, located)) && located.Phase != s.Phase
	strays := phases.Strays(s, c.eval.Snapshot, c.rec.inv)
	if len(strays) == 0 {
		return drifted
	}
	n, _ := c.cfg.Node(strays[0])
	return drifted && s.Nodes[n.ID].Wrote || idle && phases.NeedsNewAttempt(s, n) // a new broker must not reset the soak
}
