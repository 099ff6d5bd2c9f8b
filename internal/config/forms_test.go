package config_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
)

const optionalSections = `    approve: [initial, finalize]
    drill: {phase: dual-write, kinds: [clean, crash]}
    canary: {off: true}
    gates: {command: [/bin/ask], step_timeout: 90m}
    roll: {batch: node}
`

// Users write keywords, durations and lists in the syntax of Kafka's files and of other tools.
func TestParse_AcceptsUnambiguousValueVariants(t *testing.T) {
	want := mustParse(t, editMinimal(t, approve, optionalSections, "kafka: {version: 3.9.2, bootstrap: [\"127.0.0.1:9092\"]}", "kafka: {version: 3.9.2, bootstrap: [b1:9092, b2:9092]}"))
	for old, others := range map[string][]string{
		"version: 3.9.2":                {"version: v3.9.2", "version: kafka_2.13-3.9.2"},
		"[{phase: dual-write, duration": {"[{dual-write"},
		"approve: [initial, finalize]":  {"approve: initial, finalize", "approve: [Initial, FINALIZE]"},
		"phase: dual-write, kinds":      {"phase: dual_write, kinds", "phase: Dual Write, kinds"},
		"kinds: [clean, crash]":         {"kinds: \"clean,crash\"", "kinds: [Clean, \"crash \"]"},
		"off: true":                     {"off: yes", "off: True", "off: ON"},
		"command: [/bin/ask]":           {"command: /bin/ask"},
		"step_timeout: 90m":             {"step_timeout: 1h 30min", "step_timeout: 1.5 hours", "step_timeout: 90 M"},
		"duration: 5s":                  {"duration: 5 sec", "duration: 5000ms"},
		"batch: node":                   {"batch: Node"},
		"kind: local":                   {"kind: Local"},
		"logs: none":                    {"logs: None"},
		"bootstrap: [b1:9092, b2:9092]": {"bootstrap: \"b1:9092, b2:9092\"", "bootstrap: [\"b1:9092,b2:9092\"]"},
		`connect: "127.0.0.1:2181"`:     {`connect: " 127.0.0.1:2181,"`, `connect: ["127.0.0.1:2181"]`, `connect: "zookeeper.connect=127.0.0.1:2181"`},
		`log_dirs: ["/lab/data-{id}"]`:  {`log_dirs: "/lab/data-{id}"`},
	} {
		for _, other := range others {
			t.Run(other, func(t *testing.T) {
				got := mustParse(t, editMinimal(t, approve, optionalSections, "kafka: {version: 3.9.2, bootstrap: [\"127.0.0.1:9092\"]}", "kafka: {version: 3.9.2, bootstrap: [b1:9092, b2:9092]}", old, other))
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("parsed config differs (-want +got):\n%s", diff)
				}
			})
		}
	}
}

// A file with one cluster may omit the migrations list.
func TestParse_SingleMigrationWithoutList(t *testing.T) {
	text := editMinimal(t)
	_, unwrapped, _ := strings.Cut(text, "migrations:\n")
	unwrapped = strings.ReplaceAll("\n"+strings.Replace(unwrapped, "  - name", "    name", 1), "\n    ", "\n")
	if diff := cmp.Diff(mustParse(t, text), mustParse(t, unwrapped)); diff != "" {
		t.Errorf("parsed config differs (-want +got):\n%s", diff)
	}
}

func TestParse_UnquotedIPv6Address(t *testing.T) {
	const want = "[::1]:2181,[2001:db8::2]:2181/kafka"
	if m := mustParse(t, editMinimal(t, `{connect: "127.0.0.1:2181"}`, "\n      connect: "+want)); m.ZooKeeper.Connect != want {
		t.Errorf("got %s", m.ZooKeeper.Connect)
	}
}

func TestParse_CommaSeparatedPaths(t *testing.T) {
	n, _ := mustParse(t, editMinimal(t, "logs: none", "logs: /a/server.log, /a/controller.log")).Node(0)
	if diff := cmp.Diff([]string{"/a/server.log", "/a/controller.log"}, n.Logs.Files); diff != "" {
		t.Error(diff)
	}
}

func TestSettings_AcceptPropertiesSyntax(t *testing.T) {
	want := []config.Setting{{Key: "log.dirs", Value: "/lab/data"}}
	for _, own := range []string{"[log.dirs=/lab/data]", "[{log.dirs: /lab/data}]", "{log.dirs: /lab/data}", "log.dirs=/lab/data"} {
		n, _ := mustParse(t, editMinimal(t, "logs: none", "logs: none\n      settings: "+own)).Node(0)
		if diff := cmp.Diff(want, n.Settings); diff != "" {
			t.Errorf("%s (-want +got):\n%s", own, diff)
		}
	}
}

func TestParse_InformalDurations(t *testing.T) {
	for text, want := range map[string]time.Duration{"3d": 72 * time.Hour, "72 h": 72 * time.Hour, "72H": 72 * time.Hour, "72 hours": 72 * time.Hour,
		"1 week": 168 * time.Hour, "30min": 30 * time.Minute, "2 days, 12 hrs": 60 * time.Hour} {
		if m := mustParse(t, editMinimal(t, "duration: 5s", "duration: \""+text+"\"")); m.Soak("dual-write") != want {
			t.Errorf("%s is %s, want %s", text, m.Soak("dual-write"), want)
		}
	}
	for _, text := range []string{"3 moons", "d", "3", "99999999999w", "-3 days"} {
		if _, err := config.Parse("f", []byte(editMinimal(t, "duration: 5s", "duration: \""+text+"\""))); err == nil || !strings.Contains(err.Error(), "soak[0].duration: ") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestParse_RejectsUnexpandedVariables(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{`connect: "127.0.0.1:2181"`, "connect: ${ZK_CONNECT}", "3:26: migrations[0].zookeeper.connect: ${ZK_CONNECT} is not expanded, because no shell or template engine reads this file: write the value itself"},
		{`connect: "127.0.0.1:2181"`, "connect: <zk1>:2181", "3:26: migrations[0].zookeeper.connect: <zk1> is not expanded, because no shell or template engine reads this file: write the value itself"},
		{`connect: "127.0.0.1:2181"`, "connect: zk1;zk2", "3:26: migrations[0].zookeeper.connect: servers must be separated by commas: write host:port,host:port"},
		{"/lab/broker-{id}.properties", "/lab/broker-{{ id }}.properties", "7:19: migrations[0].broker_defaults.properties: {{ id }} is not expanded, because no shell or template engine reads this file: write {id}"},
		{"/lab/broker-{id}.properties", "/lab/broker-%i.properties", "7:19: migrations[0].broker_defaults.properties: %i is not expanded, because no shell or template engine reads this file: write {id}"},
		{"/lab/broker-{id}.properties", "/lab/broker-{id.properties", "7:19: migrations[0].broker_defaults.properties: a } is missing after {id"},
		{`["/lab/data-{id}"]`, "[\"/lab/$NAME-{id}\"]", "17:18: migrations[0].controller_defaults.log_dirs[0]: $NAME is not expanded, because no shell or template engine reads this file: write the value itself"},
		{"access: {kind: local}", "access: {kind: ssh, user: $USER}", "6:33: migrations[0].broker_defaults.access.user: $USER is not expanded, because no shell or template engine reads this file: write the value itself"},
		{`value: "/lab/data-{id}"`, `value: "${DATA}"`, "19:34: migrations[0].controller_defaults.settings[0].value: ${DATA} is not expanded, because Kafka does not substitute variables: write the value itself"},
		{`"{cluster_id}"`, `"$(kafka-storage.sh random-uuid)"`, "22:39: migrations[0].controller_defaults.commands.format[3]: $(kafka-storage.sh random-uuid) is not expanded, because no shell or template engine reads this file: write {cluster_id}"},
		{`start: [lab, start, "{id}"]`, "start: systemctl start kafka", "10:16: migrations[0].broker_defaults.commands.start: a command must be an argument list, because it does not run in a shell: write [systemctl, start, kafka]"},
		{`start: [lab, start, "{id}"]`, "start: tool --password hunter2", "10:16: migrations[0].broker_defaults.commands.start: a command must be an argument list, because it does not run in a shell: write [tool, --password, ...]"},
	} {
		t.Run(c.new, func(t *testing.T) { assertProblems(t, editMinimal(t, c.old, c.new), c.want) })
	}
}

func TestParse_ExpandsTildeOnlyInLocalPaths(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	n, _ := mustParse(t, editMinimal(t, "access: {kind: local}", "access: {kind: ssh, key_file: ~/.ssh/id}")).Node(0)
	if want := filepath.Join(home, ".ssh/id"); n.Access.SSH.KeyFile != want {
		t.Errorf("got %s, want %s", n.Access.SSH.KeyFile, want)
	}
	file := filepath.Join(home, "client.properties")
	if err := os.WriteFile(file, []byte("security.protocol=PLAINTEXT\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if m := mustParse(t, editMinimal(t, "kafka: {version", "kafka: {client_properties: ~/client.properties, version")); m.Kafka.ClientProperties != file {
		t.Errorf("got %s, want %s", m.Kafka.ClientProperties, file)
	}
	assertProblems(t, editMinimal(t, "/lab/broker-{id}.properties", "~/kafka/server.properties"),
		`7:19: migrations[0].broker_defaults.properties: "~/kafka/server.properties": the meaning of ~ depends on the user on the node: write an absolute path, such as /home/kafka/kafka/server.properties`)
}

func TestParse_WarnsOfUnsupportedVersions(t *testing.T) {
	for version, want := range map[string]string{"3.9.1": "", "3.9.2-vendor": "", "3.7.0": "upgrade the brokers to 3.9 first", "4.0.0": "does not support ZooKeeper", "7.9.0": "such as 7.9.0-ccs", "7.9.2-ccs": "", "7.4.1-ccs": "upgrade the brokers to 3.9 first"} {
		f, err := config.Parse("f", []byte(editMinimal(t, "version: 3.9.2", "version: "+version)))
		if err != nil {
			t.Fatal(err)
		}
		if want == "" != (len(f.Warnings) == 0) || want != "" && !strings.Contains(f.Warnings[0].In("f"), want) {
			t.Errorf("%s: %v", version, f.Warnings)
		}
	}
}

func TestSettings_NodeOverridesDefaultsPerKey(t *testing.T) {
	const last = "      - {id: 3003, host: 127.0.0.1"
	for own, want := range map[string][]config.Setting{
		"[{key: log.dirs, value: /lab/data-3003}, {key: num.io.threads, value: 3}]": {
			{Key: "listener.name.CONTROLLER.sasl.jaas", Value: "${file:/secret:3003}"}, {Key: "log.dirs", Value: "/lab/data-3003"}, {Key: "num.io.threads", Value: "3"}},
		"[]": nil,
	} {
		n, _ := mustParse(t, editMinimal(t, last, last+", settings: "+own)).Node(3003)
		if diff := cmp.Diff(want, n.Settings); diff != "" {
			t.Errorf("%s (-want +got):\n%s", own, diff)
		}
	}
}

func TestParse_WarnsOfConflictingControllerLogDirs(t *testing.T) {
	text := editMinimal(t, `log_dirs: ["/lab/data-{id}"]`, "log_dirs: [/new/data]")
	text = strings.Replace(text, "- {id: 3001", "- {id: 3001, log_dirs: [/lab/data-3001]", 1)
	text = strings.Replace(text, "- {id: 3002", "- {id: 3002, log_dirs: [/lab/data-3002]", 1)
	f, err := config.Parse("f", []byte(text))
	if err != nil || len(f.Warnings) != 1 || !strings.Contains(f.Warnings[0].In("f"), "controller_defaults.log_dirs: /new/data here, but log.dirs in `settings` is /lab/data-3003") {
		t.Errorf("%v, %v", f.Warnings, err)
	}
}
