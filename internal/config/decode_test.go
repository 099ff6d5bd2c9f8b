package config_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
)

// editMinimal returns the minimal migrations.yaml with replacements, given as old, new pairs.
func editMinimal(t *testing.T, pairs ...string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	text := string(data)
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			t.Fatalf("testdata/minimal.good.yaml has no %q", pairs[i])
		}
		text = strings.Replace(text, pairs[i], pairs[i+1], 1)
	}
	return text
}

// assertProblems checks that text has exactly the given problems. Each is written without the file
// name: "3:7: path: message".
func assertProblems(t *testing.T, text string, want ...string) {
	t.Helper()
	_, err := config.Parse("f", []byte(text))
	got := ""
	if err != nil {
		got = err.Error()
	}
	lines := strings.Split(strings.TrimPrefix(strings.ReplaceAll(got, "\nf:", "\n"), "f:"), "\n")
	if diff := cmp.Diff(want, lines); diff != "" {
		t.Errorf("problems differ (-want +got):\n%s", diff)
	}
}

const (
	hostKey    = "        host: 127.0.0.1\n"
	kafkaLine  = `    kafka: {version: 3.9.2, bootstrap: ["127.0.0.1:9092"]}`
	approve    = "    approve: []\n"
	soak       = "soak: [{phase: dual-write, duration: 5s}]"
	brokerList = "    brokers:\n      - id: 0\n        host: 127.0.0.1\n        commands: {stop: [lab, stop, --slowly, \"{id}\"]}\n"
)

func TestParse_SuggestsFixesForUnknownKeys(t *testing.T) {
	assertProblems(t, editMinimal(t,
		"properties: /lab/broker-{id}.properties", "propertys: /lab/broker-{id}.properties\n      heap: 4g",
		hostKey, hostKey+"        key_file: /k\n        broker_id: 0\n",
		approve, "    gates: {good_polls: 0, timeout: 3, poll-interval: 1s}\n    hook: {freeze: [x]}\n    max_unavailable: 3s\n"),
		"7:7: migrations[0].broker_defaults.propertys: unknown key: did you mean properties?",
		"8:7: migrations[0].broker_defaults.heap: unknown key: the valid keys here are access, properties, deliver, runs_with, logs, log_dirs, user, jaas_file, settings, commands, software",
		"31:9: migrations[0].brokers[0].key_file: unknown key here: it belongs under access",
		"32:9: migrations[0].brokers[0].broker_id: unknown key: did you mean id?",
		`39:25: migrations[0].gates.good_polls: "0" must be an integer of at least 1`,
		"39:28: migrations[0].gates.timeout: unknown key: did you mean step_timeout?",
		`39:37: migrations[0].gates.step_timeout: "3" has no unit: write 3s, 3m or 3h`,
		"40:5: migrations[0].hook: unknown key: did you mean hooks?",
		"40:5: migrations[0].hooks.thaw: missing: `freeze` requires a `thaw` command that resumes what it pauses",
		"41:5: migrations[0].max_unavailable: unknown key here: it belongs under drill")
}

func TestParse_RejectsDuplicateKey(t *testing.T) {
	assertProblems(t, editMinimal(t, approve, approve+"    soak: []\n"),
		"37:5: migrations[0].soak: duplicate key, first defined on line 35: keep only one")
}

// The text after the comma may be part of a password, so the error must omit it.
func TestParse_ErrorOmitsTextAfterUnquotedComma(t *testing.T) {
	assertProblems(t, editMinimal(t,
		kafkaLine, `    kafka: {version: 3.9.2, bootstrap: ["127.0.0.1:9092"], sasl: {mechanism: PLAIN, user: me, password: {file: /run/hunter,2secret}}}`,
		approve, "    waivers: [{code: MIG283, reason: old topics, unused}]\n"),
		"4:95: migrations[0].kafka.sasl.password: exactly one source is required: specify where it is stored: {env: NAME}, {file: /path} or {command: [argv]}",
		"36:50: migrations[0].waivers[0].reason: the value ends at the comma: put the whole value in quotes")
}

func TestParse_ShowsExampleForWrongType(t *testing.T) {
	assertProblems(t, editMinimal(t, brokerList, "    brokers: [b1, b2]\n",
		approve, "    waivers: [MIG283]\n    gates: 3\n    hooks: [puppet]\n    notify: {receivers: pager}\n"),
		"27:15: migrations[0].brokers[0]: found a single value, expected a mapping: write {id: 1, host: b1}",
		"27:19: migrations[0].brokers[1]: found a single value, expected a mapping: write {id: 1, host: b1}",
		"33:15: migrations[0].waivers[0]: found a single value, expected a mapping: write {code: MIG283, reason: scratch topics with one replica}",
		"34:12: migrations[0].gates: found a single value, expected a mapping: write {good_polls: 3, poll_interval: 2s}",
		`35:5: migrations[0].hooks: found a list, expected a mapping: write {before_node: [silence-alerts, "{host}"]}`,
		`36:25: migrations[0].notify.receivers: found a single value, expected a list: write - {name: pager, kind: webhook, url: "https://pager.example.org/in"}`)
}

// Each case is an equivalent notation of the same file.
func TestParse_AcceptsEquivalentNotations(t *testing.T) {
	want := mustParse(t, editMinimal(t))
	for name, pairs := range map[string][]string{
		"access as a scalar":              {"access: {kind: local}", "access: local"},
		"soak as a mapping":               {soak, "soak: {dual-write: 5s}"},
		"single soak without a list":      {soak, "soak: {phase: dual-write, duration: 5s}"},
		"migrations as a mapping":         {"migrations:\n  - name: small\n", "migrations:\n  small:\n"},
		"single migration without a list": {"migrations:\n  - name: small\n", "migrations:\n    name: small\n"},
		"zookeeper as a scalar":           {`zookeeper: {connect: "127.0.0.1:2181"}`, "zookeeper: 127.0.0.1:2181"},
		"quorum as a scalar":              {approve, approve + "    quorum: static\n"},
		"key case and separator variants": {"broker_defaults:", "Broker-Defaults:", "log_dirs:", "logDirs:"},
		"keys in quotes":                  {"    kafka: {version:", `    "kafka": {"version":`},
		"anchors in extension keys":       {"migrations:\n", "x-all: &all {logs: none}\nmigrations:\n", "      logs: none\n", "      <<: *all\n", approve, approve + "    x-note: mine\n"},
		"key overrides a merged alias":    {"migrations:\n", "x-all: &all {logs: [/x]}\nmigrations:\n", "      logs: none\n", "      <<: *all\n      logs: none\n"},
		"merge of multiple aliases":       {"migrations:\n", "x-a: &a {logs: none}\nx-b: &b {logs: [/x]}\nmigrations:\n", "      logs: none\n", "      <<: [*a, *b]\n"},
		"brokers keyed by ID":             {brokerList, "    brokers:\n      0: {host: 127.0.0.1, commands: {stop: [lab, stop, --slowly, \"{id}\"]}}\n"},
		"settings in properties syntax": {`        - {key: log.dirs, value: "/lab/data-{id}"}
        - {key: listener.name.CONTROLLER.sasl.jaas, value: "${file:/secret:{id}}"}`, "", "      settings:\n", "      settings: |\n        log.dirs = /lab/data-{id}\n        # more\n        listener.name.CONTROLLER.sasl.jaas=${file:/secret:{id}}\n"},
		"UTF-8 in a comment": {"migrations:\n", "# für die Nacht\nmigrations:\n"},
		"settings as a mapping": {`        - {key: log.dirs, value: "/lab/data-{id}"}
        - {key: listener.name.CONTROLLER.sasl.jaas, value: "${file:/secret:{id}}"}`, `        log.dirs: "/lab/data-{id}"
        listener.name.CONTROLLER.sasl.jaas: "${file:/secret:{id}}"`},
	} {
		t.Run(name, func(t *testing.T) {
			got := mustParse(t, editMinimal(t, pairs...))
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("parsed config differs (-want +got):\n%s", diff)
			}
		})
	}
}

// mustParse returns the only migration in text, without its source position.
func mustParse(t *testing.T, text string) config.Migration {
	t.Helper()
	f, err := config.Parse("f", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	m := f.Migrations[0]
	m.RehearsalAt = config.Problem{}
	return m
}

func TestParse_FalseDisablesCanary(t *testing.T) {
	if m := mustParse(t, editMinimal(t, approve, "    canary: false\n")); !m.Canary.Off || m.Canary.Topic != "__migrator_canary" {
		t.Errorf("got %+v", m.Canary)
	}
}

func TestParse_RejectsUnrelatedFile(t *testing.T) {
	for _, text := range []string{"hello world\n", "broker.id=1\nlog.dirs=/x\n", "- a\n- b\n"} {
		assertProblems(t, text, "1:1: this is not a migrations.yaml file, which starts with `migrations:` followed by `- name: ...`; `migrator init` generates one")
	}
}

func TestParse_LimitsAliasExpansion(t *testing.T) {
	text := "x-a: &a [x, x, x, x, x, x, x, x]\n"
	for c := 'b'; c < 'k'; c++ {
		text += "x-" + string(c) + ": &" + string(c) + " [" + strings.Repeat("*"+string(c-1)+", ", 8) + "x]\n"
	}
	_, err := config.Parse("f", []byte(text+"migrations: [{name: *j}]\n"))
	if err == nil || !strings.Contains(err.Error(), "524288 values for expanded YAML aliases") {
		t.Errorf("got %v", err)
	}
}

func TestParse_ReportsSharedNodeErrorOnce(t *testing.T) {
	brokers := "    brokers:\n"
	for i := range 60 {
		brokers += fmt.Sprintf("      - {id: %d, host: b%d}\n", i, i)
	}
	assertProblems(t, editMinimal(t, brokerList, brokers, "      logs: none\n", "", "/lab/broker-{id}.properties", "config/{id}.properties", `"/lab/data-{id}"`, `"data-{id}"`),
		`5:5: migrations[0].broker_defaults.logs: missing: a list of absolute paths, one command such as [journalctl, -u, kafka, -o, cat, -f, -n, "0"], or none (60 brokers)`,
		`7:19: migrations[0].broker_defaults.properties: "config/0.properties" is not an absolute path: start it with /, such as /etc/kafka/0.properties`,
		`16:18: migrations[0].controller_defaults.log_dirs[0]: "data-3001" is not an absolute path: start it with /, such as /etc/kafka/data-3001`)
}

func TestParse_ReportsEachInitPlaceholderOnce(t *testing.T) {
	assertProblems(t, editMinimal(t, "properties: /lab/broker-{id}.properties", "properties: # FILL IN: the properties file that each broker starts with; such as /x",
		"access: {kind: local}", "access:\n        kind: # FILL IN: how this program reaches them; such as local",
		"kill: [lab, kill, \"{id}\"]", "kill: # FILL IN: used only by the crash drill; such as [x]",
		"- {id: 3001, host: 127.0.0.1, port: 19093}", "- id: 3001\n        host: # FILL IN: the machine; such as c1"),
		"7:9: migrations[0].broker_defaults.access.kind: not filled in yet",
		"8:7: migrations[0].broker_defaults.properties: not filled in yet",
		"27:9: migrations[0].controller_defaults.commands.kill: not filled in yet",
		"34:9: migrations[0].controllers[0].host: not filled in yet")
}
