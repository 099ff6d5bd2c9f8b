package observe

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// round is what the reads of one round tell each other.
type round struct {
	metadata <-chan struct{} // closed when this round's Metadata was read or failed
	// metadataRead closes it; it may be called again.
	metadataRead func()
	leaders      chan leaderClaim     // one claim for each controller that answered or failed
	names        facts.Fact[[]string] // of the topics in ZooKeeper; belongs to who collects
	minISR       facts.Fact[minISRs]  // likewise
}

type leaderClaim struct {
	id     int32
	quorum facts.Quorum
	err    error
}

func newRound(controllers int) *round {
	metadata := make(chan struct{})
	return &round{metadata: metadata, metadataRead: sync.OnceFunc(func() { close(metadata) }), leaders: make(chan leaderClaim, controllers)}
}

// brokerReads ask the cluster as its clients see it.
func (o *Observer) brokerReads(r *round, want Want) []read {
	metadata := question(o, "Metadata through brokers", func(s *facts.Snapshot, f facts.Fact[facts.Metadata]) { s.Metadata = f },
		func(ctx context.Context) (facts.Metadata, error) {
			defer r.metadataRead()
			md, err := o.sources.brokers.metadata(ctx)
			if err != nil {
				return facts.Metadata{}, err
			}
			for _, b := range md.Brokers {
				o.book.live(b.ID, b.Host, b.Port)
			}
			return md, nil
		})
	missing := metadata.missing
	metadata.missing = func(cause string, begun time.Time) put {
		r.metadataRead() // nobody need wait for it any longer
		return missing(cause, begun)
	}
	moves := question(o, "ListPartitionReassignments through brokers", func(s *facts.Snapshot, f facts.Fact[[]facts.Reassignment]) { s.Reassigning = f }, o.sources.brokers.reassigning)
	metadata.wait, moves.limit = brokerLimit, brokerLimit
	if want.Headless {
		return []read{metadata}
	}
	return []read{metadata, moves}
}

// apiReads ask each node for its ApiVersions: brokers in every round,
// controllers while the quorum is in use.
func (o *Observer) apiReads(r *round, want Want) []read {
	api := func(s *facts.Snapshot) *map[int32]facts.Fact[facts.API] { return &s.API }
	var reads []read
	inv := o.m.Inventory()
	for _, n := range inv.Brokers {
		name := fmt.Sprintf("ApiVersions of broker %d", n.ID)
		reads = append(reads, o.atBroker(r, n, located(o, name, byID(api, n.ID), func(ctx context.Context) (facts.API, string, error) {
			address, err := o.brokerAddress(n)
			if err != nil {
				return facts.API{}, name, err
			}
			v, err := o.sources.brokers.api(ctx, n.ID, address)
			return v, name + " at " + address, err
		})))
	}
	if want.Named {
		reads = append(reads, o.namedReads(r)...)
	}
	reads = append(reads, o.settingReads(r, want)...)
	if !want.Quorum {
		return reads
	}
	for _, n := range inv.Controllers {
		source := fmt.Sprintf("ApiVersions of controller %d at %s", n.ID, hostPort(n.Host, n.Port))
		reads = append(reads, question(o, source, byID(api, n.ID), func(ctx context.Context) (facts.API, error) {
			return o.sources.controllers.api(ctx, n.ID)
		}))
	}
	return reads
}

// settingReads ask the wanted brokers what they run with.
func (o *Observer) settingReads(r *round, want Want) []read {
	settings := func(s *facts.Snapshot) *map[int32]facts.Fact[[]facts.Setting] { return &s.Settings }
	logDirs := func(s *facts.Snapshot) *map[int32]facts.Fact[[]string] { return &s.LogDirs }
	var reads []read
	for _, n := range o.m.Inventory().Brokers {
		if !slices.Contains(want.Settings, n.ID) {
			continue
		}
		name := fmt.Sprintf("DescribeConfigs of broker %d", n.ID)
		reads = append(reads, o.atBroker(r, n, question(o, name, byID(settings, n.ID), func(ctx context.Context) ([]facts.Setting, error) {
			address, err := o.brokerAddress(n)
			if err != nil {
				return nil, err
			}
			return o.sources.brokers.settings(ctx, n.ID, address)
		})))
		name = fmt.Sprintf("DescribeLogDirs of broker %d", n.ID)
		reads = append(reads, o.atBroker(r, n, question(o, name, byID(logDirs, n.ID), func(ctx context.Context) ([]string, error) {
			address, err := o.brokerAddress(n)
			if err != nil {
				return nil, err
			}
			return o.sources.brokers.logDirs(ctx, address)
		})))
	}
	for _, n := range o.m.Inventory().Controllers {
		if slices.Contains(want.Settings, n.ID) {
			reads = append(reads, question(o, fmt.Sprintf("DescribeConfigs of controller %d", n.ID), byID(settings, n.ID),
				func(ctx context.Context) ([]facts.Setting, error) { return o.sources.controllers.settings(ctx, n.ID) }))
		}
	}
	return reads
}

// namedReads ask each broker whom it takes for the controller.
func (o *Observer) namedReads(r *round) []read {
	named := func(s *facts.Snapshot) *map[int32]facts.Fact[[]int32] { return &s.Named }
	var reads []read
	for _, n := range o.m.Inventory().Brokers {
		name := fmt.Sprintf("controller according to broker %d", n.ID)
		reads = append(reads, o.atBroker(r, n, question(o, name, byID(named, n.ID), func(ctx context.Context) ([]int32, error) {
			address, err := o.brokerAddress(n)
			if err != nil {
				return nil, err
			}
			return o.sources.brokers.named(ctx, address)
		})))
	}
	return reads
}

// brokersAtOnce is far above what an answer needs to come in time, and keeps a
// thousand handshakes at once from making each of them late.
const brokersAtOnce = 128

// atBroker gives a question to one broker its own time, which begins when it is
// put: at its turn, and once it is known where the broker listens. Only one that
// was never seen waits for that, for this round's Metadata.
func (o *Observer) atBroker(r *round, n cluster.Node, q read) read {
	q.turns, q.wait = o.asked, brokerLimit
	q.after = func(ctx context.Context) {
		if _, err := o.brokerAddress(n); err == nil {
			return
		}
		select {
		case <-r.metadata:
		case <-ctx.Done():
		}
	}
	return q
}

// brokerAddress is where the broker was last seen.
func (o *Observer) brokerAddress(n cluster.Node) (string, error) {
	if address, ok := o.book.address(n.ID); ok {
		return address, nil
	}
	return "", errors.New("its address is unknown: it has not appeared in a Metadata response or in /brokers/ids yet")
}

// addressBook remembers where brokers listen, so that one that is down is
// still asked where it was.
type addressBook struct {
	mu      sync.Mutex
	byID    map[int32]string // from Metadata
	byZnode map[int32]string // from /brokers/ids; what Metadata says comes first
}

func (b *addressBook) live(id int32, host string, port int) { b.note(&b.byID, id, host, port) }

// registered notes a registration; one without a plaintext listener names no
// host and port -1.
func (b *addressBook) registered(id int32, host string, port int) { b.note(&b.byZnode, id, host, port) }

func (b *addressBook) note(m *map[int32]string, id int32, host string, port int) {
	if host == "" || port <= 0 || port > 65535 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if *m == nil {
		*m = make(map[int32]string)
	}
	(*m)[id] = hostPort(host, port)
}

func (b *addressBook) address(id int32) (string, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if a, ok := b.byID[id]; ok {
		return a, true
	}
	a, ok := b.byZnode[id]
	return a, ok
}

func hostPort(host string, port int) string {
	return net.JoinHostPort(host, strconv.Itoa(port))
}
