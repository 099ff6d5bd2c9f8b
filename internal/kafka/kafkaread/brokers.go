package kafkaread

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
)

// Brokers asks the brokers of one cluster. It is safe for concurrent use.
type Brokers struct {
	settings settings
	seeds    []string

	mu     sync.Mutex
	nodes  map[string]*node
	known  []string        // addresses that Metadata named last
	good   string          // the address that answered last
	silent map[string]bool // addresses that gave no answer in a call's whole time
	closed bool
}

// OpenBrokers takes bootstrap addresses as host:port; it connects to none yet.
func OpenBrokers(seeds []string, opts ...Option) (*Brokers, error) {
	if len(seeds) == 0 {
		return nil, errors.New("open brokers: no bootstrap address")
	}
	for _, seed := range seeds {
		if _, _, err := net.SplitHostPort(seed); err != nil {
			return nil, fmt.Errorf("open brokers: bootstrap address %.100q: %w", seed, err)
		}
	}
	return &Brokers{settings: newSettings(opts), seeds: slices.Clone(seeds), nodes: map[string]*node{}, silent: map[string]bool{}}, nil
}

// Close ends all connections; later calls fail.
func (b *Brokers) Close() {
	b.mu.Lock()
	nodes := b.nodes
	b.nodes, b.closed = nil, true
	b.mu.Unlock()
	for _, n := range nodes {
		n.close()
	}
}

// API asks the one broker at host and port what it is.
func (b *Brokers) API(ctx context.Context, host string, port int) (API, error) {
	return b.nodeAt(host, port).api(ctx)
}

func (b *Brokers) nodeAt(host string, port int) *node {
	return b.node(net.JoinHostPort(host, strconv.Itoa(port)))
}

// node returns the node at addr. If it cannot have a client, its requests fail with the cause.
func (b *Brokers) node(addr string) *node {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closed {
		return &node{addr: addr, err: fmt.Errorf("request to %s: the client is closed", addr)}
	}
	if n, ok := b.nodes[addr]; ok {
		return n
	}
	n, err := dial(addr, b.settings, false)
	if err != nil {
		return &node{addr: addr, err: err}
	}
	b.nodes[addr] = n
	return n
}

// learn notes the addresses that Metadata named. Clients stay open for those
// it names no more: a broker that restarts is gone from Metadata for a while.
func (b *Brokers) learn(addrs []string) {
	b.mu.Lock()
	b.known = addrs
	b.mu.Unlock()
}
