package hosts_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// requireHosts skips a test outside `make hosts` and `make nightly`, because it needs a container
// engine and takes ten minutes.
func requireHosts(t *testing.T) {
	t.Helper()
	if os.Getenv("MIGRATOR_HOSTS") == "" && os.Getenv("MIGRATOR_NIGHTLY") == "" {
		t.Skip("runs in `make hosts` and `make nightly`")
	}
}

func buildMigrator(t *testing.T) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "migrator")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", binary, "migrator/cmd/migrator")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build migrator: %v\n%s", err, output)
	}
	return binary
}

// The test uses SSH and sudo, with only the preparation that the manual describes. It goes from
// `migrator init` to dual-write, reverts to ZooKeeper mode, and then completes the migration.
// Finally, the cluster must still work after each host has rebooted in turn.
func TestHosts_MigrateAndRevert(t *testing.T) {
	requireHosts(t)
	m := startHosts(t, buildMigrator(t))
	m.writeConfig("z1", "z2", "z3")
	m.namesFaultyUnits()
	t.Log(m.migrator(0, "preflight", "payments", "--config", config))
	m.startService()
	m.drive(15*time.Minute, atRest(cluster.DualWrite))
	m.checkIdleFootprint()
	m.revertToInitial()
	m.drive(20*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	for _, name := range m.names[:6] {
		m.powerCycle(name)
	}
	m.until("a topic can be created after every host has rebooted", 3*time.Minute, func() bool { return m.createTopic("after-the-reboots") == nil })
}

func (m *hostCluster) beginRevert() {
	m.t.Helper()
	m.beginRevertTo("initial")
}

func (m *hostCluster) beginRevertTo(target string) {
	m.t.Helper()
	shown := m.migrator(4, "revert", "payments", "--to", target, "--json")
	_, digest, _ := strings.Cut(shown, `"digest": "`)
	digest, _, _ = strings.Cut(digest, `"`)
	m.migrator(0, "revert", "payments", "--to", target, "--digest", digest, "--confirm", "payments")
}

// revertToInitial approves the revert with the displayed digest and waits for ZooKeeper mode.
func (m *hostCluster) revertToInitial() {
	m.t.Helper()
	m.beginRevert()
	m.until("the cluster has reverted to ZooKeeper mode", 10*time.Minute, func() bool {
		s, err := m.status()
		if err != nil {
			m.t.Fatal(err)
		}
		if s.RunStatus == status.Blocked {
			m.t.Fatalf("blocked: %+v", *s.Blocked)
		}
		return s.RunStatus == status.NeedsApproval && s.Phase != nil && *s.Phase == cluster.Initial
	})
}

// During the migration, server logs are rotated, /tmp is cleaned, a controller host and a broker
// host lose power in a rolling restart, an OS update restarts a broker, one host hangs, and another
// is disconnected. The operator does only what the status asks for.
func TestHosts_SurviveFaults(t *testing.T) {
	requireHosts(t)
	m := startHosts(t, buildMigrator(t))
	m.writeConfig("z1", "z2", "z3")
	m.startService()
	m.drive(10*time.Minute, atRest(cluster.Initial))
	m.during("load", func() {
		for _, host := range m.names[:6] {
			m.on(host, "for f in /var/log/kafka/*/*.log; do cp $f $f.1; : > $f; done", "rm -rf /tmp/* /tmp/.[!.]*")
		}
	})
	m.during("load", func() { m.powerCycle("z2") })
	m.during("load", func() { m.powerCycle("k3") })
	m.driveWithRetries(atRest(cluster.Load))
	m.restartBroker(2)
	m.during("hybrid", func() {
		m.do("pause", "k1")
		m.sleep(20 * time.Second)
		m.do("unpause", "k1")
	})
	m.during("hybrid", func() {
		m.do("network", "disconnect", networkName, "z1")
		m.sleep(45 * time.Second)
		m.do("network", "connect", "--ip", m.address(0), networkName, "z1")
	})
	s := m.driveWithRetries(atRest(cluster.DualWrite))
	assertCanaryIntact(t, s)
}
