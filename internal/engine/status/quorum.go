package status

import (
	"fmt"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/quorum"
)

// quorumOf is nil before brokers use the quorum, and while a plan has a controller stopped.
func quorumOf(in Input) *quorum.Summary {
	if !in.Seen || len(in.Snapshot.Quorum) == 0 || in.State.Phase.Index() <= cluster.Initial.Index() || anyController(&in, in.State.Stopped()) {
		return nil
	}
	return new(in.Pulse.Judge(in.Snapshot, in.Inventory.Controllers))
}

// quorumTrouble comes before the nodes that are down: where a majority is missing, or was
// recovered, "start them" can be the wrong advice.
func quorumTrouble(in Input, q *quorum.Summary) Cause {
	if q == nil {
		return Cause{}
	}
	c := Cause{ID: "quorum", urgent: true, Why: fmt.Sprintf("%d of %d controllers are in the quorum, and %d are needed", q.Alive, q.Configured, q.Needed), Gates: []string{gates.Inventory, gates.NoOtherDown, gates.QuorumFormed},
		ToDo: "Do not restart brokers. Run `migrator quorum status " + in.Name + "`."}
	switch {
	case q.Recovery != "":
		if c.Headline = "The controller quorum has lost its majority."; in.State.Phase != cluster.Finalize {
			c.ToDo += " After the metadata migration, a revert also needs the quorum."
		}
	case q.Verdict.Commits() && q.Configured < len(in.Inventory.Controllers):
		c.Headline, c.Gates = "Not every controller is a voter.", append(c.Gates, gates.FilesOurs)
	}
	return c
}
