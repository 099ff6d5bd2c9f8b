// Package simnodes gives each node of a simulated cluster a host: a directory with a properties
// file, log directories and a server log, and commands that start, stop, format and kill the node.
// The real observer and executor use it like a real host. Only the nodes' processes are simulated.
package simnodes

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// syncInterval is the longest delay before a node's log lines and exit appear on disk.
const syncInterval = 20 * time.Millisecond

// Nodes manages the hosts of one cluster.
type Nodes struct {
	c        *simcluster.Cluster
	dir      string
	nodes    map[int32]host
	requests *os.File // pipe to which commands write their requests
	cancel   context.CancelFunc
	wg       sync.WaitGroup

	mu         sync.Mutex         // held while the disk is synced with the cluster
	synced     map[int32]int      // number of each node's log entries that are on disk
	keepalives map[int32]*os.File // pipes of running nodes; closing one stops the process
	err        error              // first error from syncing the disk
}

// Make creates a directory for each node under dir and listens for the nodes' commands.
func Make(c *simcluster.Cluster, dir string) (*Nodes, error) {
	n := &Nodes{c: c, dir: dir, nodes: map[int32]host{}, synced: map[int32]int{}, keepalives: map[int32]*os.File{}}
	m := c.Migration()
	for _, cfg := range m.Nodes {
		n.nodes[cfg.ID] = host{id: cfg.ID, role: cfg.Role, dir: filepath.Join(dir, fmt.Sprintf("%s-%d", cfg.Role, cfg.ID))}
		if err := n.nodes[cfg.ID].createDirs(c.ClusterID()); err != nil {
			return nil, fmt.Errorf("lay out node %d: %w", cfg.ID, err)
		}
	}
	if err := n.install(m); err != nil {
		return nil, err
	}
	if err := n.listen(); err != nil {
		return nil, fmt.Errorf("listen for commands: %w", err)
	}
	if n.syncDisk(); n.err != nil {
		return nil, n.err
	}
	ctx, cancel := context.WithCancel(context.Background())
	n.cancel = cancel
	n.wg.Go(func() { n.serveCommands(ctx) })
	n.wg.Go(func() { n.syncLoop(ctx) })
	return n, nil
}

// Describe fills in the nodes' properties, log directories, server logs, commands and access. It
// generates the brokers' files from the ZooKeeper address and hosts in m, so call it after those
// are set and before the service starts.
func (n *Nodes) Describe(m *config.Migration) error {
	for i := range m.Nodes {
		h, ok := n.nodes[m.Nodes[i].ID]
		if !ok {
			return fmt.Errorf("no node %d", m.Nodes[i].ID)
		}
		h.describe(&m.Nodes[i], n.script())
	}
	return n.install(*m)
}

func (n *Nodes) java() string { return filepath.Join(n.dir, "java") }

// install writes every broker's original properties file.
func (n *Nodes) install(m config.Migration) error {
	for _, cfg := range m.Nodes {
		if cfg.Role != cluster.Broker {
			continue
		}
		file := n.nodes[cfg.ID].originalProperties(cfg, m.ZooKeeper.Connect)
		err := os.WriteFile(n.nodes[cfg.ID].properties(), file, 0o640)
		if err = errors.Join(err, n.c.Install(cfg.ID, file)); err != nil {
			return fmt.Errorf("the file of broker %d: %w", cfg.ID, err)
		}
	}
	return nil
}

// Close stops the listener and all processes, but keeps the directories. The result includes the
// first error from syncing the disk.
func (n *Nodes) Close() error {
	n.cancel()
	err := n.requests.Close()
	n.wg.Wait()
	for _, pipe := range n.keepalives {
		err = errors.Join(err, pipe.Close())
	}
	return errors.Join(n.err, err)
}
