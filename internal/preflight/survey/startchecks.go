package survey

import (
	"context"
	"fmt"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
	"migrator/internal/remote/startcheck"
)

// A start check costs the node a JVM start, so the service reuses its result.
const (
	reuseClean  = time.Hour
	reuseFaulty = time.Minute
)

// startChecksAtOnce are hosts. Each runs one check at a time.
const startChecksAtOnce = 64

// checkedStarts remembers results by node, version, process and file.
type checkedStarts struct {
	mu      sync.Mutex
	results map[string]checkedStart // by node and version
}

type checkedStart struct {
	inputs string
	result facts.Fact[facts.StartCheck]
}

// startChecks asks each node whether it would start with the versions in its `software`.
func startChecks(ctx context.Context, s *findings.Survey, memory *Cache, now time.Time) {
	if !s.Migration.Journey() {
		return
	}
	if memory == nil {
		memory = new(Cache)
	}
	files := map[string]map[int32][]byte{}
	for _, series := range []string{cluster.Bridge, cluster.Series4} {
		files[series] = memory.validations.filesFor(s.Migration, s.Snapshot, series)
	}
	byHost := map[string][]config.Node{}
	for _, n := range s.Migration.Nodes {
		if s.Machines[n.ID].Way.Known() {
			byHost[n.Host] = append(byHost[n.Host], n)
		}
	}
	s.Starts = map[int32]map[string]facts.Fact[facts.StartCheck]{}
	turns := make(chan struct{}, startChecksAtOnce)
	var wg sync.WaitGroup
	for _, nodes := range byHost {
		results := make([]map[string]facts.Fact[facts.StartCheck], len(nodes))
		for i, n := range nodes {
			results[i] = map[string]facts.Fact[facts.StartCheck]{}
			s.Starts[n.ID] = results[i]
		}
		wg.Go(func() {
			defer panics.Contain(ctx)
			inTurn(turns, func() {
				for i, n := range nodes {
					seen := s.Machines[n.ID]
					process, _ := seen.Process.Get()
					for j, software := range n.Software {
						if present, ok := seen.Software[j].Get(); !ok || present.Missing != "" {
							continue // MIG441
						}
						r := startcheck.RequestFor(s.Migration, s.Snapshot, n, software, files[cluster.Series(software.Version)][n.ID])
						results[i][software.Version] = memory.starts.check(ctx, r, process.PID, now)
					}
				}
			})
		})
	}
	wg.Wait()
}

func (c *checkedStarts) check(ctx context.Context, r startcheck.Request, pid string, now time.Time) facts.Fact[facts.StartCheck] {
	key, inputs := r.Node.Name()+" "+r.Software.Version, fmt.Sprint(pid, r.Done, planner.Hash(r.File))
	c.mu.Lock()
	last := c.results[key]
	c.mu.Unlock()
	if found, ok := last.result.Get(); ok && last.inputs == inputs {
		if age := now.Sub(last.result.Begun()); age < reuseFaulty || age < reuseClean && len(found.Faults) == 0 && found.NotRun == "" {
			return last.result
		}
	}
	var found facts.StartCheck
	host, err := remote.Open(r.Node.Access)
	if err == nil {
		found, err = startcheck.Check(ctx, host, r)
	}
	if err != nil {
		return facts.Unknown[facts.StartCheck](sanitize.Cause(err.Error()), key, now)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.results == nil {
		c.results = map[string]checkedStart{}
	}
	c.results[key] = checkedStart{inputs, facts.Known(found, key, now)}
	return c.results[key].result
}

func (b *validationCache) filesFor(m config.Migration, snap facts.Snapshot, series string) map[int32][]byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	return planner.FilesFor(m, snap, series, &b.rendered)
}
