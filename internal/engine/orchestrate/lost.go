package orchestrate

import (
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// maxPartitions bounds how many partitions of a lost broker the journal names.
const maxPartitions = 1000

// acceptLost returns the entry for a person's word that a broker is lost. The facts must show
// it gone: a broker that only hangs would come back in a mode nobody plans for.
func (c *commander) acceptLost(r request, n cluster.Node) (*record.Accepted, error) {
	switch gone, why := gates.Gone(c.eval.Snapshot, n); {
	case c.rec.state.Nodes[n.ID].Lost:
		return nil, nil
	case n.Role != cluster.Broker:
		return nil, refuse("not-a-broker", 3, "controller %d cannot be accepted as lost, because the quorum needs it: bring it back or replace it", n.ID)
	case strings.TrimSpace(r.Reason) == "":
		return nil, refuse("no-reason", 2, "accepting a broker as lost requires --reason")
	case len(c.run.busy) > 0:
		return nil, refuse("in-the-middle", 3, "nodes are restarting (%s): repeat the command when they are back", strings.Join(c.run.busyNames(), ", "))
	case !gone:
		return nil, refuse("not-lost", 3, "rejected: %s", why)
	}
	md, _ := c.eval.Snapshot.Metadata.Get()
	subjects := append([]string{n.Name()}, gates.OnBroker(md, n.ID)...)
	return &record.Accepted{Gate: gates.NoOtherDown,
		Subjects: subjects[:min(len(subjects), maxPartitions)], Reason: r.Reason, Lost: []int32{n.ID}}, nil
}

// nodeNamed finds the node that "broker-3" or "broker 3" names.
func (e *evaluator) nodeNamed(name string) (cluster.Node, bool) {
	for _, n := range e.cfg.Inventory().Nodes() {
		if name == n.Name() || name == strings.ReplaceAll(n.Name(), " ", "-") {
			return n, true
		}
	}
	return cluster.Node{}, false
}
