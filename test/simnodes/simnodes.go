// Package simnodes gives each node of a simulated cluster a machine: a folder
// with a properties file, log folders and Kafka's log, and commands that start,
// stop, format and kill it. What observes and executes for real finds there what
// it finds on a host. The processes of the nodes alone are simulated.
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

// lookEvery is how late a node's log and its end show on the disk.
const lookEvery = 20 * time.Millisecond

// Nodes are the machines of one cluster.
type Nodes struct {
	c      *simcluster.Cluster
	dir    string
	nodes  map[int32]machine
	orders *os.File // commands write to it what they want
	end    context.CancelFunc
	ended  sync.WaitGroup

	mu    sync.Mutex         // held while the disk is brought up to the cluster
	heard map[int32]int      // entries of each node's log that are on the disk
	lives map[int32]*os.File // of nodes that run; closing one ends its process
	err   error              // the first that kept the disk from showing the cluster
}

// Make lays out a folder for each node below dir and listens for their commands.
func Make(c *simcluster.Cluster, dir string) (*Nodes, error) {
	n := &Nodes{c: c, dir: dir, nodes: map[int32]machine{}, heard: map[int32]int{}, lives: map[int32]*os.File{}}
	m := c.Migration()
	for _, cfg := range m.Nodes {
		n.nodes[cfg.ID] = machine{id: cfg.ID, role: cfg.Role, dir: filepath.Join(dir, fmt.Sprintf("%s-%d", cfg.Role, cfg.ID))}
		if err := n.nodes[cfg.ID].lay(c.ClusterID()); err != nil {
			return nil, fmt.Errorf("lay out node %d: %w", cfg.ID, err)
		}
	}
	if err := n.install(m); err != nil {
		return nil, err
	}
	if err := n.listen(); err != nil {
		return nil, fmt.Errorf("listen for commands: %w", err)
	}
	if n.look(); n.err != nil {
		return nil, n.err
	}
	ctx, cancel := context.WithCancel(context.Background())
	n.end = cancel
	n.ended.Go(func() { n.obey(ctx) })
	n.ended.Go(func() { n.write(ctx) })
	return n, nil
}

// Describe fills in what migrations.yaml says of the nodes: properties, log
// folders, logs, commands and access. The brokers' files are made for the
// ZooKeeper and the hosts that m names, so it comes last and before the service.
func (n *Nodes) Describe(m *config.Migration) error {
	for i := range m.Nodes {
		at, ok := n.nodes[m.Nodes[i].ID]
		if !ok {
			return fmt.Errorf("no node %d", m.Nodes[i].ID)
		}
		at.describe(&m.Nodes[i], n.script())
	}
	return n.install(*m)
}

func (n *Nodes) java() string { return filepath.Join(n.dir, "java") }

// install gives every broker its file from before the migration.
func (n *Nodes) install(m config.Migration) error {
	for _, cfg := range m.Nodes {
		if cfg.Role != cluster.Broker {
			continue
		}
		file := n.nodes[cfg.ID].original(cfg, m.ZooKeeper.Connect)
		err := os.WriteFile(n.nodes[cfg.ID].properties(), file, 0o640)
		if err = errors.Join(err, n.c.Install(cfg.ID, file)); err != nil {
			return fmt.Errorf("the file of broker %d: %w", cfg.ID, err)
		}
	}
	return nil
}

// Close ends the listening and all processes; the folders stay. The error is what kept the disk
// from showing the cluster.
func (n *Nodes) Close() error {
	n.end()
	err := n.orders.Close()
	n.ended.Wait()
	for _, life := range n.lives {
		err = errors.Join(err, life.Close())
	}
	return errors.Join(n.err, err)
}
