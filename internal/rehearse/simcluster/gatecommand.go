package simcluster

import (
	"time"

	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
)

// SetGateCommand has migrations.yaml name a command that is asked before each batch.
func (c *Cluster) SetGateCommand(say func(batch []int32) (exit int, said string)) {
	c.cfg.Gates.Command = []string{"may-restart", "{ids}"}
	c.own = say
}

func (c *Cluster) gateCommandFact(s *facts.Snapshot, want observe.Want, begun time.Time) {
	if len(want.Own) > 0 && c.own != nil {
		exit, said := c.own(want.Own)
		s.Own = facts.Known(facts.Own{Batch: want.Own, Exit: exit, Said: said}, "gates.command", begun)
	}
}
