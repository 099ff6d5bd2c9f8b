package config_test

import (
	"os"
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestDeliver_RejectsWhatCouldNotWork(t *testing.T) {
	example, err := os.ReadFile("../../docs/examples/compose/migrations.yaml")
	if err != nil {
		t.Fatal(err)
	}
	const compose = `{compose: /srv/kafka/compose.yaml, service: "kafka-{id}", prefix: KAFKA_}`
	for _, tt := range []struct{ old, replacement, want string }{
		{compose, compose, ""},
		{compose, `{prefix: KAFKA_}`, "specify exactly one of"},
		{`prefix: KAFKA_}`, `prefix: kafka}`, "is not a variable prefix"},
		{`service: "kafka-{id}"`, `service: kafka`, "the service kafka of /srv/kafka/compose.override.yaml is already used"},
		{"/srv/kafka/compose.yaml,", "[/srv/compose.yaml, /srv/compose.override.yaml],", "set `override` to a new file"},
		{compose, `{env_file: "/{id}.env", prefix: KAFKA_}` + "\n      commands: {start: [docker, start, k]}", "keeps the variables that it was created with"},
		{"CONTROLLER://{host}:", "CONTROLLER://:", "must listen on its own name"},
		{"{kind: local}", `{kind: kubernetes, namespace: n, container: c, pod: "kafka-{id}"}`, "not valid for kubernetes access"},
		{"{kind: local}", `{kind: kubernetes, namespace: n, container: c, pod: kafka}`, "add its ordinal"},
		{"{kind: local}", `{kind: kubernetes, namespace: "../x", container: c, pod: kafka-0}`, "not a valid Kubernetes name"},
	} {
		_, err := config.Parse("migrations.yaml", []byte(strings.Replace(string(example), tt.old, tt.replacement, 1)))
		if (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v; want %q", tt.replacement, err, tt.want)
		}
	}
}
