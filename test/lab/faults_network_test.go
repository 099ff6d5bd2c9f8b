package lab_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/rehearse/lab"
	"migrator/internal/rehearse/lab/porttest"
)

// network puts a TCP proxy in front of every port of a cluster, so that a test can
// partition or slow down nodes without root. All nodes share one address, so a proxy
// identifies its client by the process that owns the client's socket.
type network struct {
	t      *testing.T
	c      *lab.Cluster
	public map[string]string // proxy address by the address that a node binds
	ctx    context.Context
	wg     sync.WaitGroup

	mu    sync.Mutex
	rules []*linkRule
}

// linkRule affects the connections of one process, in both directions.
type linkRule struct {
	node  string        // its name in the lab; empty for the service
	pid   func() int    // 0 while it is not running
	peers string        // prefix of the names of the nodes that it connects to; empty for all
	delay time.Duration // 0 holds all data back, as a partition does
}

// startProxiedCluster starts a cluster whose nodes reach each other only through proxies.
func startProxiedCluster(t *testing.T, o lab.Options) (*lab.Cluster, *network) {
	t.Helper()
	o.Bare = true
	c := startCluster(t, o)
	n := &network{t: t, c: c, public: map[string]string{}, ctx: t.Context()}
	t.Cleanup(n.wg.Wait)

	for i, address := range strings.Split(c.ZooKeeperConnect(), ",") {
		n.listen(c.ZooKeeperNames()[i], address)
	}
	for i, id := range c.ControllerIDs() {
		n.listen(fmt.Sprint(id), c.ControllerAddresses()[i])
	}
	for i, id := range c.BrokerIDs() {
		address := c.Bootstrap()[i]
		advertised := "advertised.listeners=PLAINTEXT://"
		replaceInFile(t, c.PropertiesPath(id), advertised+address, advertised+n.listen(fmt.Sprint(id), address))
		replaceInFile(t, c.PropertiesPath(id), c.ZooKeeperConnect(), n.translate(c.ZooKeeperConnect()))
	}
	n.proxyZooKeeperPeers()
	startAndWait(t, c, c.ZooKeeperNames()...)
	startAndWait(t, c, nodeNames(c.BrokerIDs())...)
	return c, n
}

var zooKeeperPeer = regexp.MustCompile(`server\.(\d+)=([\d.]+):(\d+):(\d+)`)

// proxyZooKeeperPeers leaves each server its own quorum and election ports, which it binds.
func (n *network) proxyZooKeeperPeers() {
	config := func(name string) string { return filepath.Join(n.c.Dir(), "nodes", name, "zoo.cfg") }
	raw, err := os.ReadFile(config("zk1"))
	if err != nil {
		n.t.Fatal(err)
	}
	for _, m := range zooKeeperPeer.FindAllStringSubmatch(string(raw), -1) {
		peer, host := "zk"+m[1], m[2]
		quorum, election := n.listen(peer, host+":"+m[3]), n.listen(peer, host+":"+m[4])
		for _, name := range n.c.ZooKeeperNames() {
			if name != peer {
				replaceInFile(n.t, config(name), m[0], "server."+m[1]+"="+quorum+":"+portOf(election))
			}
		}
	}
}

// translate replaces the addresses of nodes with those of their proxies.
func (n *network) translate(text string) string {
	var pairs []string
	for bound, public := range n.public {
		pairs = append(pairs, bound, public)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// migrationsYAML makes the service and the controllers use the proxies.
func (n *network) migrationsYAML(o lab.YAMLOptions) string {
	yaml := n.translate(n.c.MigrationsYAML(o))
	for _, bound := range n.c.ControllerAddresses() {
		public := n.public[bound]
		yaml = replaceText(n.t, yaml, "port: "+portOf(bound)+", rack", fmt.Sprintf(
			`port: %s, settings: [{key: listeners, value: "CONTROLLER://%s"}, {key: advertised.listeners, value: "CONTROLLER://%s"}], rack`, portOf(public), bound, public))
	}
	return yaml
}

// apply activates a rule until heal is called.
func (n *network) apply(rule linkRule) (heal func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.rules = append(n.rules, &rule)
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		var rest []*linkRule // a new slice, because connections read the old one unlocked
		for _, r := range n.rules {
			if r != &rule {
				rest = append(rest, r)
			}
		}
		n.rules = rest
	}
}

// isolate partitions a node from all other nodes and from all clients.
func (n *network) isolate(node string) (heal func()) {
	return n.apply(linkRule{node: node, pid: func() int { return nodePID(n.c, node) }})
}

// delayZooKeeper delays the traffic between controllers and ZooKeeper; 0 partitions them.
func (n *network) delayZooKeeper(delay time.Duration) (heal func()) {
	var heals []func()
	for _, node := range nodeNames(n.c.ControllerIDs()) {
		heals = append(heals, n.apply(linkRule{node: node, pid: func() int { return nodePID(n.c, node) }, peers: "zk", delay: delay}))
	}
	return func() {
		for _, heal := range heals {
			heal()
		}
	}
}

// listen starts a proxy for one port of a node and returns its address. The proxy
// refuses connections while the node is not running, as the node's host would.
func (n *network) listen(node, target string) string {
	address := porttest.Reserve(n.t)
	n.public[target] = address
	n.wg.Go(func() {
		for n.awaitProcess(node, true) {
			listener, err := net.Listen("tcp", address)
			if err != nil {
				n.t.Error(err)
				return
			}
			n.wg.Go(func() { n.accept(listener, node, target) })
			n.awaitProcess(node, false)
			_ = listener.Close()
		}
	})
	return address
}

// awaitProcess waits until a node runs, or does not. It returns false when the test has ended.
func (n *network) awaitProcess(node string, running bool) bool {
	for sleep.For(n.ctx, 100*time.Millisecond) == nil {
		if (nodePID(n.c, node) != 0) == running {
			return true
		}
	}
	return false
}

func (n *network) accept(listener net.Listener, node, target string) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		n.wg.Go(func() { n.forward(&link{node: node, client: client, owners: map[int]bool{}}, target) })
	}
}

// link is one proxied connection.
type link struct {
	node   string
	client net.Conn

	mu     sync.Mutex
	owners map[int]bool // whether a process owns the client's socket, by process ID
}

func (n *network) forward(l *link, target string) {
	defer l.client.Close()
	server, err := (&net.Dialer{}).DialContext(n.ctx, "tcp", target)
	if err != nil {
		return // the node has not bound its port yet
	}
	closeBoth := func() { _, _ = l.client.Close(), server.Close() }
	defer context.AfterFunc(n.ctx, closeBoth)()
	pump := func(to, from net.Conn) {
		defer closeBoth()
		buffer := make([]byte, 32<<10)
		for {
			size, err := from.Read(buffer)
			if n.await(l) != nil || err != nil { // a partition also hides the end of a connection
				return
			}
			if _, err := to.Write(buffer[:size]); err != nil {
				return
			}
		}
	}
	n.wg.Go(func() { pump(server, l.client) })
	pump(l.client, server)
}

// await returns when data may pass the link.
func (n *network) await(l *link) error {
	for {
		rule := n.ruleFor(l)
		switch {
		case rule == nil:
			return nil
		case rule.delay > 0:
			return sleep.For(n.ctx, rule.delay)
		}
		if err := sleep.For(n.ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
}

func (n *network) ruleFor(l *link) *linkRule {
	n.mu.Lock()
	rules := n.rules
	n.mu.Unlock()
	for _, r := range rules {
		inbound := r.peers == "" && r.node == l.node
		if inbound || strings.HasPrefix(l.node, r.peers) && l.ownedBy(r.pid()) {
			return r
		}
	}
	return nil
}

func (l *link) ownedBy(pid int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	owned, known := l.owners[pid]
	if !known {
		owned = ownsSocket(pid, socketInode(l.client))
		l.owners[pid] = owned
	}
	return owned
}

// socketInode finds the other end of an accepted loopback connection. Java uses IPv6 sockets.
func socketInode(accepted net.Conn) string {
	from := fmt.Sprintf(":%04X", accepted.RemoteAddr().(*net.TCPAddr).Port)
	to := fmt.Sprintf(":%04X", accepted.LocalAddr().(*net.TCPAddr).Port)
	for _, table := range []string{"/proc/net/tcp6", "/proc/net/tcp"} {
		raw, _ := os.ReadFile(table) // a host without IPv6 has only one table
		for line := range strings.Lines(string(raw)) {
			if !strings.Contains(line, from) {
				continue
			}
			if f := strings.Fields(line); len(f) > 9 && strings.HasSuffix(f[1], from) && strings.HasSuffix(f[2], to) {
				return f[9]
			}
		}
	}
	return ""
}

func ownsSocket(pid int, inode string) bool {
	dir := fmt.Sprintf("/proc/%d/fd", pid)
	descriptors, _ := os.ReadDir(dir) // the process may have exited
	for _, d := range descriptors {
		if target, _ := os.Readlink(filepath.Join(dir, d.Name())); target == "socket:["+inode+"]" {
			return true
		}
	}
	return false
}

// nodePID is 0 for a node that is not running.
func nodePID(c *lab.Cluster, node string) int {
	target, _ := os.Readlink(filepath.Join(c.Dir(), "nodes", node, "process"))
	pid, _ := strconv.Atoi(filepath.Base(target))
	return pid
}

func nodeNames(ids []int32) []string {
	var names []string
	for _, id := range ids {
		names = append(names, fmt.Sprint(id))
	}
	return names
}

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }

func startAndWait(t *testing.T, c *lab.Cluster, nodes ...string) {
	t.Helper()
	for _, do := range []func(context.Context, string) error{c.Start, c.Ready} {
		for _, node := range nodes {
			if err := do(t.Context(), node); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func replaceText(t *testing.T, text, old, with string) string {
	t.Helper()
	if !strings.Contains(text, old) {
		t.Fatalf("%q is not in:\n%s", old, text)
	}
	return strings.ReplaceAll(text, old, with)
}

func replaceInFile(t *testing.T, path, old, with string) {
	t.Helper()
	raw, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	write(t, path, replaceText(t, string(raw), old, with))
}
