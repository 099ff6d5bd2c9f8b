package hosts_test

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"migrator/test/testcmd"
)

// offlineClusterYAML describes a cluster whose nodes are all down. The dashboard still shows it.
const offlineClusterYAML = `migrations:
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

// rehearsalDropIn makes the unit run local nodes under its own user and sandbox.
const rehearsalDropIn = `[Service]
Environment=MIGRATOR_LAB_JARS=/opt/lab
ExecStart=
ExecStart=/usr/bin/migrator rehearse --out /var/lib/migrator/rehearsal
Restart=no
`

// startHostWithPackage starts a host and installs the Debian package on it.
func startHostWithPackage(t *testing.T) *hostCluster {
	t.Helper()
	deb := buildPackage(t, "deb")
	m := &hostCluster{engine: startEngine(t), names: []string{"ops"}}
	m.createNetwork()
	m.startHost(0, m.libs+":/opt/lab/kafka-3.9.2/libs:ro", deb+":/migrator.deb:ro")
	m.waitForBoot("ops")
	if output := m.on("ops", installCommand); !strings.Contains(output, "migrator init --zookeeper") {
		t.Errorf("the installation does not print the next step:\n%s", output)
	}
	m.on("ops", "! systemctl is-active -q migrator")
	return m
}

const installCommand = "dpkg -i /migrator.deb 2>&1"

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

// The service does not run until a cluster is configured. A package upgrade restarts it, and a
// removal keeps its configuration and journal.
func TestDeb_Lifecycle(t *testing.T) {
	requireHosts(t)
	m := startHostWithPackage(t)
	m.on("ops", "systemctl start migrator")
	m.until("the service fails and reports that no cluster is configured", time.Minute, func() bool {
		return strings.Contains(m.on("ops", "systemctl is-failed migrator || true"), "failed") &&
			strings.Contains(m.on("ops", "journalctl -u migrator"), emptyConfigPosition)
	})
	m.on("ops", "test $(systemctl show --value -p ExecMainStatus migrator) = 78")
	m.put("ops", "/etc/migrator/migrations.yaml", offlineClusterYAML)
	m.checkOwnershipErrors()
	m.on("ops", "systemctl enable --now migrator")
	m.waitForDashboard()
	before := m.on("ops", "systemctl show -p MainPID migrator")
	if output := m.on("ops", installCommand); !strings.Contains(output, restartNotice(t)) {
		t.Errorf("the upgrade does not announce the service restart:\n%s", output)
	}
	m.waitForDashboard()
	if after := m.on("ops", "systemctl show -p MainPID migrator"); after == before {
		t.Errorf("the old process is still running after the upgrade: %s", after)
	}

	// Run as root, as the unit advises for local nodes. Their commands must be able to gain
	// privileges.
	const dropIn = "/etc/systemd/system/migrator.service.d/"
	m.on("ops", "mkdir "+dropIn, "printf '[Service]\\nUser=root\\n' > "+dropIn+"override.conf", "systemctl daemon-reload; systemctl restart migrator")
	m.waitForDashboard()
	m.on("ops", "grep -q 'NoNewPrivs:[[:space:]]*0' /proc/$(systemctl show -p MainPID --value migrator)/status")

	const checkDataKept = "grep -q payments /etc/migrator/migrations.yaml; test -s /var/lib/migrator/journal.db"
	m.on("ops", checkDataKept, "dpkg -r migrator", "if systemctl is-active -q migrator; then exit 1; fi", checkDataKept, "dpkg -P migrator", "test ! -e /var/lib/migrator")
}

// checkOwnershipErrors makes the mistakes that sudo invites, and follows the advice of each error.
func (m *hostCluster) checkOwnershipErrors() {
	m.t.Helper()
	const serve = "timeout 60 migrator serve --config /etc/migrator/migrations.yaml --data /var/lib/migrator"
	const returnFiles = "sudo chown -R --from=root --reference=/var/lib/migrator /var/lib/migrator"
	for _, c := range []struct{ mistake, advice, repair string }{
		{serve, "sudo -u migrator", "test ! -e /var/lib/migrator/journal.db"},
		{"chmod 600 /etc/migrator/migrations.yaml; sudo -u migrator " + serve, "make it readable", "chmod 644 /etc/migrator/migrations.yaml"},
		{"mkdir /var/lib/migrator/blobs; sudo -u migrator " + serve, returnFiles, returnFiles},
	} {
		if output := m.on("ops", c.mistake+" 2>&1 || true"); !strings.Contains(output, c.advice) {
			m.t.Fatalf("%s: want an error with %q:\n%s", c.mistake, c.advice, output)
		}
		m.on("ops", c.repair)
	}
}

// The unit's user and sandbox must permit a complete migration of local nodes.
func TestDeb_MigratesLocalNodes(t *testing.T) {
	requireHosts(t)
	m := startHostWithPackage(t)
	const dropIn = "/etc/systemd/system/migrator.service.d/"
	m.on("ops", "touch /opt/lab/kafka-3.9.2/complete", "mkdir -p "+dropIn)
	m.put("ops", dropIn+"rehearse.conf", rehearsalDropIn)
	m.on("ops", "systemctl daemon-reload; systemctl start migrator")
	m.until("the rehearsal has ended", 20*time.Minute, func() bool {
		return !strings.Contains(m.on("ops", "systemctl show -p ActiveState migrator"), "=active")
	})
	if !strings.Contains(m.on("ops", "systemctl show -p Result migrator"), "=success") {
		t.Errorf("the rehearsal failed:\n%s", m.on("ops", "journalctl -o cat -u migrator"))
	}
}

func buildPackage(t *testing.T, kind string) string {
	t.Helper()
	return buildPackageIn(t, "../..", kind)
}

func buildPackageIn(t *testing.T, source, kind string, variables ...string) string {
	t.Helper()
	out := t.TempDir()
	testcmd.Run(t, "make", append([]string{"-C", source, "package", "ALLOW_VULNERABLE_GO=1", "OUT=" + out, "ARCHS=" + runtime.GOARCH}, variables...)...)
	found, err := filepath.Glob(out + "/package/*." + kind)
	if err != nil || len(found) != 1 {
		t.Fatalf("%v, %v, want one %s", found, err, kind)
	}
	return found[0]
}

// waitForDashboard waits until the dashboard responds to a local request on ops.
func (m *hostCluster) waitForDashboard() {
	m.t.Helper()
	m.until("the dashboard responds", time.Minute, func() bool {
		output, err := m.httpGet("/")
		return err == nil && strings.Contains(output, "payments")
	})
}

// httpGet returns the raw response of the service on ops.
func (m *hostCluster) httpGet(path string) (string, error) {
	return m.try("exec", "ops", "bash", "-c", `exec 3<>/dev/tcp/127.0.0.1/8420 && printf 'GET `+path+` HTTP/1.0\r\nHost: 127.0.0.1:8420\r\n\r\n' >&3 && cat <&3`)
}
