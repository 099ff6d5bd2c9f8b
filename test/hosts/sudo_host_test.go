package hosts_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	migrations "migrator/internal/config"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/nodectl"
	"migrator/internal/engine/permit"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/preflight/findings"
	"migrator/internal/preflight/privileges"
	"migrator/internal/preflight/survey"
)

// sudoHost is one host with ZooKeeper, which migrator reaches as Kafka's user with the manual's
// sudoers file. The units of the broker and the controller run sleep, unless a test replaces them.
type sudoHost struct {
	*hostCluster
	migration migrations.Migration
}

const (
	sudoBroker     int32 = 1
	sudoController int32 = 3001
)

const sudoHostYAML = `migrations:
  - name: payments
    zookeeper:
      connect: ADDRESS:2181
      retire: {access: ACCESS, stop: [sudo, -n, systemctl, disable, --now, zookeeper]}
    kafka: {version: 3.9.2, bootstrap: ["ADDRESS:9092"]}
    quorum: {listener: {name: CONTROLLER, protocol: PLAINTEXT, port: 9093}}
    broker_defaults:
      access: ACCESS
      properties: /etc/kafka/server.properties
      logs: none
      commands:
        start: [sudo, -n, systemctl, start, kafka]
        stop: [sudo, -n, systemctl, stop, kafka]
        kill: [sudo, -n, systemctl, kill, --signal=KILL, kafka]
        running: [systemctl, is-active, --quiet, kafka]
    controller_defaults:
      access: ACCESS
      properties: /etc/kafka/controller-{id}.properties
      logs: none
      log_dirs: ["/var/lib/kafka/metadata-{id}"]
      settings: [{key: log.dirs, value: "/var/lib/kafka/metadata-{id}"}]
      commands:
        format: [echo, "{cluster_id}", "{metadata_version}"]
        start: [sudo, -n, systemctl, start, kafka-controller]
        stop: [sudo, -n, systemctl, stop, kafka-controller]
        kill: [sudo, -n, systemctl, kill, --signal=KILL, kafka-controller]
        running: [systemctl, is-active, --quiet, kafka-controller]
    brokers: [{id: 1, host: ADDRESS}]
    controllers: [{id: 3001, host: ADDRESS}, {id: 3002, host: unused2.invalid}, {id: 3003, host: unused3.invalid}]
`

func startSudoHost(t *testing.T) *sudoHost {
	t.Helper()
	h := &sudoHost{hostCluster: &hostCluster{names: []string{"k1"}}}
	key := filepath.Join(t.TempDir(), "key")
	must(t, exec.CommandContext(t.Context(), "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).Run())
	must(t, os.WriteFile(key+".hosts", nil, 0o600))
	values := strings.NewReplacer("ADDRESS", h.address(0), "ACCESS", fmt.Sprintf("{kind: ssh, user: kafka, key_file: %s, known_hosts: %[1]s.hosts}", key))
	file, err := migrations.Parse("migrations.yaml", []byte(values.Replace(sudoHostYAML)))
	must(t, err)
	h.migration = file.Migrations[0]
	h.migration.Nodes = slices.DeleteFunc(h.migration.Nodes, func(n migrations.Node) bool { return n.ID > sudoController })

	h.engine = startEngine(t)
	h.createNetwork()
	h.startHost(0, h.libs+":/opt/kafka/libs:ro")
	h.waitForBoot("k1")
	must(t, os.WriteFile(key+".hosts", []byte(h.address(0)+" "+h.sh("cat /etc/ssh/ssh_host_ed25519_key.pub")), 0o600))
	h.addKafkaUser("k1", key)
	h.sh("mkdir /var/lib/kafka/a /var/lib/kafka/b", "echo log.dirs=/var/lib/kafka/a,/var/lib/kafka/b > /etc/kafka/server.properties", "chown -R kafka: /etc/kafka /var/lib/kafka")
	h.put("k1", "/etc/kafka/log4j.properties", log4j)
	h.writeStandaloneZooKeeper("k1")
	h.setUnit("kafka", "")
	h.setUnit("kafka-controller", "")
	h.sh("systemctl enable --now -q zookeeper kafka")
	h.until("ZooKeeper listens", time.Minute, func() bool { return strings.Contains(h.sh("ss -ltn"), ":2181") })
	return h
}

// addKafkaUser creates Kafka's user with its directories, an SSH key and the manual's sudo rules.
func (m *hostCluster) addKafkaUser(host, key string) {
	m.t.Helper()
	public, err := os.ReadFile(key + ".pub")
	must(m.t, err)
	m.on(host, "useradd -r -m -s /bin/sh kafka; mkdir -p ~kafka/.ssh /etc/kafka /var/log/kafka/broker /var/log/kafka/controller /var/lib/kafka",
		"echo '"+string(public)+"' > ~kafka/.ssh/authorized_keys", "chown -R kafka: ~kafka /etc/kafka /var/log/kafka /var/lib/kafka")
	m.put(host, "/etc/sudoers.d/migrator", privileges.Sudoers)
}

func (m *hostCluster) writeStandaloneZooKeeper(host string) {
	m.t.Helper()
	m.put(host, "/etc/kafka/zookeeper.properties", "dataDir=/var/lib/kafka/zookeeper\nclientPort=2181\nadmin.enableServer=false\n4lw.commands.whitelist=*\n")
	m.writeUnit(host, "zookeeper", "org.apache.zookeeper.server.ZooKeeperServerMain", "/etc/kafka/zookeeper.properties", "96m")
}

func (h *sudoHost) sh(lines ...string) string {
	h.t.Helper()
	return h.on("k1", lines...)
}

func (h *sudoHost) setUnit(name, dependencies string) {
	h.t.Helper()
	h.sh(`printf '[Unit]\n`+dependencies+`\n[Service]\nUser=kafka\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' > /etc/systemd/system/`+name+".service", "systemctl daemon-reload")
}

func (h *sudoHost) isActive(unit string) bool {
	return strings.TrimSpace(h.sh("systemctl show --value -p ActiveState "+unit)) == "active"
}

func (h *sudoHost) expectActive(unit string, want bool) {
	h.t.Helper()
	if h.isActive(unit) != want {
		h.t.Errorf("%s is active: got %v, want %v", unit, !want, want)
	}
}

// expectHazards surveys the host. Each code must be reported with its text, and the other checks
// of commands, files and dependencies must be clear.
func (h *sudoHost) expectHazards(want map[string]string) {
	h.t.Helper()
	snapshot := facts.Snapshot{
		Files: map[int32]facts.Fact[facts.File]{sudoBroker: facts.Known(facts.File{Exists: true}, "test", time.Now())},
		Meta:  map[int32]facts.Fact[[]facts.MetaProperties]{sudoBroker: facts.Known([]facts.MetaProperties{{Dir: "/var/lib/kafka/a"}, {Dir: "/var/lib/kafka/b"}}, "test", time.Now())},
	}
	read, err := survey.Read(h.t.Context(), h.migration, snapshot, nil)
	must(h.t, err)
	for _, f := range findings.Judge(read, nil) {
		text, expected := want[f.Code]
		checked := slices.Contains([]string{"MIG300", "MIG360", "MIG387", "MIG462", "MIG463", "MIG464", "MIG473"}, f.Code)
		if got := fmt.Sprint(f.Items, f.Missing); checked && (expected == (f.Verdict == findings.Clear) || !strings.Contains(got, text)) {
			h.t.Errorf("%s is %s with %s, want %q", f.Code, f.Verdict, got, text)
		}
	}
}

// perform runs the actions of one step until one fails.
func (h *sudoHost) perform(actions ...plan.Action) error {
	executor, err := execute.New(h.migration, nil, execute.Deps{})
	must(h.t, err)
	defer executor.Close()
	for _, a := range actions {
		task := execute.Task{Step: plan.Step{Actions: actions}, Action: a, Try: 1, Permit: permit.Grant(time.Hour, nil), Start: gates.StartPermit{Replicated: true}}
		if _, err := executor.Do(h.t.Context(), task); err != nil {
			return err
		}
	}
	return nil
}

func (h *sudoHost) commands(id int32) *migrations.Commands {
	return &h.migration.Nodes[slices.IndexFunc(h.migration.Nodes, func(n migrations.Node) bool { return n.ID == id })].Commands
}

func (h *sudoHost) action(kind plan.ActionKind, id int32) plan.Action {
	c := h.commands(id)
	return plan.Action{Kind: kind, Node: &id, Argv: map[plan.ActionKind][]string{plan.Start: c.Start, plan.Stop: c.Stop}[kind]}
}

func (h *sudoHost) restartKafka() error {
	return h.perform(h.action(plan.Stop, sudoBroker), h.action(plan.Start, sudoBroker))
}

func (h *sudoHost) retire() error {
	server := h.migration.ZooKeeper.Retire.Servers[0]
	return h.perform(plan.Action{Kind: plan.StopZooKeeper, Server: server.Address(), Argv: server.Commands.Stop})
}

// expectRefusal also checks that the broker's process has survived the attempt.
func (h *sudoHost) expectRefusal(attempt func() error, text string) {
	h.t.Helper()
	const showPID = "systemctl show -p MainPID kafka"
	before := h.sh(showPID)
	if err := attempt(); !errors.Is(err, nodectl.ErrNotBegun) || !strings.Contains(err.Error(), text) || h.sh(showPID) != before {
		h.t.Errorf("got %v, want a refusal with %q and the same broker process", err, text)
	}
}
