package facts

// NodeMetrics is how a node offers its metrics to the user's monitoring.
type NodeMetrics struct {
	Node      int32
	Endpoints []MetricsEndpoint
	Unchecked string // why the node could not be inspected
}

// The kinds of MetricsEndpoint.
const (
	JMXExporter = "JMX exporter"
	Jolokia     = "Jolokia"
	RemoteJMX   = "JMX"
)

// MetricsEndpoint is a port with metrics. A broker's is not probed, so it has only Kind and Port.
type MetricsEndpoint struct {
	Kind      string
	Port      int
	Address   string            // on which it listens; empty for all addresses
	Selectors map[string]string // an exporter's PromQL selectors, by Kafka's name of the metric
	Fault     string            // why it does not work
	Unchecked string            // why it could not be probed
}
