package zkconnect

import (
	"context"
	"net"
	"net/netip"
	"slices"
)

// Members returns the host:port of each server. A single name with several addresses stands for a whole ensemble.
func (a Address) Members(ctx context.Context) []string {
	if len(a.Servers) != 1 {
		return a.Servers
	}
	host, _, _ := net.SplitHostPort(a.Servers[0])                    // Parse returns valid pairs
	addresses, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host) // a connection reports the failure
	return membersAt(a.Servers[0], addresses)
}

// membersAt counts the addresses of one family, because a server can have one of each.
func membersAt(server string, addresses []netip.Addr) []string {
	_, port, _ := net.SplitHostPort(server)
	byFamily := map[bool][]string{}
	for _, address := range addresses {
		address = address.Unmap()
		byFamily[address.Is4()] = append(byFamily[address.Is4()], net.JoinHostPort(address.String(), port))
	}
	for _, is4 := range []bool{true, false} {
		if members := slices.Compact(slices.Sorted(slices.Values(byFamily[is4]))); len(members) > 1 {
			return members
		}
	}
	return []string{server}
}
