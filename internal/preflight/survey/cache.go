package survey

import (
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
)

const (
	// atWork is how long whoever mends what was found sees it in the next survey.
	atWork = time.Hour
	// Later machines are asked this often: a migration may wait for months, and each
	// question leaves lines in the logs of sshd and sudo.
	pauseFound = 10 * time.Minute
	pauseClear = time.Hour
)

// Cache keeps what machines said, for whoever surveys a cluster again and again.
type Cache struct {
	delivered sync.Map // when the delivery of a node and file last passed its check
	// entrypoints has a triedEntrypoint for each node that has had trials.
	entrypoints sync.Map
	mu          sync.Mutex
	nodes       map[int32]*cacheEntry
	said        readBefore
	starts      checkedStarts
}

type cacheEntry struct {
	seen   findings.Machine
	stores map[string]facts.Fact[*x509.CertPool] // by storeOf
	on     string                                // what the questions were made from
	at     time.Time                             // of the look
	found  string                                // codes that named the node then
	since  time.Time                             // when on or found last changed
	old    bool                                  // nothing was asked in this survey
}

// Read surveys a cluster and answers what judge finds. A machine is asked when that is
// due, and at once where an old look would be the ground of something new.
func (k *Cache) Read(ctx context.Context, m config.Migration, snap facts.Snapshot, judge func(findings.Survey) []findings.Finding) ([]findings.Finding, error) {
	s, seen, err := around(ctx, m, snap, nil)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	var list []findings.Finding
	for range 2 {
		nodes(ctx, m, &s, seen, k, now)
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if list = judge(s); !k.doubts(m, list) {
			break
		}
	}
	return list, nil
}

// load is what a machine said, where that still holds.
func (k *Cache) load(n config.Node, on string, now time.Time) (findings.Machine, bool) {
	if k == nil {
		return findings.Machine{}, false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	last := k.nodes[n.ID]
	if last == nil || last.on != on || now.Sub(last.at) >= last.pause(now) {
		return findings.Machine{}, false
	}
	last.old = true
	return last.seen, true
}

// pause grows with the time in which nothing changed.
func (r *cacheEntry) pause(now time.Time) time.Duration {
	quiet := now.Sub(r.since)
	switch {
	case r.found == "":
		return min(quiet/2, pauseClear)
	case quiet < atWork:
		return 0
	}
	return pauseFound
}

func (k *Cache) keep(n config.Node, on string, seen findings.Machine, now time.Time) {
	if k == nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.nodes == nil {
		k.nodes = map[int32]*cacheEntry{}
	}
	next := cacheEntry{seen: seen, stores: map[string]facts.Fact[*x509.CertPool]{}, on: on, at: now, since: now}
	if last := k.nodes[n.ID]; last != nil && last.on == on && !last.at.IsZero() {
		next.found, next.since = last.found, last.since
	}
	k.nodes[n.ID] = &next
}

// store recalls a trust store of a node that was not asked, else reads and keeps it.
func (k *Cache) store(id int32, name string, read func() facts.Fact[*x509.CertPool]) facts.Fact[*x509.CertPool] {
	if k == nil {
		return read()
	}
	k.mu.Lock()
	last := k.nodes[id]
	store, there := last.stores[name]
	k.mu.Unlock()
	if there && last.old && store.Known() {
		return store
	}
	store = read()
	k.mu.Lock()
	defer k.mu.Unlock()
	last.stores[name] = store
	return store
}

// doubts notes what was found on each node. It says whether something rests on an
// old look that was not found then; those machines are asked next.
func (k *Cache) doubts(m config.Migration, list []findings.Finding) (any bool) {
	codes := codesByNode(list)
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, n := range m.Nodes {
		last, found := k.nodes[n.ID], strings.Join(codes[n.ID], " ")
		if last == nil || last.found == found {
			continue
		}
		last.found, last.since = found, last.at
		if last.old {
			last.at, any = time.Time{}, true // keep begins anew
		}
	}
	for _, last := range k.nodes {
		last.old = false
	}
	return any
}

// codesByNode are the findings that name a node, found or not to be ruled out.
func codesByNode(list []findings.Finding) map[int32][]string {
	out := map[int32][]string{}
	for _, f := range list {
		for _, id := range f.Nodes {
			out[id] = append(out[id], f.Code)
		}
	}
	return out
}

// asks is what the questions to a machine are made from: where that is the same,
// the answers are likely to be.
func asks(s findings.Survey, n config.Node, needed []findings.Connection) string {
	file, _ := s.Snapshot.Files[n.ID].Get()
	var registered facts.Registration
	if list, ok := s.Snapshot.Registered.Get(); ok {
		if i := slices.IndexFunc(list, func(r facts.Registration) bool { return r.ID == n.ID }); i >= 0 {
			registered = list[i]
		}
	}
	dirs, _ := s.Snapshot.Meta[n.ID].Get()
	return fmt.Sprint(file.SHA256, registered.Czxid, len(dirs), findings.FilesNeeded(s, n), needed, findings.BoundTo(s, n), n.Commands)
}
