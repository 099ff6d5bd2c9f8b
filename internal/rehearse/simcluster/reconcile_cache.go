package simcluster

import "slices"

// ruled caches the active controller's view at its last pass over all partitions. While that view
// is unchanged, only the partitions in moved are evaluated again. This matters in a large cluster,
// where thousands of replicas rejoin the ISR one at a time.
type ruled struct {
	by      actor
	changes int
	brokers []brokerState
	moved   []follower
}

// brokerState contains the properties of a broker that affect leaders and ISRs.
type brokerState struct {
	serial                                                 int // identifies the process; 0 if there is none
	alive, drained, ready, stopping, freezes, slow, frozen bool
}

// same reports whether the cached view is still valid, and stores the current controller and broker
// states.
func (r *ruled) same(c *Cluster, by actor) bool {
	current := make([]brokerState, len(c.brokers()))
	for i, n := range c.brokers() {
		current[i] = brokerState{alive: c.alive(n.ID, by), slow: n.slow, frozen: n.frozen}
		if p := n.proc; p != nil {
			current[i].serial, current[i].drained, current[i].ready, current[i].stopping, current[i].freezes = p.serial, p.drained, p.ready, p.stopping, p.freezes
		}
	}
	same := r.by == by && r.changes == c.changes && slices.Equal(r.brokers, current)
	r.by, r.brokers = by, current
	return same
}

// move records that only one partition has changed since the change counter had the value since.
func (r *ruled) move(c *Cluster, f follower, since int) {
	r.moved = append(r.moved, f)
	if r.changes == since {
		r.changes = c.changes
	}
}
