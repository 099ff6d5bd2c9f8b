package config_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/config"
)

// parseWithStart parses the minimal file with the given start command and access for its brokers.
func parseWithStart(t *testing.T, start, access string) error {
	t.Helper()
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(data), `start: [lab, start, "{id}"]`, "start: "+start, 1)
	text = strings.Replace(text, "access: {kind: local}", "access: "+access, 1)
	_, err = config.Parse("f.yaml", []byte(text))
	return err
}

func TestCommands_RejectShellSyntaxWithSuggestion(t *testing.T) {
	for start, want := range map[string]string{
		`["systemctl start kafka"]`:                               "start[0]: a single argument with spaces is treated as the program name: write [systemctl, start, kafka]",
		`[sudo systemctl start kafka]`:                            "write [sudo, systemctl, start, kafka]",
		`[docker compose, start, x]`:                              "write [docker, compose, start, x]",
		`[sudo, -n, systemctl start kafka]`:                       "start[2]: a single argument with spaces is treated as the program name: write [sudo, -n, systemctl, start, kafka]",
		`["/opt/kafka/bin/kafka-server-start.sh -daemon /etc/x"]`: "write [/opt/kafka/bin/kafka-server-start.sh, -daemon, /etc/x]",
		`["cd /opt && ./start"]`:                                  `write [sh, -c, "cd /opt && ./start"]`,
		`["/opt/kafka/bin/kafka-server-start.sh; sleep 10"]`:      `write [sh, -c, "/opt/kafka/bin/kafka-server-start.sh; sleep 10"]`,
		`["/opt/kafka/bin/start && /opt/told"]`:                   `write [sh, -c, "/opt/kafka/bin/start && /opt/told"]`,
		"|\n          lab start\n          sleep 5":               `write [sh, -c, "lab start\nsleep 5"]`,
		`none`: `"none" is not a command: omit the key if there is none`,
		`[systemctl, start, kafka, "&&", sleep, "5"]`:        `start[3]: "&&" is shell syntax, but commands do not run in a shell: write [sh, -c, "systemctl start kafka && sleep 5"]`,
		`["$KAFKA_HOME/bin/start"]`:                          "$KAFKA_HOME is not expanded",
		`[systemctl, start, "${UNIT:-kafka}"]`:               "${UNIT:-kafka} is not expanded",
		`[systemctl, start, "kafka@${ID}"]`:                  "write {id}",
		"[systemctl, start, \"kafka@`hostname`\"]":           "`hostname` is not expanded",
		`[systemctl, start, "kafka@$(hostname)"]`:            "$(hostname) is not expanded",
		`[systemctl, start, "kafka@{{ id }}"]`:               "{{ id }} is not expanded, because no shell or template engine reads this file: write {id}",
		`[systemctl, start, "kafka@{{inventory_hostname}}"]`: "write {host}",
		`[sh, -c, "systemctl start kafka@{{ id }}"]`:         "write {id}",
		`[systemctl, start, "kafka@<id>"]`:                   "<id> is not expanded, because no shell or template engine reads this file: write {id}",
		`[systemctl, start, kafka@%i]`:                       "%i is not expanded, because no shell or template engine reads this file: write {id}",
	} {
		err := parseWithStart(t, start, "{kind: local}")
		if err == nil || !strings.Contains(err.Error(), want) || !strings.HasPrefix(err.Error(), "f.yaml:10:") || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s:\n got %v\nwant %s", start, err, want)
		}
	}
}

func TestCommands_AcceptScriptsAndExistingPrograms(t *testing.T) {
	tool := filepath.Join(t.TempDir(), "start -now")
	if err := os.WriteFile(tool, []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, start := range []string{
		`[sh, -c, "cd $KAFKA_HOME && exec bin/start \"$0\" 2>&1 | logger", "{id}"]`,
		"[sudo, bash, -c, \"systemctl start kafka@`hostname`\"]",
		`["/srv/my kafka/bin/start", "{id}"]`,
		`[sh, -c, "curl -s localhost/state | jq -e '{id, state}'"]`,
		`[curl, -w, "%{http_code}", "http://127.0.0.1/"]`,
		`[docker, inspect, -f, "{{if .State.Running}}up{{end}}", "kafka-{id}"]`,
		`["` + tool + `"]`,
		`[docker, inspect, -f, "{{.State.Running}}{{if .Name}}x{{ end }}", kafka]`,
		`[awk, "{print $NF}", /etc/x]`,
		`[find, /run/kafka, -exec, touch, "{}", ";"]`,
		`[pgrep, -f, "kafka.Kafka /etc/kafka/{id}.properties$"]`,
		`[lab, start, two words, "a & b", "${file:/x:key}"]`,
	} {
		if err := parseWithStart(t, start, "{kind: local}"); err != nil {
			t.Errorf("%s: %v", start, err)
		}
	}
	if err := parseWithStart(t, `["systemctl start kafka@$ID"]`, "{kind: wrapper, argv: [ssh, b1]}"); err != nil {
		t.Errorf("shell syntax was rejected for an ssh wrapper: %v", err)
	}
}
