package findings

import (
	"testing"

	"migrator/internal/kafka/facts"
)

func TestMonitoring_AppliesOnlyToMonitoredBrokers(t *testing.T) {
	with := func(nodes ...facts.NodeMetrics) Survey {
		s := healthy()
		s.Snapshot.Monitoring = known(nodes)
		return s
	}
	jmx := func(id int32) facts.NodeMetrics {
		return facts.NodeMetrics{Node: id, Endpoints: []facts.MetricsEndpoint{{Kind: facts.RemoteJMX, Port: 9999}}}
	}
	judgeAll(t, []seen{
		{"no controllers yet", healthy(), "MIG480", Clear, ""},
		{"no monitoring", with(facts.NodeMetrics{Node: 1}), "MIG480", Clear, ""},
		{"all monitored", with(jmx(1), jmx(3001), jmx(3002), jmx(3003)), "MIG480", Clear, ""},
		{"one without a port", with(jmx(1), jmx(3001), jmx(3002)), "MIG480", Found, "controller 3003"},
		{"uninspected", with(facts.NodeMetrics{Node: 1, Unchecked: "denied"}), "MIG480", Unknown, "denied"},
		{"targets", with(jmx(1), jmx(3001), jmx(3002)), "MIG481", Found, "c1:9999, c2:9999"},
	})
}
