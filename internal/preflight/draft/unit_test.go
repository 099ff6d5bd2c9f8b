package draft

import (
	"strings"
	"testing"
)

// A controller cannot bind the JMX port of a broker on the same host. If it required ZooKeeper's
// unit, it would stop together with ZooKeeper.
func TestUnitConverter_AdaptsBrokerUnit(t *testing.T) {
	colocated := unitConverter{file: strings.NewReplacer("/etc/kafka/server.properties", "/etc/kafka/controller.properties"), logs: "/logs/controller", brokerLogs: "/logs", colocated: true}
	dedicated := colocated
	dedicated.colocated = false
	for _, tt := range []struct {
		name       string
		u          unitConverter
		line, want string
	}{
		{"script that stops every Kafka process", colocated, "ExecStop=/opt/kafka/bin/kafka-server-stop.sh", ""},
		{"only ZooKeeper", colocated, "Requires=zookeeper.service", ""},
		{"ZooKeeper and others", colocated, "After=network.target zookeeper.service", "After=network.target"},
		{"JMX port", colocated, "Environment=JMX_PORT=9999", ""},
		{"JMX port among other variables", colocated, `Environment="A=b" "JMX_PORT=9999"`, `Environment="A=b"`},
		{"Java agent", colocated, `Environment="KAFKA_OPTS=-javaagent:/x.jar=7071:/x.yaml -Da=b"`, `Environment="KAFKA_OPTS= -Da=b"`},
		{"JMX port on a dedicated host", dedicated, "Environment=JMX_PORT=9999", "Environment=JMX_PORT=9999"},
		{"properties file", colocated, "ExecStart=/opt/start.sh /etc/kafka/server.properties", "ExecStart=/opt/start.sh /etc/kafka/controller.properties"},
		{"server log directory", colocated, `ExecStart=/java -Xlog:gc:file=/logs/gc.log -Dkafka.logs.dir=/logs -Xmx6g`, `ExecStart=/java -Xlog:gc:file=/logs/controller/gc.log -Dkafka.logs.dir=/logs/controller -Xmx1g`},
		{"a small heap", colocated, "Environment=KAFKA_HEAP_OPTS=-Xmx512m", "Environment=KAFKA_HEAP_OPTS=-Xmx512m"},
		{"limits", colocated, "LimitNOFILE=100000", "LimitNOFILE=100000"},
	} {
		if got, _ := tt.u.convertLine(tt.line); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
	text := colocated.convert("[Service]\nEnvironment=KAFKA_OPTS=-Djavax.net.ssl.keyStorePassword=hunter2\nEnvironmentFile=/etc/default/kafka\n")
	if strings.Contains(text, "hunter2") || !strings.Contains(text, "FILL IN") || !strings.Contains(text, "override this unit") {
		t.Errorf("the unit contains a secret or is missing a note:\n%s", text)
	}
}
