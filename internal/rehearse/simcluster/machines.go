package simcluster

import (
	"fmt"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// What follows lets a cluster's nodes have real folders and commands: see
// package simnodes. Who keeps them tells the cluster what was done there, and
// writes down what it did.

// News is what a node's machine shows of it.
type News struct {
	Node      int32
	Runs      bool     // its process exists
	Clean     bool     // the newest process ended by a clean shutdown
	Formatted bool     // its folders are, as far as the cluster knows
	Lines     []string // of Kafka's log since the last look, without their times
}

// News tells of each node, with what it logged after so many entries of its log.
// What a node that is gone logged last is told no later than its end.
func (c *Cluster) News(heard map[int32]int) []News {
	defer c.still()()
	out := make([]News, 0, len(c.cfg.Nodes))
	for _, cfg := range c.cfg.Nodes {
		n := c.nodes[cfg.ID]
		v := News{Node: n.ID, Runs: n.proc != nil, Clean: n.clean, Formatted: n.meta != nil}
		for _, ln := range n.lines[heard[n.ID]:] {
			v.Lines = append(v.Lines, ln.printed(n)...)
		}
		heard[n.ID] = len(n.lines)
		out = append(out, v)
	}
	return out
}

// Install gives a node that has run with its file for long another one.
func (c *Cluster) Install(id int32, file []byte) error {
	return c.on(id, func(n *node) error {
		n.file = newContent(file, n.Role)
		if n.proc != nil && n.file.bad == nil {
			n.proc.file, n.proc.mode, n.proc.level = n.file.data, n.file.mode, n.file.level
		}
		return n.file.bad
	})
}

// Start is a start command that finds this file, nil for none, and folders that
// are formatted or not. A node that runs is left alone.
func (c *Cluster) Start(id int32, file []byte, formatted bool) error {
	return c.on(id, func(n *node) error {
		if n.proc != nil {
			return nil
		}
		n.file = nil
		if file != nil {
			n.file = newContent(file, n.Role)
		}
		if !formatted && n.Role == cluster.Controller {
			c.forget(n)
		}
		n.startCommand(c)
		return nil
	})
}

// Stop is a stop command: the process ends later.
func (c *Cluster) Stop(id int32) error {
	return c.on(id, func(n *node) error { n.stopCommand(c); return nil })
}

// Kill ends a process at once.
func (c *Cluster) Kill(id int32) error {
	return c.on(id, func(n *node) error {
		if n.proc != nil {
			n.end(c, false)
		}
		return nil
	})
}

// Lose takes the folder of a controller that does not run.
func (c *Cluster) Lose(id int32) error {
	return c.on(id, func(n *node) error {
		if n.Role == cluster.Controller && n.proc == nil {
			c.forget(n)
		}
		return nil
	})
}

// Format is `kafka-storage format` of folders that hold nothing; it answers the
// id that the folder has from now on.
func (c *Cluster) Format(id int32, clusterID, release string) (folder string, err error) {
	err = c.on(id, func(n *node) error {
		level, err := configgen.FeatureLevel(release)
		if err != nil {
			return err
		}
		if n.Role != cluster.Controller {
			return fmt.Errorf("broker %d keeps its folders", id)
		}
		c.forget(n)
		n.format(clusterID, level)
		folder = n.meta.directoryID
		return nil
	})
	return folder, err
}

func (c *Cluster) on(id int32, do func(*node) error) error {
	defer c.hold()()
	n, ok := c.nodes[id]
	if !ok {
		return fmt.Errorf("no node %d", id)
	}
	return do(n)
}

// ClusterID is the id of the cluster.
func (c *Cluster) ClusterID() string { return c.id }
