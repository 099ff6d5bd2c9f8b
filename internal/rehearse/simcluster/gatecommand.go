package simcluster

import (
	"time"

	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
)

// SetGateCommand configures a gates.command, which runs before each batch.
func (c *Cluster) SetGateCommand(command func(batch []int32) (exit int, output string)) {
	c.cfg.Gates.Command = []string{"may-restart", "{ids}"}
	c.own = command
}

func (c *Cluster) gateCommandFact(s *facts.Snapshot, want observe.Want, begun time.Time) {
	if len(want.OwnEnv) > 0 && c.own != nil {
		exit, output := c.own(want.Own)
		s.Own = facts.Known(facts.Own{Batch: want.Own, Exit: exit, Said: output}, "gates.command", begun)
	}
}
