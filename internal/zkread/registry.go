package zkread

import (
	"context"
	"slices"
	"time"
)

const (
	// registryRefreshInterval is how long registrations are cached while no broker joins or leaves.
	registryRefreshInterval = 10 * time.Second
	// registryReadsPerSecond limits the average read rate, which extends that interval for large
	// clusters.
	registryReadsPerSecond = 10
)

// Registry caches /brokers/ids for polling, which would otherwise take one request per broker. The
// parent znode's Pzxid changes when a broker joins or leaves, and the content of a registration
// rarely changes. Registry is not safe for concurrent use.
type Registry struct {
	reader *Reader
	pzxid  int64 // Pzxid of /brokers/ids when list was read
	readAt time.Time
	list   []BrokerRegistration
}

// Registry returns a Registry with an empty cache.
func (r *Reader) Registry() *Registry { return &Registry{reader: r} }

// Brokers is like Reader.Brokers, but uses the cache.
func (g *Registry) Brokers(ctx context.Context) ([]BrokerRegistration, error) {
	n, err := g.reader.fresh(ctx, "/brokers/ids")
	if err != nil {
		return nil, err
	}
	ttl := max(registryRefreshInterval, time.Duration(len(g.list))*time.Second/registryReadsPerSecond)
	if n.present && !g.readAt.IsZero() && n.stat.Pzxid == g.pzxid && time.Since(g.readAt) < ttl {
		return slices.Clone(g.list), nil
	}
	start := time.Now()
	list, err := g.reader.Brokers(ctx)
	if err != nil {
		g.readAt = time.Time{}
		return list, err
	}
	g.pzxid, g.readAt, g.list = n.stat.Pzxid, start, list
	return slices.Clone(list), nil
}
