package monitoring

import (
	"fmt"
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

func TestSelectors_FollowTheExporterRules(t *testing.T) {
	for line, want := range map[string]string{
		`kafka_controller_activecontrollercount_value 1.0`:          `kafka_controller_activecontrollercount_value`,
		`kafka_active_controller_count{env="a"} 1`:                  `kafka_active_controller_count`,
		`kafka_Value{env="a",name="ActiveControllerCount",} 0.0`:    `kafka_Value{name="ActiveControllerCount"}`,
		`kafka_controller_newactivecontrollerscount 3.0`:            "",
		`# TYPE kafka_controller_activecontrollercount gauge`:       "",
		"kafka_Value{name=\"ActiveControllerCount` \x1b[2J\",} 0.0": "",
	} {
		if got := Selectors(line)[activeControllers]; got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func TestAssess_ComparesControllersWithBrokers(t *testing.T) {
	inv := cluster.Inventory{Brokers: []cluster.Node{{ID: 1}}, Controllers: []cluster.Node{{ID: 2, Host: "c"}}}
	with := func(e ...facts.MetricsEndpoint) facts.NodeMetrics { return facts.NodeMetrics{Endpoints: e} }
	exporter := func(scrape string) facts.NodeMetrics {
		return with(facts.MetricsEndpoint{Kind: facts.JMXExporter, Port: 7, Selectors: Selectors(scrape)})
	}
	const both = "activecontrollercount 1\nofflinepartitionscount 0\n"
	jolokia, hidden := with(facts.MetricsEndpoint{Kind: facts.Jolokia, Port: 8, Address: "::1"}), facts.NodeMetrics{Unchecked: "denied"}
	for name, tt := range map[string]struct {
		broker, controller facts.NodeMetrics
		faults, unchecked  int
		text               string
	}{
		"no monitoring":          {with(), hidden, 0, 0, "only the controllers report"},
		"served":                 {exporter(""), exporter(both + "zkmigrationstate 2"), 0, 0, "unless on (instance) zkmigrationstate == 2"},
		"no migration state":     {exporter(""), exporter(both), 0, 0, "(max(activecontrollercount) or vector(0)) != 1"},
		"filtered by the rules":  {exporter(""), exporter("activecontrollercount 1"), 1, 0, "lacks OfflinePartitionsCount"},
		"another kind":           {exporter(""), jolokia, 1, 0, "no JMX exporter port"},
		"loopback":               {jolokia, jolokia, 0, 0, "[::1]:8 on c"},
		"closed port":            {jolokia, with(facts.MetricsEndpoint{Kind: facts.Jolokia, Fault: "closed"}), 1, 0, "closed"},
		"secured exporter":       {exporter(""), with(facts.MetricsEndpoint{Kind: facts.JMXExporter, Port: 7, Unchecked: "TLS"}), 0, 1, "c:7"},
		"uninspected broker":     {hidden, with(), 0, 1, "denied"},
		"uninspected controller": {jolokia, hidden, 0, 1, "denied"},
	} {
		tt.broker.Node, tt.controller.Node = 1, 2
		r := Assess(inv, []facts.NodeMetrics{tt.broker, tt.controller})
		if text := fmt.Sprint(r.Faults, r.Unchecked, r.Advice()); len(r.Faults) != tt.faults || len(r.Unchecked) != tt.unchecked || !strings.Contains(text, tt.text) {
			t.Errorf("%s: %s", name, text)
		}
	}
}
