// Package monitoring decides whether the user's monitoring can follow Kafka's controller metrics
// from the brokers to the KRaft controllers, and describes what to change in it. It is pure.
package monitoring

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Page is the part of the manual that messages refer to.
const Page = "monitoring.md in the manual"

// Remedy corrects a fault of a Report.
func Remedy(migration string) string {
	return "Give the controllers the brokers' agents, JMX options and exporter rules, on free ports. Then run " + cmdline.For(migration, "migrator node restart --node controllers").Code() + "."
}

const (
	movingMetrics = "After the metadata migration, only the controllers report ActiveControllerCount, OfflinePartitionsCount, PreferredReplicaImbalanceCount, " +
		"ActiveBrokerCount, FencedBrokerCount, GlobalTopicCount, GlobalPartitionCount and UncleanLeaderElectionsPerSec. Alerts on them stop working unless you monitor the controllers. See " + Page + "."
	twoActive = "Update your alert on ActiveControllerCount before you add the controllers, because the sum over all nodes is 2 until the metadata migration."
)

// Problem is a fault of a node's monitoring, or the reason why it is unknown.
type Problem struct{ Node, Text string }

// Report compares the controllers' monitoring with that of the brokers.
type Report struct {
	Monitored         bool // a broker has a metrics endpoint
	Faults, Unchecked []Problem

	targets   map[string][]string // by kind of endpoint
	selectors map[string]string
}

// Assess requires each kind of endpoint that a broker has from every controller.
func Assess(inv cluster.Inventory, seen []facts.NodeMetrics) Report {
	r := Report{targets: map[string][]string{}}
	nodes := map[int32]facts.NodeMetrics{}
	for _, n := range seen {
		nodes[n.Node] = n
	}
	required := r.brokerKinds(inv.Brokers, nodes)
	r.Monitored = len(required) > 0
	if r.Monitored {
		for _, n := range inv.Controllers {
			r.addController(n, nodes[n.ID], required)
		}
	}
	return r
}

func (r *Report) brokerKinds(brokers []cluster.Node, nodes map[int32]facts.NodeMetrics) []string {
	var kinds []string
	inspected, cause := false, "none is reachable"
	for _, b := range brokers {
		n, sampled := nodes[b.ID]
		inspected, cause = inspected || sampled && n.Unchecked == "", cmp.Or(n.Unchecked, cause)
		for _, e := range n.Endpoints {
			kinds = append(kinds, e.Kind)
		}
	}
	if !inspected {
		r.Unchecked = append(r.Unchecked, Problem{"the brokers", cause})
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

func (r *Report) addController(n cluster.Node, seen facts.NodeMetrics, required []string) {
	if seen.Unchecked != "" {
		r.Unchecked = append(r.Unchecked, Problem{n.Name(), seen.Unchecked})
		return
	}
	for _, kind := range required {
		if !slices.ContainsFunc(seen.Endpoints, func(e facts.MetricsEndpoint) bool { return e.Kind == kind }) {
			r.Faults = append(r.Faults, Problem{n.Name(), "it has no " + kind + " port, unlike the brokers"})
		}
	}
	for _, e := range seen.Endpoints {
		r.targets[e.Kind] = append(r.targets[e.Kind], target(n, e))
		problem := func(text string) Problem {
			return Problem{n.Name(), fmt.Sprintf("%s port %d: %s", e.Kind, e.Port, text)}
		}
		missing := slices.DeleteFunc([]string{activeControllers, offlinePartitions}, func(metric string) bool { return e.Selectors[metric] != "" })
		switch {
		case e.Fault != "":
			r.Faults = append(r.Faults, problem(e.Fault))
		case e.Unchecked != "":
			r.Unchecked = append(r.Unchecked, problem(e.Unchecked))
		case e.Kind != facts.JMXExporter:
		case len(missing) > 0:
			r.Faults = append(r.Faults, problem("the response lacks "+strings.Join(missing, " and ")))
		case r.selectors == nil:
			r.selectors = e.Selectors
		case !maps.Equal(r.selectors, e.Selectors):
			r.Faults = append(r.Faults, problem("its series differ from those of another controller"))
		}
	}
}

func target(n cluster.Node, e facts.MetricsEndpoint) string {
	host := cmp.Or(e.Address, n.Host)
	if strings.Contains(host, ":") {
		host = "[" + strings.Trim(host, "[]") + "]"
	}
	address := fmt.Sprintf("%s:%d", host, e.Port)
	if loopback := strings.HasPrefix(e.Address, "127.") || e.Address == "::1"; loopback {
		return address + " on " + n.Host
	}
	return address
}

// Advice names the metrics that move, the alert conditions and the targets, in the order of the operator's steps.
func (r Report) Advice() []string {
	out := []string{movingMetrics}
	if r.Monitored {
		out = append(out, twoActive)
	}
	if r.selectors != nil {
		out = append(out, alerts(r.selectors)...)
	}
	for _, kind := range slices.Sorted(maps.Keys(r.targets)) {
		out = append(out, fmt.Sprintf("Wherever your monitoring lists the brokers' %s targets, add these with the same labels, and verify that it reaches them: %s", kind, strings.Join(r.targets[kind], ", ")))
	}
	return out
}
