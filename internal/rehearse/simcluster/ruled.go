package simcluster

import "slices"

// ruled is what the acting controller knew when it last saw to each partition.
// While that holds, only partitions that moved meanwhile need another look: in a
// large cluster thousands of replicas come back one by one.
type ruled struct {
	by      actor
	changes int
	brokers []standing
	moved   []follower
}

// standing is all of a broker that decides on leaders and in sync replicas.
type standing struct {
	serial                                                 int // of its process; 0: none
	alive, drained, ready, stopping, freezes, slow, frozen bool
}

// same says whether it still holds, and notes what does now.
func (r *ruled) same(c *Cluster, by actor) bool {
	now := make([]standing, len(c.brokers()))
	for i, n := range c.brokers() {
		now[i] = standing{alive: c.alive(n.ID, by), slow: n.slow, frozen: n.frozen}
		if p := n.proc; p != nil {
			now[i].serial, now[i].drained, now[i].ready, now[i].stopping, now[i].freezes = p.serial, p.drained, p.ready, p.stopping, p.freezes
		}
	}
	same := r.by == by && r.changes == c.changes && slices.Equal(r.brokers, now)
	r.by, r.brokers = by, now
	return same
}

// move notes that a partition alone changed since so many changes.
func (r *ruled) move(c *Cluster, f follower, since int) {
	r.moved = append(r.moved, f)
	if r.changes == since {
		r.changes = c.changes
	}
}
