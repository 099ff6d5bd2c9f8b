package simcluster

import (
	"fmt"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// The methods in this file let package simnodes back the simulated nodes with real directories and
// commands. That package forwards host operations to the cluster, and writes the resulting state to
// disk.

// News is the state of a node as seen on its host.
type News struct {
	Node      int32
	Runs      bool     // its process exists
	Clean     bool     // the last process shut down cleanly
	Formatted bool     // the simulator considers its log directories formatted
	Lines     []string // server log lines since the last call, without timestamps
}

// News returns the state of each node and the log entries after its cursor, and advances the
// cursors. The last lines of a process are reported no later than its exit.
func (c *Cluster) News(cursors map[int32]int) []News {
	defer c.still()()
	out := make([]News, 0, len(c.cfg.Nodes))
	for _, cfg := range c.cfg.Nodes {
		n := c.nodes[cfg.ID]
		v := News{Node: n.ID, Runs: n.proc != nil, Clean: n.clean, Formatted: n.meta != nil}
		for _, ln := range n.lines[cursors[n.ID]:] {
			v.Lines = append(v.Lines, ln.render(n)...)
		}
		cursors[n.ID] = len(n.lines)
		out = append(out, v)
	}
	return out
}

// Install replaces a node's properties file, as if the node had been started with it.
func (c *Cluster) Install(id int32, file []byte) error {
	return c.withNode(id, func(n *node) error {
		n.file = newContent(file, n.Role)
		if n.proc != nil && n.file.bad == nil {
			n.proc.file, n.proc.mode, n.proc.level = n.file.data, n.file.mode, n.file.level
		}
		return n.file.bad
	})
}

// Start simulates a start command with the given properties file (nil if it is missing) and log
// directory state. It does nothing if the node is running.
func (c *Cluster) Start(id int32, file []byte, formatted bool) error {
	return c.withNode(id, func(n *node) error {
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

// Stop simulates a stop command. The process exits later.
func (c *Cluster) Stop(id int32) error {
	return c.withNode(id, func(n *node) error { n.stopCommand(c); return nil })
}

// Kill terminates a process immediately.
func (c *Cluster) Kill(id int32) error {
	return c.withNode(id, func(n *node) error {
		if n.proc != nil {
			n.end(c, false)
		}
		return nil
	})
}

// Lose deletes the log directory of a stopped controller.
func (c *Cluster) Lose(id int32) error {
	return c.withNode(id, func(n *node) error {
		if n.Role == cluster.Controller && n.proc == nil {
			c.forget(n)
		}
		return nil
	})
}

// Format simulates `kafka-storage format` on empty directories and returns the new directory ID.
func (c *Cluster) Format(id int32, clusterID, release string) (directoryID string, err error) {
	err = c.withNode(id, func(n *node) error {
		level, err := configgen.FeatureLevel(release)
		if err != nil {
			return err
		}
		if n.Role != cluster.Controller {
			return fmt.Errorf("broker %d keeps its folders", id)
		}
		c.forget(n)
		n.format(clusterID, level)
		directoryID = n.meta.directoryID
		return nil
	})
	return directoryID, err
}

func (c *Cluster) withNode(id int32, do func(*node) error) error {
	defer c.hold()()
	n, ok := c.nodes[id]
	if !ok {
		return fmt.Errorf("no node %d", id)
	}
	return do(n)
}

// ClusterID returns the ID of the cluster.
func (c *Cluster) ClusterID() string { return c.id }
