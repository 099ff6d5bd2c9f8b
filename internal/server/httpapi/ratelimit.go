package httpapi

import (
	"crypto/sha256"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

const (
	// An address may send a burst of failureBurst invalid tokens, then one per failureInterval.
	failureBurst      = 10
	failureInterval   = 6 * time.Second
	maxTrackedClients = 10000
)

// tokenLimiter rate limits failed authentication attempts by client address.
type tokenLimiter struct {
	mu      sync.Mutex
	clients map[string]*clientFailures
}

type clientFailures struct {
	limit *rate.Limiter
	// rejected contains the tokens that already failed. Repeats do not count, because a page left
	// open resends its outdated token indefinitely.
	rejected map[[sha256.Size]byte]bool
}

// begin reserves one attempt from an address's budget, or returns the time until one is available.
// end refunds the attempt for a valid token, and records an invalid token.
func (g *tokenLimiter) begin(address string, key [sha256.Size]byte, now time.Time) (repeated bool, wait time.Duration, end func(valid bool)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	client := g.find(address, now)
	if client.rejected[key] {
		return true, 0, nil
	}
	reservation := client.limit.ReserveN(now, 1)
	if wait := reservation.DelayFrom(now); wait > 0 {
		reservation.CancelAt(now)
		return false, wait, nil
	}
	return false, 0, func(valid bool) {
		g.mu.Lock()
		defer g.mu.Unlock()
		if valid {
			reservation.CancelAt(now)
			return
		}
		if len(client.rejected) >= 10*failureBurst {
			clear(client.rejected)
		}
		client.rejected[key] = true
	}
}

func (g *tokenLimiter) find(address string, now time.Time) *clientFailures {
	address = rateLimitKey(address)
	if client, ok := g.clients[address]; ok {
		return client
	}
	for other, client := range g.clients {
		if len(g.clients) < maxTrackedClients {
			break
		}
		if client.limit.TokensAt(now) >= failureBurst || len(g.clients) >= 2*maxTrackedClients {
			delete(g.clients, other)
		}
	}
	client := &clientFailures{limit: rate.NewLimiter(rate.Every(failureInterval), failureBurst), rejected: map[[sha256.Size]byte]bool{}}
	g.clients[address] = client
	return client
}

// rateLimitKey groups IPv6 addresses by /64, because one client controls the entire prefix.
func rateLimitKey(address string) string {
	ip, err := netip.ParseAddr(address)
	if err != nil || ip.Unmap().Is4() {
		return address
	}
	prefix, err := ip.WithZone("").Prefix(64)
	if err != nil {
		return address
	}
	return prefix.String()
}
