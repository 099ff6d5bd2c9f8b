package httpapi

import (
	"crypto/sha256"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

const (
	// guessesAtOnce wrong tokens may come from an address, then one each guessEvery.
	guessesAtOnce = 10
	guessEvery    = 6 * time.Second
	maxGuessers   = 10000
)

// tokenLimiter limits how fast tokens are tried from an address.
type tokenLimiter struct {
	mu sync.Mutex
	of map[string]*clientFailures
}

type clientFailures struct {
	limit *rate.Limiter
	// wrong are tokens that were tried: a page left open with an old one repeats
	// it for ever, and guesses nothing.
	wrong map[[sha256.Size]byte]bool
}

// begin takes one guess from the budget of an address; wait is how long it has
// none. A token that was right gives it back, one that was wrong is kept.
func (g *tokenLimiter) begin(address string, key [sha256.Size]byte, now time.Time) (repeated bool, wait time.Duration, end func(right bool)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	who := g.find(address, now)
	if who.wrong[key] {
		return true, 0, nil
	}
	taken := who.limit.ReserveN(now, 1)
	if wait := taken.DelayFrom(now); wait > 0 {
		taken.CancelAt(now)
		return false, wait, nil
	}
	return false, 0, func(right bool) {
		g.mu.Lock()
		defer g.mu.Unlock()
		if right {
			taken.CancelAt(now)
			return
		}
		if len(who.wrong) >= 10*guessesAtOnce {
			clear(who.wrong)
		}
		who.wrong[key] = true
	}
}

func (g *tokenLimiter) find(address string, now time.Time) *clientFailures {
	address = network(address)
	if who, ok := g.of[address]; ok {
		return who
	}
	for other, who := range g.of {
		if len(g.of) < maxGuessers {
			break
		}
		if who.limit.TokensAt(now) >= guessesAtOnce || len(g.of) >= 2*maxGuessers {
			delete(g.of, other)
		}
	}
	who := &clientFailures{limit: rate.NewLimiter(rate.Every(guessEvery), guessesAtOnce), wrong: map[[sha256.Size]byte]bool{}}
	g.of[address] = who
	return who
}

// network: whoever has an IPv6 address has 2^64 of them.
func network(address string) string {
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
