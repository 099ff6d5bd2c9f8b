package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
	"migrator/internal/remote/connect"
	"migrator/internal/zkread"
)

// connectLimit is how long a connection may take. A firewall that drops packets
// shows as this time.
const connectLimit = 3 * time.Second

// connectionsAtOnce are tried from one node. A controller needs one to every broker, and sshd allows ten sessions.
const connectionsAtOnce = 8

// reach tries connections from the node: this process does it where the node
// is this machine, else a tool that the node has.
func reach(ctx context.Context, n config.Node, seen findings.Machine, list []findings.Connection) []findings.Reach {
	machine, failed := remote.Open(n.Access)
	if failed == nil && seen.OutOfReach() {
		failed = errors.New(seen.Way.Cause())
	}
	var lacks sync.Map // tools that the node lacks are not tried for each connection
	return mapAtOnce(ctx, list, connectionsAtOnce, func(c findings.Connection) findings.Reach {
		result := fact(ctx, "a connection from "+n.Name(), func(ctx context.Context) (findings.Reached, error) {
			if n.Access.IsLocal() {
				return dial(ctx, c.To)
			}
			if failed != nil {
				return "", failed
			}
			return fromAfar(ctx, looker{machine: machine, node: n}, c.To, &lacks)
		})
		return findings.Reach{Connection: c, Result: result}
	})
}

// mapAtOnce calls f for up to limit items at a time, and keeps their order.
func mapAtOnce[T, R any](ctx context.Context, list []T, limit int, f func(T) R) []R {
	out, turns := make([]R, len(list)), make(chan struct{}, limit)
	var wg sync.WaitGroup
	for i, item := range list {
		wg.Go(func() {
			defer panics.Contain(ctx)
			inTurn(turns, func() { out[i] = f(item) })
		})
	}
	wg.Wait()
	return out
}

func dial(ctx context.Context, to string) (findings.Reached, error) {
	ctx, cancel := context.WithTimeout(ctx, connectLimit)
	defer cancel()
	open, err := connect.Listens(ctx, to)
	switch {
	case open:
		return findings.Open, err
	case err == nil:
		return findings.Refused, nil
	}
	return findings.Failed(err.Error()), nil
}

// dialer is run by python3 where nc is absent; host and port are arguments.
const dialer = `import socket,sys
try:
    socket.create_connection((sys.argv[1],int(sys.argv[2])),3).close()
except OSError as e:
    print(e); sys.exit(1)`

// opener is run by bash, which needs no other tool to connect. Its words are read,
// so it speaks English.
func opener(host, port string) []string {
	return []string{"env", "LC_ALL=C", "timeout", "3", "bash", "-c", `exec 3<>"/dev/tcp/$0/$1"`, host, port}
}

// timedOut is how timeout(1) exits when the time is up.
const timedOut = 124

func fromAfar(ctx context.Context, l looker, to string, lacks *sync.Map) (findings.Reached, error) {
	host, port, err := net.SplitHostPort(to)
	if err != nil {
		return "", err
	}
	type try struct {
		tool string
		argv []string
	}
	var missing []string
	tries := []try{{"nc", []string{"nc", "-z", "-v", "-w", "3", host, port}}, {"python3", []string{"python3", "-c", dialer, host, port}}, {"bash", opener(host, port)}}
	for len(tries) > 0 {
		tool, argv := tries[0].tool, tries[0].argv
		tries = tries[1:]
		if _, lacking := lacks.Load(tool); lacking {
			missing = append(missing, tool)
			continue
		}
		if l.node.Access.Blurred() && argv[0] != "env" {
			// kubectl exec exits with 1 if the program is missing, as nc does if it cannot connect.
			argv = append([]string{"env"}, argv...)
		}
		r, err := l.machine.Run(ctx, argv)
		text := r.Output() + r.ErrOutput()
		var absent *remote.NotStartedError
		switch {
		case err != nil && !(errors.As(err, &absent) && absent.NoProgram()):
			return "", err // it is the way to the node that fails, not its tools
		case err == nil && r.Exit == 1 && tool == "nc" && strings.Contains(text, "BusyBox"):
			// Usage, since not every build of it knows -z. With -e it becomes that
			// program once it is connected.
			tries = append(tries, try{"nc", []string{"nc", "-w", "3", host, port, "-e", "true"}})
			missing = append(missing, "nc -z")
		case err != nil || r.Exit == 127 || tool == "bash" && withoutNet(text):
			missing = append(missing, tool)
			lacks.Store(tool, true)
		case r.Exit == 0:
			return findings.Open, nil
		case r.Exit == 1 && strings.Contains(strings.ToLower(text), "refused"):
			return findings.Refused, nil
		case r.Exit == 1:
			return findings.Failed(strings.TrimSpace(r.Stdout + r.Stderr)), nil
		case r.Exit == timedOut && tool == "bash":
			return findings.Failed("no response within 3 s"), nil
		default:
			missing = append(missing, fmt.Sprintf("%s (exit %d)", tool, r.Exit))
		}
	}
	return "", fmt.Errorf("the node has no tool to test the connection: %s", strings.Join(missing, ", "))
}

// withoutNet knows a bash that was built without /dev/tcp, and a timeout that
// wants other arguments.
func withoutNet(text string) bool {
	return strings.Contains(text, "No such file or directory") || strings.Contains(text, "BusyBox")
}

// clientsOf names, for each client of ZooKeeper, the nodes of the inventory
// whose host has its address.
func clientsOf(ctx context.Context, m config.Migration, list []findings.ZKClient) []findings.ZKClient {
	hosts := map[netip.Addr][]string{}
	resolved := mapAtOnce(ctx, m.Nodes, machinesAtOnce, func(n config.Node) []string {
		addrs, _ := net.DefaultResolver.LookupHost(ctx, n.Host) // a client at an unknown address is reported as foreign
		return addrs
	})
	for i, n := range m.Nodes {
		for _, text := range resolved[i] {
			if a, err := netip.ParseAddr(text); err == nil {
				hosts[a.Unmap()] = append(hosts[a.Unmap()], n.Name())
			}
		}
	}
	for i, c := range list {
		// ZooKeeper writes IPv6 addresses without brackets.
		at := max(strings.LastIndexByte(c.Address, ':'), 0)
		if a, err := netip.ParseAddr(strings.Trim(c.Address[:at], "[]")); err == nil {
			list[i].Nodes = hosts[a.Unmap()]
		}
	}
	return list
}

// secondLook is when connections are asked for again: what this program has
// just closed is gone by then.
const secondLook = 500 * time.Millisecond

// clients are the connections that ZooKeeper's members show twice.
func clients(ctx context.Context, m config.Migration) facts.Fact[[]findings.ZKClient] {
	return fact(ctx, "the four-letter word cons", func(ctx context.Context) ([]findings.ZKClient, error) {
		login := connect.ZooKeeper(m.ZooKeeper)
		r, err := connect.Reader(m.ZooKeeper, session)
		if err != nil {
			return nil, err
		}
		err = r.RequireAllServers(ctx)
		r.Close()
		before, listErr := zkread.Clients(ctx, m.ZooKeeper.Connect, login)
		if err := cmp.Or(err, listErr); err != nil {
			return nil, err
		}
		if err := sleep.For(ctx, secondLook); err != nil {
			return nil, err
		}
		now, err := zkread.Clients(ctx, m.ZooKeeper.Connect, login)
		if err != nil {
			return nil, err
		}
		var out []findings.ZKClient
		for _, c := range now {
			if slices.Contains(before, c) {
				out = append(out, findings.ZKClient{Member: c.Member, Address: sanitize.Line(c.Address), Session: c.Session})
			}
		}
		return clientsOf(ctx, m, out), nil
	})
}
