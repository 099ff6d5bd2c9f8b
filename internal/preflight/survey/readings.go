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
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// maxConcurrentReaders are hosts. On each one file is read at a time: a reading takes a
// processor for a second or two.
const maxConcurrentReaders = 16

// readings has Kafka itself read the nodes' files and those that the migration is
// going to write, before anything is stopped for them.
func readings(ctx context.Context, s *findings.Survey, memory *Cache, now time.Time) {
	if memory == nil {
		memory = new(Cache)
	}
	said := &memory.said
	coming := said.coming(s.Migration, s.Snapshot)
	s.Readings = map[int32][]findings.Reading{}
	byHost := map[string][]config.Node{}
	readers := readersOf(*s)
	for _, n := range s.Migration.Nodes {
		if k, ok := readers[n.ID]; ok {
			host := k.node.Host
			if k.node.Access.IsLocal() {
				host = "this machine"
			}
			byHost[host] = append(byHost[host], n)
		}
	}
	turns := make(chan struct{}, maxConcurrentReaders)
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, nodes := range byHost {
		wg.Go(func() {
			defer panics.Contain(ctx)
			inTurn(turns, func() {
				for _, n := range nodes {
					file, _ := s.Snapshot.Files[n.ID].Get()
					if readers[n.ID].lent {
						file = facts.File{} // the plan completes it: before that it may be a part
					}
					files := coming[n.ID]
					if reader, _ := s.Snapshot.API[readers[n.ID].node.ID].Get(); s.Migration.Journey() && reader.Series != cluster.Bridge {
						files = nil // they are for 3.9: an older Kafka refuses some that are right
						if v, ok := cluster.ParseVersion(reader.Series); ok && !v.AtLeast(2, 8) {
							continue // it has no storage tool; the start check validates the file with 3.9
						}
					}
					read := readNode(file, files, func(file []byte) facts.Fact[string] { return said.ask(ctx, readers[n.ID], n, file, now) })
					mu.Lock()
					s.Readings[n.ID] = read
					mu.Unlock()
				}
			})
		})
	}
	wg.Wait()
}

// readersOf are the Kafkas that read each node's files: the node's own, or a
// broker's where it does not run yet, as controllers before the migration.
func readersOf(s findings.Survey) map[int32]kafka {
	out := map[int32]kafka{}
	var brokers []kafka
	for _, n := range s.Migration.Nodes {
		seen := s.Machines[n.ID]
		p, ok := seen.Process.Get()
		inside, contained := insideOf(n, seen)
		if contained {
			p, ok = seen.Contained.Get() // the machine sees the same process with paths that it does not have
		}
		if !ok || p.ClassPath == "" {
			continue
		}
		machine, err := remote.Open(n.Access)
		if err != nil {
			continue
		}
		out[n.ID] = kafka{looker: looker{machine: machine, node: n}, inside: inside, process: p}
		if n.Role == cluster.Broker {
			brokers = append(brokers, out[n.ID])
		}
	}
	next := 0
	for _, n := range s.Migration.Nodes {
		if _, runs := out[n.ID]; !runs && n.Role == cluster.Controller && len(brokers) > 0 {
			k := brokers[next%len(brokers)]
			k.lent = true
			out[n.ID] = k
			next++
		}
	}
	return out
}

// readNode asks as little as tells all. The file of a broker in ZooKeeper mode is read
// with the lines that migration mode adds, and by itself only to see whose fault a
// refusal is. Only the first one is told: later files have the same lines.
func readNode(now facts.File, files []planner.FutureFile, ask func([]byte) facts.Fact[string]) []findings.Reading {
	if now.Exists && (now.Mode != cluster.ZK || len(files) == 0) {
		files = slices.Insert(slices.Clone(files), 0, planner.FutureFile{File: now.Content})
	}
	var out []findings.Reading
	for _, f := range files {
		r := findings.Reading{Mode: f.Mode, Refusal: ask(f.File)}
		if refused(r) && f.Mode == cluster.ZKMigrating {
			if own := (findings.Reading{Refusal: ask(now.Content)}); refused(own) {
				r = own
			}
		}
		out = append(out, r)
		if refused(r) || !r.Refusal.Known() {
			break
		}
	}
	return out
}

// jars name the software, wherever it lies.
func (k kafka) jars() string {
	jars := strings.Split(k.process.ClassPath, ":")
	for i, jar := range jars {
		jars[i] = path.Base(jar)
	}
	return strings.Join(jars, ":")
}

func refused(r findings.Reading) bool {
	why, _ := r.Refusal.Get()
	return why != ""
}

// readBefore is what Kafka said of files, by software and content: neither changes
// while a migration waits.
type readBefore struct {
	mu       sync.Mutex
	files    map[[sha256.Size]byte]*reading
	rendered planner.Memo
}

// reading is one file's. Its lock is held while Kafka reads: others wait for the answer.
type reading struct {
	mu      sync.Mutex
	refusal facts.Fact[string]
	at      time.Time
}

const maxReadings = 10_000

func (b *readBefore) coming(m config.Migration, snap facts.Snapshot) map[int32][]planner.FutureFile {
	b.mu.Lock()
	defer b.mu.Unlock()
	return planner.FutureFiles(m, snap, &b.rendered)
}

func (b *readBefore) of(key string) *reading {
	b.mu.Lock()
	defer b.mu.Unlock()
	sum := sha256.Sum256([]byte(key))
	r := b.files[sum]
	if r == nil {
		if b.files == nil || len(b.files) >= maxReadings {
			b.files = map[[sha256.Size]byte]*reading{}
		}
		r = new(reading)
		b.files[sum] = r
	}
	return r
}

// ask recalls what Kafka said of a node's file, or one like it, or has it read. Where
// there was no answer the next try waits an hour.
func (b *readBefore) ask(ctx context.Context, k kafka, n config.Node, file []byte, now time.Time) facts.Fact[string] {
	text, ok := configgen.Covered(file)
	if !ok {
		return facts.Unknown[string]("it has placeholders in configs other than secrets", n.Name(), now)
	}
	r := b.of(k.jars() + "\n" + comparableFile(n, text))
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.refusal.Known() || !r.at.IsZero() && now.Sub(r.at) < pauseClear {
		return r.refusal
	}
	refusal, err := k.reads(ctx, text)
	if ctx.Err() != nil {
		return facts.Unknown[string](ctx.Err().Error(), n.Name(), now) // and is asked again
	}
	r.refusal, r.at = facts.Known(refusal, n.Name(), now), now
	if err != nil {
		r.refusal = facts.Unknown[string](sanitize.Cause(err.Error()), n.Name(), now)
	}
	return r.refusal
}
