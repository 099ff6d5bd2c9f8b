package hosts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"
)

// somewhere is a cluster whose machines are all off; the page shows that.
const somewhere = `migrations:
  - name: payments
    zookeeper: {connect: "127.0.0.1:2181"}
    kafka: {version: 3.9.2, bootstrap: ["127.0.0.1:9092"]}
    quorum: {mode: static, listener: {name: CONTROLLER, protocol: PLAINTEXT, port: 9093}}
    broker_defaults:
      access: {kind: local}
      properties: /etc/kafka/{id}.properties
      logs: ["/var/log/kafka/{id}/server.log"]
      commands: {start: [systemctl, start, "kafka@{id}"], stop: [systemctl, stop, "kafka@{id}"], running: [systemctl, is-active, --quiet, "kafka@{id}"]}
    controller_defaults:
      access: {kind: local}
      properties: /etc/kafka/{id}.properties
      logs: ["/var/log/kafka/{id}/server.log"]
      log_dirs: ["/var/lib/kafka/{id}"]
      settings: [{key: log.dirs, value: "/var/lib/kafka/{id}"}]
      commands:
        format: [kafka-storage.sh, format, "--cluster-id={cluster_id}", "--release-version={metadata_version}", --config, "{properties}"]
        start: [systemctl, start, "kafka@{id}"]
        stop: [systemctl, stop, "kafka@{id}"]
        running: [systemctl, is-active, --quiet, "kafka@{id}"]
        kill: [systemctl, kill, --signal=KILL, "kafka@{id}"]
    brokers: [{id: 1, host: 127.0.0.1}]
    controllers: [{id: 3001, host: 127.0.0.1, port: 9093}, {id: 3002, host: 127.0.0.1, port: 9094}, {id: 3003, host: 127.0.0.1, port: 9095}]
`

// rehearsing has the unit, with its user and its walls, run nodes of this machine.
const rehearsing = `[Service]
Environment=MIGRATOR_LAB_JARS=/opt/lab
ExecStart=
ExecStart=/usr/bin/migrator rehearse --out /var/lib/migrator/rehearsal
Restart=no
`

// installed is a machine on which the package was just installed.
func installed(t *testing.T) *machines {
	t.Helper()
	deb := builtPackage(t, "deb")
	m := &machines{engine: startEngine(t), names: []string{"ops"}}
	m.wires()
	m.runs(0, m.libs+":/opt/lab/kafka-3.9.2/libs:ro", deb+":/migrator.deb:ro")
	m.boots("ops")
	if said := m.on("ops", install); !strings.Contains(said, "migrator init --zookeeper") {
		t.Errorf("the installation does not say how to go on:\n%s", said)
	}
	m.on("ops", "! systemctl is-active -q migrator")
	return m
}

const install = "dpkg -i /migrator.deb 2>&1"

// emptyConfigPosition starts the error about the shipped file, which has only comments.
const emptyConfigPosition = "/etc/migrator/migrations.yaml:1:1: "

// restartNotice returns the line that the package's script prints before it restarts the service.
func restartNotice(t *testing.T) string {
	t.Helper()
	script, err := os.ReadFile("../../deploy/package/installed.sh")
	must(t, err)
	found := regexp.MustCompile(`echo "(.+)"\s+systemctl restart migrator`).FindSubmatch(script)
	if found == nil {
		t.Fatal("installed.sh does not announce the restart")
	}
	return string(found[1])
}

// TestAPackageServesAMachine: nothing runs before a cluster is described, an upgrade
// goes on with the service, and a removal leaves what it knew.
func TestAPackageServesAMachine(t *testing.T) {
	wantsHosts(t)
	m := installed(t)
	m.on("ops", "systemctl start migrator")
	m.until("a service without a cluster gives up and says what is missing", time.Minute, func() bool {
		return strings.Contains(m.on("ops", "systemctl is-failed migrator || true"), "failed") &&
			strings.Contains(m.on("ops", "journalctl -u migrator"), emptyConfigPosition)
	})
	m.on("ops", "test $(systemctl show --value -p ExecMainStatus migrator) = 78")
	m.put("ops", "/etc/migrator/migrations.yaml", somewhere)
	m.on("ops", "systemctl enable --now migrator")
	m.answers()
	before := m.on("ops", "systemctl show -p MainPID migrator")
	if said := m.on("ops", install); !strings.Contains(said, restartNotice(t)) {
		t.Errorf("an upgrade does not say that it restarts the service:\n%s", said)
	}
	m.answers()
	if after := m.on("ops", "systemctl show -p MainPID migrator"); after == before {
		t.Errorf("after an upgrade the old program still runs: %s", after)
	}

	// As the unit advises for nodes of this machine: nothing may keep their commands from gaining rights.
	const dropIn = "/etc/systemd/system/migrator.service.d/"
	m.on("ops", "mkdir "+dropIn, "printf '[Service]\\nUser=root\\n' > "+dropIn+"override.conf", "systemctl daemon-reload; systemctl restart migrator")
	m.answers()
	m.on("ops", "grep -q 'NoNewPrivs:[[:space:]]*0' /proc/$(systemctl show -p MainPID --value migrator)/status")

	const kept = "grep -q payments /etc/migrator/migrations.yaml; test -s /var/lib/migrator/journal.db"
	m.on("ops", kept, "dpkg -r migrator", "if systemctl is-active -q migrator; then exit 1; fi", kept, "dpkg -P migrator", "test ! -e /var/lib/migrator")
}

// TestAPackageMigratesItsMachine: the unit, with its user and its walls, lets a whole
// migration of local nodes through.
func TestAPackageMigratesItsMachine(t *testing.T) {
	wantsHosts(t)
	m := installed(t)
	const dropIn = "/etc/systemd/system/migrator.service.d/"
	m.on("ops", "touch /opt/lab/kafka-3.9.2/complete", "mkdir -p "+dropIn)
	m.put("ops", dropIn+"rehearse.conf", rehearsing)
	m.on("ops", "systemctl daemon-reload; systemctl start migrator")
	m.until("the rehearsal has ended", 20*time.Minute, func() bool {
		return !strings.Contains(m.on("ops", "systemctl show -p ActiveState migrator"), "=active")
	})
	if !strings.Contains(m.on("ops", "systemctl show -p Result migrator"), "=success") {
		t.Errorf("the rehearsal failed:\n%s", m.on("ops", "journalctl -o cat -u migrator"))
	}
}

func builtPackage(t *testing.T, kind string) string {
	t.Helper()
	out := t.TempDir()
	if said, err := exec.CommandContext(t.Context(), "make", "-C", "../..", "package", "OUT="+out, "ARCHS="+runtime.GOARCH).CombinedOutput(); err != nil {
		t.Fatalf("make package: %v\n%s", err, said)
	}
	found, err := filepath.Glob(out + "/package/*." + kind)
	if err != nil || len(found) != 1 {
		t.Fatalf("%v, %v, want one %s", found, err, kind)
	}
	return found[0]
}

// answers waits for the page, as somebody's browser on that machine.
func (m *machines) answers() {
	m.t.Helper()
	m.until("the page answers", time.Minute, func() bool {
		said, err := m.httpGet("/")
		return err == nil && strings.Contains(said, "payments")
	})
}

// httpGet returns the raw response of the service on ops.
func (m *machines) httpGet(path string) (string, error) {
	return m.try("exec", "ops", "bash", "-c", `exec 3<>/dev/tcp/127.0.0.1/8420 && printf 'GET `+path+` HTTP/1.0\r\nHost: 127.0.0.1:8420\r\n\r\n' >&3 && cat <&3`)
}
