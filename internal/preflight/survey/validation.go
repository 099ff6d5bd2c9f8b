package survey

import (
	"context"
	"crypto/sha256"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// maxConcurrentValidations limits how many hosts validate at once. Each host validates one file at
// a time, because a validation uses a CPU for one or two seconds.
const maxConcurrentValidations = machinesAtOnce

// readings uses Kafka to validate the nodes' current and planned properties files before any node
// is stopped.
func readings(ctx context.Context, s *findings.Survey, cache *Cache, now time.Time) {
	if cache == nil {
		cache = new(Cache)
	}
	validations := &cache.validations
	planned := validations.plannedFiles(s.Migration, s.Snapshot)
	s.Readings = map[int32][]findings.Reading{}
	byHost := map[string][]config.Node{}
	validators := selectValidators(*s)
	for _, n := range s.Migration.Nodes {
		if k, ok := validators[n.ID]; ok {
			host := k.node.Host
			if k.node.Access.IsLocal() {
				host = "this machine"
			}
			byHost[host] = append(byHost[host], n)
		}
	}
	sem := make(chan struct{}, maxConcurrentValidations)
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, nodes := range byHost {
		wg.Go(func() {
			defer panics.Contain(ctx)
			inTurn(sem, func() {
				for _, n := range nodes {
					file, _ := s.Snapshot.Files[n.ID].Get()
					if validators[n.ID].borrowed {
						file = facts.File{} // the file may be partial until the plan completes it
					}
					files := planned[n.ID]
					if api, _ := s.Snapshot.API[validators[n.ID].node.ID].Get(); s.Migration.Journey() && api.Series != cluster.Bridge {
						files = nil // they target 3.9, and an older Kafka rejects some valid ones
						if v, ok := cluster.ParseVersion(api.Series); ok && !v.AtLeast(2, 8) {
							continue // it has no storage tool; the start check validates the file with 3.9
						}
					}
					results := validateNode(file, files, func(file []byte) facts.Fact[string] { return validations.validate(ctx, validators[n.ID], n, file, now) })
					mu.Lock()
					s.Readings[n.ID] = results
					mu.Unlock()
				}
			})
		})
	}
	wg.Wait()
}

// selectValidators chooses a Kafka installation for each node. A running node uses its own. A
// controller that is not running yet borrows a broker's.
func selectValidators(s findings.Survey) map[int32]validator {
	out := map[int32]validator{}
	var brokers []validator
	for _, n := range s.Migration.Nodes {
		seen := s.Machines[n.ID]
		p, ok := seen.Process.Get()
		inside, inContainer := insideOf(n, seen)
		if inContainer {
			p, ok = seen.Contained.Get() // the process's paths are valid only inside the container
		}
		if !ok || p.ClassPath == "" {
			continue
		}
		conn, err := remote.Open(n.Access)
		if err != nil {
			continue
		}
		api, _ := s.Snapshot.API[n.ID].Get()
		out[n.ID] = validator{series: api.Series, looker: looker{machine: conn, node: n}, execPrefix: inside, process: p}
		if n.Role == cluster.Broker {
			brokers = append(brokers, out[n.ID])
		}
	}
	next := 0
	for _, n := range s.Migration.Nodes {
		if _, runs := out[n.ID]; !runs && n.Role == cluster.Controller && len(brokers) > 0 {
			k := brokers[next%len(brokers)]
			k.borrowed = true
			out[n.ID] = k
			next++
		}
	}
	return out
}

// validateNode validates a node's files with as few runs as possible. For a ZooKeeper-mode broker,
// it validates the migration-mode file, and the current file only to attribute a rejection. It
// stops at the first rejection, because later files contain the same lines.
func validateNode(current facts.File, files []planner.FutureFile, validate func([]byte) facts.Fact[string]) []findings.Reading {
	if current.Exists && (current.Mode != cluster.ZK || len(files) == 0) {
		files = slices.Insert(slices.Clone(files), 0, planner.FutureFile{File: current.Content})
	}
	var out []findings.Reading
	for _, f := range files {
		r := findings.Reading{Mode: f.Mode, Refusal: validate(f.File)}
		if isRejected(r) && f.Mode == cluster.ZKMigrating {
			if original := (findings.Reading{Refusal: validate(current.Content)}); isRejected(original) {
				r = original
			}
		}
		out = append(out, r)
		if isRejected(r) || !r.Refusal.Known() {
			break
		}
	}
	return out
}

// jarNames identifies the Kafka installation regardless of its directory.
func (k validator) jarNames() string {
	jars := strings.Split(k.process.ClassPath, ":")
	for i, jar := range jars {
		jars[i] = path.Base(jar)
	}
	return strings.Join(jars, ":")
}

func isRejected(r findings.Reading) bool {
	why, _ := r.Refusal.Get()
	return why != ""
}

// validationCache caches validation results by Kafka installation and file content. Neither changes
// while a migration waits.
type validationCache struct {
	mu       sync.Mutex
	files    map[[sha256.Size]byte]*validationEntry
	rendered planner.Memo
}

// validationEntry is the result for one file. Its lock is held during validation, so concurrent
// callers wait for the result.
type validationEntry struct {
	mu        sync.Mutex
	rejection facts.Fact[string]
	at        time.Time
}

const maxCachedValidations = 10_000

func (b *validationCache) plannedFiles(m config.Migration, snap facts.Snapshot) map[int32][]planner.FutureFile {
	b.mu.Lock()
	defer b.mu.Unlock()
	return planner.FutureFiles(m, snap, &b.rendered)
}

func (b *validationCache) entry(key string) *validationEntry {
	b.mu.Lock()
	defer b.mu.Unlock()
	sum := sha256.Sum256([]byte(key))
	r := b.files[sum]
	if r == nil {
		if b.files == nil || len(b.files) >= maxCachedValidations {
			b.files = map[[sha256.Size]byte]*validationEntry{}
		}
		r = new(validationEntry)
		b.files[sum] = r
	}
	return r
}

// validate returns the cached result for an equivalent file, or validates the file. If the
// validation gives no result, it is retried after an hour.
func (b *validationCache) validate(ctx context.Context, k validator, n config.Node, file []byte, now time.Time) facts.Fact[string] {
	text, ok := configgen.Covered(file)
	if !ok {
		return facts.Unknown[string]("it has placeholders in configs other than secrets", n.Name(), now)
	}
	r := b.entry(k.series + " " + k.jarNames() + "\n" + normalizeProperties(n, text))
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.rejection.Known() || !r.at.IsZero() && now.Sub(r.at) < intervalWhenClear {
		return r.rejection
	}
	rejection, err := k.validate(ctx, text)
	if ctx.Err() != nil {
		return facts.Unknown[string](ctx.Err().Error(), n.Name(), now) // not cached, so the next survey retries
	}
	r.rejection, r.at = factOf(rejection, n.Name(), now, err), now
	return r.rejection
}
