package quorumread

import (
	"context"
	"net"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
	"migrator/internal/remote"
	"migrator/internal/remote/connect"
)

// checkAdvertised adds to an observation of a dynamic quorum the addresses that its metadata log gives the voters.
func (r *Reader) checkAdvertised(ctx context.Context, o *quorum.Observation) {
	client, err := connect.Controller(r.cluster.Quorum, o.Leaders()[0].Address)
	if err != nil {
		return
	}
	defer client.Close()
	limited, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	addresses, _ := client.VoterAddresses(limited) // a leader that has just gone shows in the next check
	multiHost := r.isMultiHost()
	forEachParallel(o.Controllers, func(i int, c quorum.Controller) {
		listeners := addresses[c.ID]
		if len(listeners) == 0 {
			return
		}
		_, port, _ := net.SplitHostPort(c.Address)
		address := listeners[max(0, slices.IndexFunc(listeners, func(a string) bool { return strings.HasSuffix(a, ":"+port) }))]
		o.Controllers[i].Advertised = sanitize.Line(address)
		o.Controllers[i].AddressProblem = addressProblem(c, address, multiHost, func(host string) (string, bool) { return r.resolveOnBroker(ctx, host) },
			func() bool { reach, _ := Dial(ctx, address); return !reach.Gone() })
	})
}

// addressProblem explains why brokers cannot use the address that a voter advertises. This host may
// know the voter by a different name than the cluster does, so the name is first resolved on a
// broker's host.
func addressProblem(c quorum.Controller, address string, multiHost bool, resolve func(host string) (ip string, asked bool), connects func() bool) string {
	host, _, _ := net.SplitHostPort(address)
	if problem := quorum.HostProblem(host, multiHost); problem != "" {
		return problem
	}
	if CheckAddress(address) != nil {
		return "is not a valid address"
	}
	if c.Reach != quorum.Answers || strings.EqualFold(address, c.Address) && !c.Former {
		return "" // it is down, which is reported anyway, or it answers at this very address
	}
	if net.ParseIP(host) == nil {
		switch ip, asked := resolve(host); {
		case asked && ip == "":
			return "does not resolve on a broker's host"
		case asked && quorum.HostProblem(ip, multiHost) != "":
			return "resolves to a loopback address on a broker's host"
		case asked:
			return ""
		}
	}
	if !connects() {
		return "cannot be reached from this host"
	}
	return ""
}

// isMultiHost reports whether the configured addresses name more than one host.
func (r *Reader) isMultiHost() bool {
	hosts := map[string]bool{}
	addresses := slices.Clone(r.cluster.Kafka.Bootstrap)
	for _, c := range r.known {
		if !c.Former {
			addresses = append(addresses, c.Address)
		}
	}
	for _, address := range addresses {
		if host, _, _ := net.SplitHostPort(address); !configgen.Loopback(host) {
			hosts[strings.ToLower(host)] = true
		}
	}
	return len(hosts) > 1
}

// resolveOnBroker resolves a name on the first usable host among the first three brokers.
func (r *Reader) resolveOnBroker(ctx context.Context, name string) (ip string, asked bool) {
	brokers := slices.DeleteFunc(slices.Clone(r.cluster.Nodes), func(n config.Node) bool { return n.Role != cluster.Broker || n.Contained() })
	for _, n := range brokers[:min(3, len(brokers))] {
		host, err := remote.OpenDisk(n.Access)
		if err != nil {
			continue
		}
		limited, cancel := context.WithTimeout(ctx, 2*requestTimeout)
		res, err := host.Run(limited, []string{"getent", "hosts", "--", name})
		cancel()
		const notFound = 2
		if fields := strings.Fields(res.Output()); err == nil && res.Exit == 0 && len(fields) > 0 {
			return fields[0], true
		} else if err == nil && res.Exit == notFound {
			return "", true
		}
	}
	return "", false
}
