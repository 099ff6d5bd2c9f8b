package draft

import (
	"strings"
	"testing"
)

// A controller beside a broker died of its JMX port; one that required ZooKeeper's unit
// would have gone with it.
func TestWhatAControllersUnitTakesFromABrokers(t *testing.T) {
	beside := unitMaker{file: strings.NewReplacer("/etc/kafka/server.properties", "/etc/kafka/controller.properties"), logs: "/logs/controller", brokerLogs: "/logs", beside: true}
	alone := beside
	alone.beside = false
	for _, tt := range []struct {
		name       string
		u          unitMaker
		line, want string
	}{
		{"the script that ends every Kafka", beside, "ExecStop=/opt/kafka/bin/kafka-server-stop.sh", ""},
		{"ZooKeeper alone", beside, "Requires=zookeeper.service", ""},
		{"ZooKeeper and others", beside, "After=network.target zookeeper.service", "After=network.target"},
		{"a port for JMX", beside, "Environment=JMX_PORT=9999", ""},
		{"a port among others", beside, `Environment="A=b" "JMX_PORT=9999"`, `Environment="A=b"`},
		{"an agent", beside, `Environment="KAFKA_OPTS=-javaagent:/x.jar=7071:/x.yaml -Da=b"`, `Environment="KAFKA_OPTS= -Da=b"`},
		{"a port on a machine of its own", alone, "Environment=JMX_PORT=9999", "Environment=JMX_PORT=9999"},
		{"the file", beside, "ExecStart=/opt/start.sh /etc/kafka/server.properties", "ExecStart=/opt/start.sh /etc/kafka/controller.properties"},
		{"the folder of logs", beside, `ExecStart=/java -Xlog:gc:file=/logs/gc.log -Dkafka.logs.dir=/logs -Xmx6g`, `ExecStart=/java -Xlog:gc:file=/logs/controller/gc.log -Dkafka.logs.dir=/logs/controller -Xmx1g`},
		{"a small heap", beside, "Environment=KAFKA_HEAP_OPTS=-Xmx512m", "Environment=KAFKA_HEAP_OPTS=-Xmx512m"},
		{"limits", beside, "LimitNOFILE=100000", "LimitNOFILE=100000"},
	} {
		if got, _ := tt.u.line(tt.line); got != tt.want {
			t.Errorf("%s: %q, want %q", tt.name, got, tt.want)
		}
	}
	text := beside.make("[Service]\nEnvironment=KAFKA_OPTS=-Djavax.net.ssl.keyStorePassword=hunter2\nEnvironmentFile=/etc/default/kafka\n")
	if strings.Contains(text, "hunter2") || !strings.Contains(text, "FILL IN") || !strings.Contains(text, "override this unit") {
		t.Errorf("a secret, or no word on it:\n%s", text)
	}
}
