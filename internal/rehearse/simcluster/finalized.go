package simcluster

import (
	"time"
)

// Finalize brings a new cluster to the end of its migration at once. files has each node's final
// properties file.
func (c *Cluster) Finalize(files map[int32][]byte) {
	c.Advance()
	c.skipAhead(time.Minute)
	for _, nodes := range [][]*node{c.brokers(), c.controllers()} {
		c.restartWith(nodes, files)
		c.skipAhead(time.Minute)
	}
}

func (c *Cluster) restartWith(nodes []*node, files map[int32][]byte) {
	defer c.hold()()
	for _, n := range nodes {
		n.file = newContent(files[n.ID], n.Role)
		n.end(c, true)
		n.bootInstantly(c)
	}
}

// skipAhead makes everything happen now that is due within d of the cluster's own time.
func (c *Cluster) skipAhead(d time.Duration) {
	defer c.hold()()
	for i, e := range c.agenda {
		c.agenda[i].at = e.at.Add(-c.scaled(d))
	}
	c.settle()
}
