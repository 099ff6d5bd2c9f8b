// Package draft writes the first migrations.yaml of a cluster from what its
// ZooKeeper says. What nobody can know from there is marked FILL IN. The
// package is pure; values come from znodes and are hostile text.
package draft

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
)

// Cluster is what was discovered.
type Cluster struct {
	Name      string
	Connect   string // as given, chroot included
	ID        string
	Holder    string // who holds /controller, in words
	Release   string // of the brokers, such as "3.9"; empty when it cannot be told
	Bootstrap []string
	Brokers   []Broker
	Servers   []string         // hosts of the ensemble
	Places    map[string]Place // machines where a controller may stand, by host
	// ZooKeeper and Kafka are how it was looked at: their TLS, SASL and digest.
	ZooKeeper config.ZooKeeper
	Kafka     config.Kafka
	Absent    []int32  // brokers that have partitions and do not run
	Notes     []string // what a person should know of the discovery
}

// Broker is one registration of /brokers/ids.
type Broker struct {
	ID        int32
	Host      string
	Rack      string
	Listeners []Listener
	Node      *Node  // nil: nobody saw it run
	Unseen    string // why
}

// Listener is one endpoint of a registration.
type Listener struct {
	Name     string
	Protocol string
	Address  string // host:port
}

// Mark begins each place that a person must fill in.
const Mark = "# FILL IN:"

// YAML is a commented migrations.yaml. With every marked place filled in, as
// the comments say, it validates.
func YAML(c Cluster) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("# Made by migrator init from ZooKeeper. Fill in each place marked %q, check the rest,", Mark[2:])
	line("# then: migrator validate --config THIS and migrator preflight NAME --config THIS.")
	line("# What init found says where; %q is a proposal that needs a look.", Check)
	line("# Text in braces is replaced for each node: {id} {host} {rack} {port} {properties}.")
	line("# Inside [ ] text with braces needs quotes. What is left out has its default.")
	line("#")
	line("# Cluster id: %s", quote(c.ID))
	line("# %s", sanitize.Line(c.Holder))
	for _, n := range c.Notes {
		line("# Note: %s", sanitize.Line(n))
	}
	line("migrations:")
	line("  - name: %s  # what a person types to confirm a step", quote(c.Name))
	line("    zookeeper:")
	line("      connect: %s", quote(c.Connect))
	zooKeeperLogin(line, c.ZooKeeper)
	line("    kafka:")
	c.release(line)
	line("      bootstrap: [%s]", strings.Join(quoted(c.Bootstrap), ", "))
	kafkaLogin(line, c.Kafka)
	quorum(line, c)
	common, seats := c.common(), c.placements()
	brokerDefaults(line, common)
	controllerDefaults(line, c, seats)
	brokers(line, c.Brokers, common)
	controllers(line, c, seats)
	return b.String()
}

func quorum(line func(string, ...any), c Cluster) {
	name, port := FreeListener(c)
	line("    quorum:")
	line("      mode: static")
	line("      # A listener that no broker has. Its protocol: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.")
	note := ""
	if len(c.Brokers) > 0 && !c.anyListener(func(l Listener) bool { return l.Protocol == "PLAINTEXT" }) {
		note = "  # " + Check + " no broker speaks PLAINTEXT; the manual says what controllers need for TLS and SASL"
	}
	line("      listener: {name: %s, protocol: PLAINTEXT, port: %d}%s", name, port, note)
}

// FreeListener is a listener for controllers that collides with no broker's,
// by name or by port, so that a controller may share a broker's host.
func FreeListener(c Cluster) (name string, port int) {
	name, port = "CONTROLLER", 9093
	for i := 2; c.anyListener(func(l Listener) bool { return strings.EqualFold(l.Name, name) }); i++ {
		name = fmt.Sprintf("CONTROLLER%d", i)
	}
	for c.taken(port) {
		port += 100
	}
	return name, port
}

func (c Cluster) anyListener(is func(Listener) bool) bool {
	return slices.ContainsFunc(c.Brokers, func(b Broker) bool { return slices.ContainsFunc(b.Listeners, is) })
}

func (c Cluster) taken(port int) bool {
	return c.anyListener(func(l Listener) bool { return strings.HasSuffix(l.Address, ":"+strconv.Itoa(port)) })
}

// quote writes text as a double-quoted YAML scalar on one line, whatever it holds.
func quote(text string) string {
	if len(text) > 500 {
		text = text[:500]
	}
	return strconv.QuoteToASCII(strings.ToValidUTF8(text, "?"))
}

func quoted(list []string) []string {
	out := make([]string, 0, len(list))
	for _, s := range list {
		out = append(out, quote(s))
	}
	return out
}

// Missing names the brokers that no entry describes.
func (c Cluster) Missing() string {
	var ids []string
	for _, id := range c.Absent {
		ids = append(ids, fmt.Sprint(id))
	}
	return "not here, since they do not run and yet have partitions: brokers " + strings.Join(ids, ", ") + ". Start them and run init again, or describe them too"
}
