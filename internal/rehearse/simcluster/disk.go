package simcluster

import "errors"

// HideDisk makes a node's log directories unreadable whenever it is stopped, like those of a container.
func (c *Cluster) HideDisk(id int32, hidden bool) {
	defer c.hold()()
	c.nodes[id].diskHidden = hidden
}

func (n *node) diskError() error {
	if n.diskHidden && n.proc == nil {
		return errors.New("the container is not running")
	}
	return nil
}
