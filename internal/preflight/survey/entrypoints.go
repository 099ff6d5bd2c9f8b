package survey

import (
	"context"
	"fmt"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
)

// reuseTrial is long, because a trial creates containers and a cluster may wait for months. A
// change of the StatefulSet, of the Compose service or of a file repeats it at once.
const reuseTrial = 24 * time.Hour

// servicesAtOnce is for one host, which also runs brokers.
const servicesAtOnce = 2

type triedEntrypoint struct {
	inputs string
	faults facts.Fact[[]string]
}

func (t triedEntrypoint) validFor() time.Duration {
	switch faults, known := t.faults.Get(); {
	case !known:
		return reuseFaulty
	case len(faults) > 0:
		return intervalWithFindings
	}
	return reuseTrial
}

// entrypointSurvey runs the trials of one survey.
type entrypointSurvey struct {
	s      *findings.Survey
	memory *Cache
	now    time.Time
	coming func() map[int32][]planner.FutureFile
	mu     sync.Mutex // guards the maps of s
}

// entrypoints tries every future mode of each Compose service, and of the first broker in each
// StatefulSet, whose other pods have the same template.
func entrypoints(ctx context.Context, s *findings.Survey, memory *Cache, now time.Time) {
	if memory == nil {
		memory = new(Cache)
	}
	s.Entrypoints, s.StorageLosses = map[int32]facts.Fact[[]string]{}, map[int32]facts.Fact[[]string]{}
	e := &entrypointSurvey{s: s, memory: memory, now: now,
		coming: sync.OnceValue(func() map[int32][]planner.FutureFile { return memory.validations.plannedFiles(s.Migration, s.Snapshot) })}
	for _, set := range s.Sets {
		e.statefulSet(ctx, set)
	}
	turns, onHost := make(chan struct{}, machinesAtOnce), map[string]chan struct{}{}
	var wg sync.WaitGroup
	for _, n := range s.Migration.Nodes {
		if n.Composed() && !s.Machines[n.ID].OutOfReach() {
			if onHost[n.Access.Host] == nil {
				onHost[n.Access.Host] = make(chan struct{}, servicesAtOnce)
			}
			host := onHost[n.Access.Host]
			wg.Go(func() {
				defer panics.Contain(ctx)
				inTurn(host, func() { inTurn(turns, func() { e.service(ctx, n) }) })
			})
		}
	}
	wg.Wait()
}

func (e *entrypointSurvey) statefulSet(ctx context.Context, set findings.Set) {
	n := set.Nodes[0]
	seen, inspected := set.Seen.Get()
	file, _ := e.s.Snapshot.Files[n.ID].Get()
	if n.Role != cluster.Broker || !inspected || seen.Unsupported != "" || !file.Exists || file.Mode != cluster.ZK {
		return
	}
	e.try(n, fmt.Sprint(seen.Generation), "trial pods of the StatefulSet "+set.Name, func(clusterID string, files [][]byte) ([]string, error) {
		return remote.NewPod(n.Access.Pod, nil).Kube().TryEntrypoint(ctx, clusterID, files)
	})
}

func (e *entrypointSurvey) service(ctx context.Context, n config.Node) {
	files := e.files(n)
	if len(files) == 0 {
		return // other findings report the cause
	}
	var host remote.Node
	var seen deliver.Service
	losses := fact(ctx, "the Compose service "+n.Deliver.Service, func(ctx context.Context) (_ []string, err error) {
		if host, err = remote.Open(n.Access); err == nil {
			seen, err = deliver.InspectService(ctx, host, n, files[0])
		}
		return seen.Losses, err
	})
	e.set(e.s.StorageLosses, n, losses)
	if !losses.Known() || !e.s.NeedsTrialContainer(n) {
		return
	}
	file, _ := e.s.Snapshot.Files[n.ID].Get()
	e.try(n, seen.Digest, "trial containers of the service "+n.Deliver.Service, func(clusterID string, files [][]byte) ([]string, error) {
		return deliver.TryEntrypoint(ctx, host, n, clusterID, file.Exists, files)
	})
}

// files are the node's present file, if it has one, and its future ones.
func (e *entrypointSurvey) files(n config.Node) [][]byte {
	file, _ := e.s.Snapshot.Files[n.ID].Get()
	return presentAndFuture(file, e.coming()[n.ID])
}

// try calls run unless it has a recent result for the same definition and files.
func (e *entrypointSurvey) try(n config.Node, definition, source string, run func(clusterID string, files [][]byte) ([]string, error)) {
	clusterID, identified := e.s.Snapshot.ClusterID.Get()
	if coming := e.coming()[n.ID]; !identified || len(coming) == 0 || coming[len(coming)-1].Mode != cluster.KRaft {
		e.set(e.s.Entrypoints, n, facts.Unknown[[]string]("the node's future properties files cannot be rendered", n.Name(), e.now))
		return
	}
	files, inputs := e.files(n), definition
	for _, file := range files {
		inputs += planner.Hash(file)
	}
	stored, _ := e.memory.entrypoints.Load(n.ID)
	last, _ := stored.(triedEntrypoint)
	if last.inputs != inputs || e.now.Sub(last.faults.Begun()) >= last.validFor() {
		faults, err := run(clusterID, files)
		last = triedEntrypoint{inputs, factOf(faults, source, e.now, err)}
		e.memory.entrypoints.Store(n.ID, last)
	}
	e.set(e.s.Entrypoints, n, last.faults)
}

func (e *entrypointSurvey) set(results map[int32]facts.Fact[[]string], n config.Node, f facts.Fact[[]string]) {
	e.mu.Lock()
	defer e.mu.Unlock()
	results[n.ID] = f
}
