package survey

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"migrator/internal/preflight/draft"
)

// maxBootstrap is how many brokers a generated file names.
const maxBootstrap = 3

// chooseListener returns one listener and its addresses on different brokers. It prefers a listener that
// this host reaches, then migrator's protocol, and then one for which init can generate a login.
func chooseListener(ctx context.Context, list []draft.Broker, protocol string) (chosen draft.Listener, bootstrap []string) {
	var candidates []draft.Listener
	addresses := map[string][]string{}
	for _, b := range list {
		for _, l := range b.Listeners {
			if _, _, err := net.SplitHostPort(l.Address); err != nil || len(addresses[l.Name]) == maxBootstrap {
				continue
			}
			if addresses[l.Name] = append(addresses[l.Name], l.Address); len(addresses[l.Name]) == 1 {
				candidates = append(candidates, l)
			}
		}
	}
	rank := map[string]int{}
	for _, l := range candidates {
		reached := len(candidates) == 1 || slices.ContainsFunc(addresses[l.Name], func(address string) bool { return accepts(ctx, address) })
		for _, preferred := range []bool{reached, l.Protocol == protocol, strings.HasPrefix(l.Protocol, "SASL_")} {
			if rank[l.Name] *= 2; preferred {
				rank[l.Name]++
			}
		}
	}
	if len(candidates) > 0 {
		chosen = slices.MaxFunc(candidates, func(a, b draft.Listener) int { return cmp.Compare(rank[a.Name], rank[b.Name]) })
	}
	return chosen, addresses[chosen.Name]
}

func accepts(ctx context.Context, address string) bool {
	conn, err := (&net.Dialer{Timeout: 2 * time.Second}).DialContext(ctx, "tcp", address)
	return err == nil && conn.Close() == nil
}

// useClientHosts gives each broker whose registered host failed the one of the listener that migrator uses.
func useClientHosts(c *draft.Cluster, inspected func(host string) bool) {
	for i, b := range c.Brokers {
		for _, l := range b.Listeners {
			if host, _, _ := net.SplitHostPort(l.Address); l.Name == c.ClientListener.Name && !inspected(b.Host) {
				c.Brokers[i].Host = host
			}
		}
	}
}
