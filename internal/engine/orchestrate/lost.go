package orchestrate

import (
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// maxPartitions bounds how many partitions of a lost broker the journal names.
const maxPartitions = 1000

// declareLost journals an operator's word that a broker is lost.
func (c *commander) declareLost(r request) error {
	_, on := r.Row()
	id, _ := cluster.ParseNodes(on)
	n, _ := c.cfg.Node(*id)
	if c.rec.state.UnusedApproval().Irreversible {
		c.run.cancelApproval(record.Unscheduled{Why: n.Name() + " was declared lost after the approval"})
	}
	md, _ := c.eval.Snapshot.Metadata.Get()
	subjects := append([]string{n.Name()}, gates.OnBroker(md, n.ID)...)
	subjects = subjects[:min(len(subjects), maxPartitions)]
	accepted := record.Accepted{Gate: gates.NoOtherDown, Subjects: subjects, Reason: r.Reason, Lost: []int32{n.ID}}
	return c.note(r, record.KindAccepted, record.Body{Accepted: &accepted})
}
