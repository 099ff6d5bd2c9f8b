package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/config"
	"migrator/internal/preflight/draft"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote/connect"
	"migrator/internal/zkread"
	"migrator/internal/zkread/zkconnect"
)

// Discover looks at a cluster of which nothing but its ZooKeeper, and how to get
// in, is known. A tree without a cluster is zkread.ErrNoClusterID, which names where one was found.
func Discover(ctx context.Context, z config.ZooKeeper, k config.Kafka) (draft.Cluster, error) {
	c := draft.Cluster{Connect: z.Connect, Bootstrap: k.Bootstrap, ZooKeeper: z, Kafka: k}
	zk, err := connect.Reader(z, session)
	if err != nil {
		return c, err
	}
	defer zk.Close()
	c.Servers = ensemble(ctx, z.Connect)
	c.SharedName = len(c.Servers) > 1 && !strings.Contains(z.Connect, ",")
	if c.ID, err = zk.ClusterID(ctx); err != nil {
		return c, err
	}
	holder, err := zk.Controller(ctx)
	c.Holder = holding(holder, err)
	list, err := zk.Brokers(ctx)
	if err != nil && len(list) == 0 {
		return c, err
	}
	if err != nil {
		c.Notes = append(c.Notes, "some broker registrations cannot be read: "+err.Error())
	}
	if c.Quorum, err = quorumInZooKeeper(ctx, zk, holder); err != nil {
		c.Notes = append(c.Notes, "cannot check whether a migration has begun: "+err.Error())
	}
	for _, b := range list {
		c.Brokers = append(c.Brokers, brokerOf(b))
	}
	topics, topicsErr := zk.Topics(ctx, nil)
	if len(c.Bootstrap) == 0 {
		c.ClientListener, c.Bootstrap = chooseListener(ctx, c.Brokers, k.Protocol())
	}
	if len(c.Bootstrap) == 0 && len(list) == 0 {
		return c, noBrokers(c)
	}
	k.Bootstrap = c.Bootstrap
	if cmp.Or(c.ClientListener.Protocol, k.Protocol()) == k.Protocol() { // otherwise, migrator has no login yet
		c.Release = release(ctx, k, &c.Notes)
	}
	err = queryBrokers(ctx, &c, k)
	if len(c.Brokers) == 0 {
		return c, errors.Join(noBrokers(c), err)
	}
	if err != nil && c.Quorum != nil {
		c.Notes = append(c.Notes, "cannot list the brokers in KRaft mode, so check --bootstrap and --command-config: "+err.Error())
	}
	if topicsErr != nil {
		c.Notes = append(c.Notes, "cannot check for partitions on stopped brokers: "+topicsErr.Error())
	} else {
		c.AdaptiveBatches = adaptiveBatches(c.Brokers, topics)
		c.Estimates = estimate(ctx, zk)
		c.ControllerHeap = findings.ControllerHeap(countReplicas(topics))
	}
	addAbsent(&c, absent(c.Brokers, topics))
	slices.SortFunc(c.Brokers, func(a, b draft.Broker) int { return cmp.Compare(a.ID, b.ID) })
	return c, nil
}

func countReplicas(topics map[string]zkread.Topic) (count int) {
	for _, t := range topics {
		for _, replicas := range t.Partitions {
			count += len(replicas)
		}
	}
	return count
}

func noBrokers(c draft.Cluster) error {
	if c.Quorum == nil {
		return fmt.Errorf("no broker is registered under /brokers/ids of %s: start the brokers and run init again", c.Connect)
	}
	return fmt.Errorf("a migration has already begun (%s), and brokers in KRaft mode do not register in ZooKeeper: pass a running broker as --bootstrap HOST:PORT, with --command-config if it requires TLS or SASL. See adopt.md in the manual", c.Quorum.Evidence)
}

// addAbsent lists stopped brokers only during a migration, when they may be unable to start.
func addAbsent(c *draft.Cluster, ids []int32) {
	if c.Quorum != nil {
		for _, id := range ids {
			c.Brokers = append(c.Brokers, draft.Broker{ID: id})
		}
	} else if c.Absent = ids; len(ids) > 0 {
		c.Notes = append(c.Notes, c.Missing())
	}
}

// absent are the brokers that have partitions and do not run: a file without them would
// describe another cluster.
func absent(running []draft.Broker, topics map[string]zkread.Topic) []int32 {
	known := map[int32]bool{}
	for _, b := range running {
		known[b.ID] = true
	}
	var out []int32
	for _, t := range topics {
		for _, replicas := range t.Partitions {
			for _, id := range replicas {
				if !known[id] {
					known[id] = true
					out = append(out, id)
				}
			}
		}
	}
	slices.Sort(out)
	return out
}

// ensemble is the hosts of a connect string.
func ensemble(ctx context.Context, connect string) []string {
	address, err := zkconnect.Parse(connect)
	if err != nil {
		return nil
	}
	var out []string
	for _, s := range address.Members(ctx) {
		host, _, _ := net.SplitHostPort(s)
		if !slices.Contains(address.Servers, s) {
			host = ownName(ctx, host)
		}
		if !slices.Contains(out, host) {
			out = append(out, host)
		}
	}
	return out
}

// ownName returns a name that resolves only to this address, or else the address.
func ownName(ctx context.Context, address string) string {
	names, _ := net.DefaultResolver.LookupAddr(ctx, address)
	for _, name := range names {
		name = strings.TrimSuffix(name, ".")
		if resolved, _ := net.DefaultResolver.LookupHost(ctx, name); slices.Equal(resolved, []string{address}) {
			return name
		}
	}
	return address
}

func holding(c zkread.Controller, err error) string {
	switch {
	case err != nil:
		return "cannot read the current controller: " + err.Error()
	case !c.Present:
		return "there is currently no controller"
	case c.HeldByKRaft():
		return fmt.Sprintf("KRaft controller %d is currently the controller", c.BrokerID)
	}
	return fmt.Sprintf("broker %d is currently the controller", c.BrokerID)
}

func brokerOf(b zkread.BrokerRegistration) draft.Broker {
	out := draft.Broker{ID: b.ID, Host: b.Host}
	if b.Rack != nil {
		out.Rack = *b.Rack
	}
	for _, e := range b.Endpoints {
		name, address, _ := strings.Cut(e, "://")
		out.Listeners = append(out.Listeners, draft.Listener{Name: name, Protocol: b.ListenerMap[name], Address: address})
		if host, _, err := net.SplitHostPort(address); err == nil && out.Host == "" {
			out.Host = host // a broker without a PLAINTEXT endpoint
		}
	}
	return out
}

// release asks the brokers what they run; they tell no patch level.
func release(ctx context.Context, k config.Kafka, notes *[]string) string {
	ctx, cancel := context.WithTimeout(ctx, 3*askLimit)
	defer cancel()
	client, err := connect.Brokers(k)
	if err == nil {
		defer client.Close()
	}
	for _, address := range k.Bootstrap {
		host, port, splitErr := net.SplitHostPort(address)
		n, numErr := strconv.Atoi(port)
		if err != nil || splitErr != nil || numErr != nil {
			continue
		}
		one, cancel := context.WithTimeout(ctx, askLimit)
		api, askErr := client.API(one, host, n)
		cancel()
		if askErr == nil {
			return api.Release()
		}
		*notes = append(*notes, fmt.Sprintf("the broker at %s did not report its version: %s", address, askErr))
	}
	return ""
}

// DiscoverLimit is how long a discovery may take.
const DiscoverLimit = 45 * time.Second
