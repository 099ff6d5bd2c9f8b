package kube

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"migrator/internal/kafka/facts"
)

const monitoredSpec = `{"containers": [
	{"name": "kafka", "image": "kafka-jmx-exporter", "volumeMounts": [{"name": "config", "mountPath": "/etc/kafka"}, {"name": "data", "mountPath": "/data"},
		{"name": "rules", "mountPath": "/rules"}, {"name": "agents", "mountPath": "/agents"}]},
	{"name": "lag-exporter"},
	{"name": "jmx-exporter", "env": [{"name": "JMX_PASSWORD", "value": "hunter2"}]}],
"initContainers": [{"name": "configure", ` + configMount + `}, {"name": "fetch", "volumeMounts": [{"name": "agents", "mountPath": "/to"}]}],
"volumes": [{"name": "config", "emptyDir": {}}, {"name": "agents", "emptyDir": {}}, {"name": "rules", "configMap": {"name": "exporter-rules"}}]}`

func TestInheritMonitoring_CopiesAnAgentInFullOrNotAtAll(t *testing.T) {
	w := workloadOf(t, monitoredSpec)
	var brokers monitoredPod
	if err := json.Unmarshal([]byte(monitoredSpec), &brokers.Spec); err != nil {
		t.Fatal(err)
	}
	for jar, inherited := range map[string]bool{"/opt/a.jar": true, "/agents/a.jar": true, "/data/a.jar": false, "/etc/kafka/a.jar": false, "/tmp/a.jar": false, "/hunter2.jar": false} {
		m := inheritMonitoring(w, brokers, []Agent{{Kind: facts.JMXExporter, Port: 7071, Options: []string{"-javaagent:" + jar},
			Files: []string{"/rules/a.yml", jar}, HasSecret: jar == "/hunter2.jar"}})
		text, err := toYAML(object{"pod": controllerPod(w, Controllers{}, nil, m), "ingress": m.ingress(), "comments": m.comments()})
		if err != nil {
			t.Fatal(err)
		}
		for part, want := range map[string]bool{"-javaagent:" + jar: inherited, "exporter-rules": inherited, "namespaceSelector": inherited, "7071 yourself": !inherited,
			"name: fetch": jar == "/agents/a.jar", "jmx-exporter yourself": true, "lag-exporter": false, "hunter2": false} {
			if strings.Contains(text, part) != want {
				t.Errorf("%s: want %v for %q in\n%s", jar, want, part, text)
			}
		}
	}
}

func TestMonitoringScript_LoadsNoAgentTwice(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", monitoringScript, "sh", "printenv", "KAFKA_JMX_OPTS")
	cmd.Env = []string{"KAFKA_OPTS=-javaagent:/a.jar", "KAFKA_JMX_OPTS=-Dssl=false", "MONITORING_OPTS=-javaagent:/a.jar=port=1 -javaagent:/b.jar=host=* -Dssl=true"}
	if got, err := cmd.Output(); string(got) != "-Dssl=false -javaagent:/b.jar=host=* -Dssl=true\n" {
		t.Errorf("got %q: %v", got, err)
	}
}
