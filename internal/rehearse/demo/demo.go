// Package demo runs the real service on simulated clusters. A script brings each cluster
// into a state worth seeing, and the dashboard can inject faults.
package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/quorum"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/service"
)

// Name is the first cluster, which follows the scenario or is left to the user.
const Name = Prefix + "simulated"

// Options are validated by the caller.
type Options struct {
	Clusters int
	Brokers  int    // of every cluster; 0: each has its own size
	Scenario string // one of Scenarios, or empty
	Speed    float64
	DataDir  string
	Log      *slog.Logger
}

// Demo is a service with its simulated clusters.
type Demo struct {
	Service  *service.Service
	clusters []*cluster
	log      *slog.Logger
}

// Open creates the clusters and the service. Nothing runs yet.
func Open(o Options) (*Demo, error) { return open(o, lineup(o)) }

func open(o Options, scripts []script) (*Demo, error) {
	d := &Demo{log: o.Log}
	var file config.File
	for _, s := range scripts {
		c := newCluster(s, o)
		if s.recorded {
			if err := c.restoreShowcase(o.DataDir); err != nil {
				return nil, fmt.Errorf("restore the journal of %s: %w", s.name, err)
			}
		}
		d.clusters, file.Migrations = append(d.clusters, c), append(file.Migrations, c.migration(o.Clusters))
	}
	var err error
	d.Service, err = service.OpenWith(service.Options{File: file, DataDir: o.DataDir, Log: o.Log,
		QuorumHealth: func(name string) quorum.Health { return d.cluster(name).quorumHealth() },
		ServerLog:    func(name string, id int32, most int) []string { return d.cluster(name).sim.ServerLog(id, most) }},
		func(m config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
			life := d.cluster(m.Name).sim.Live(simcluster.RecordFunc(record), blobs)
			deps := orchestrate.Deps{Observer: life, Executor: life, Canary: life}
			if m.Name != Name {
				deps.Log = slog.New(slog.DiscardHandler) // or the instructions scroll out of the terminal
			}
			return deps
		})
	if err != nil {
		return nil, err
	}
	for _, c := range d.clusters {
		c.machine, _ = d.Service.Machine(c.name)
	}
	return d, nil
}

// Play runs the scripts beside the running service, until they or ctx have ended.
func (d *Demo) Play(ctx context.Context) {
	var wg sync.WaitGroup
	for _, c := range d.clusters {
		wg.Go(func() {
			if err := c.play(ctx); err != nil && ctx.Err() == nil && !errors.Is(err, errTakenOver) {
				d.log.Warn("the demo script has stopped", "cluster", c.name, "error", err.Error())
			}
		})
	}
	wg.Wait()
}

// cluster is only asked for names that the service knows.
func (d *Demo) cluster(name string) *cluster {
	return d.clusters[slices.IndexFunc(d.clusters, func(c *cluster) bool { return c.name == name })]
}

// cluster is a simulated cluster with its script.
type cluster struct {
	script
	sim     *simcluster.Cluster
	machine *orchestrate.Machine
	speed   float64

	mu       sync.Mutex
	injected []string // since the last repair
}

// rollByRackAbove keeps a roll of a large cluster short enough to watch.
const rollByRackAbove = 100

func newCluster(s script, o Options) *cluster {
	s.brokers = cmp.Or(o.Brokers, s.brokers, 3)
	options := simcluster.Options{Name: s.name, Domain: "." + strings.TrimPrefix(s.name, Prefix), ClusterID: fmt.Sprintf("simulatedDemo%08xA", crc32.ChecksumIEEE([]byte(s.name))), Brokers: s.brokers, Topics: topics(s.brokers),
		Soak: cmp.Or(s.soak, 30*time.Second), Restart: s.restart, From: s.upgradeFrom, Speed: o.Speed, Seed: uint64(time.Now().UnixNano())}
	if s.brokers > rollByRackAbove {
		options.ByRack, options.Racks = true, 10
	}
	c := &cluster{script: s, sim: simcluster.New(options), speed: o.Speed}
	c.setFindings(nil)
	c.sim.StartApplication()
	c.sim.LifelikeCanary()
	if s.prepare != nil {
		s.prepare(c)
	}
	return c
}

// topics give every broker some partitions. Replicas go to consecutive brokers, which are
// in different racks as long as the assignment does not wrap around.
func topics(brokers int) []simcluster.Topic {
	if brokers == 3 {
		return nil // the simulator's own
	}
	var out []simcluster.Topic
	for _, name := range []string{"orders", "payments", "shipments", "clicks"} {
		out = append(out, simcluster.Topic{Name: name, Partitions: brokers - 2, Replicas: 3, MinISR: 2})
	}
	return out
}

func (c *cluster) migration(clusters int) config.Migration {
	m := c.sim.Migration()
	m.Simulated, m.After, m.Windows, m.Nodes = true, c.after, c.windows, slices.Clone(m.Nodes)
	m.Roll.RestartTime = time.Duration(float64(cmp.Or(c.restart, 5*time.Second)) / c.speed)
	for i, n := range m.Nodes {
		m.Nodes[i].Commands.Start = c.startCommand(n.ID) // the status recommends it for a node that is down
	}
	// Polls bound how fast a script reaches its state, but cost more with each broker and cluster.
	m.Gates.PollInterval, m.Gates.GoodPolls = max(c.poll, 250*time.Millisecond, time.Duration(max(c.brokers, 10*clusters))*time.Millisecond), 1
	return m
}
