package orchestrate

import (
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/commands"
	"migrator/internal/kafka/cluster"
)

// revertTarget returns To, or "" if that is not a valid target.
func (c Command) revertTarget() cluster.Phase {
	if !commands.IsRevertTarget(c.To) {
		return ""
	}
	return c.To
}

// requestsRevert distinguishes a request from a preview, which has no confirmation.
func (c *commander) requestsRevert(r request) bool {
	return r.Verb == Revert && r.Confirm == c.cfg.Name && r.revertTarget() != ""
}

// pauseForRevert pauses the running plan as soon as a revert is requested.
func (c *commander) pauseForRevert(r *request) error {
	c.cancelPendingApprovals(*r)
	if !c.table().Check(commands.Pause, string(r.To)).Possible {
		return nil
	}
	err := c.pause(*r)
	if r.Basis != "" { // the request is not outdated by its own pause
		r.Basis = commands.DecisionBasis(c.rec.state)
	}
	return err
}

// mentionPause adds the pause to the refusal of a request, because other refusals change nothing.
func (c *commander) mentionPause(r request, refusal *Refusal) {
	if c.requestsRevert(r) && c.rec.state.RequestedRevert() != "" {
		refusal.Paused = true
		refusal.Message += fmt.Sprintf(". The migration stays paused until you approve a revert or run %s", cmdline.For(c.cfg.Name, "migrator resume").Code())
	}
}
