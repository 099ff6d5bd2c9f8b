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

// wantsHosts leaves a test to `make hosts` and `make nightly`: it installs a
// container engine, and takes ten minutes.
func wantsHosts(t *testing.T) {
	t.Helper()
	if os.Getenv("MIGRATOR_HOSTS") == "" && os.Getenv("MIGRATOR_NIGHTLY") == "" {
		t.Skip("runs in `make hosts` and `make nightly`")
	}
}

func builtMigrator(t *testing.T) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "migrator")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", binary, "migrator/cmd/migrator")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if said, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build migrator: %v\n%s", err, said)
	}
	return binary
}

// TestMachinesGoForwardAndBack: by ssh and sudo, with nothing prepared but what
// the manual names, from `migrator init` to dual-write, back to plain ZooKeeper,
// and to the end. Then each machine is rebooted in turn, and all of it serves.
func TestMachinesGoForwardAndBack(t *testing.T) {
	wantsHosts(t)
	m := startMachines(t, builtMigrator(t))
	m.describes("z1", "z2", "z3")
	m.namesFaultyUnits()
	t.Log(m.migrator(0, "preflight", "payments", "--config", config))
	m.serves()
	m.drive(15*time.Minute, atRest(cluster.DualWrite))
	m.isAQuietGuest()
	m.goesBack()
	m.drive(20*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	for _, name := range m.names[:6] {
		m.reboots(name)
	}
	m.until("a topic can be made after every machine was rebooted", 3*time.Minute, func() bool { return m.makesTopic("after-the-reboots") == nil })
}

func (m *machines) beginRevert() {
	m.t.Helper()
	shown := m.migrator(4, "revert", "payments", "--to", "initial", "--json")
	_, digest, _ := strings.Cut(shown, `"digest": "`)
	digest, _, _ = strings.Cut(digest, `"`)
	m.migrator(0, "revert", "payments", "--to", "initial", "--digest", digest, "--confirm", "payments")
}

// goesRevert to ZooKeeper mode by the digest that is shown.
func (m *machines) goesBack() {
	m.t.Helper()
	m.beginRevert()
	m.until("it is back in plain ZooKeeper", 10*time.Minute, func() bool {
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

// TestMachinesGoThroughBadDays: on the way forward logs are rotated and /tmp is
// swept, a controller's and a broker's machine lose their power in the middle of a
// roll, updates restart a broker, one machine hangs, and a network cable is pulled.
// Nobody does anything about it but what a status asks for.
func TestMachinesGoThroughBadDays(t *testing.T) {
	wantsHosts(t)
	m := startMachines(t, builtMigrator(t))
	m.describes("z1", "z2", "z3")
	m.serves()
	m.drive(10*time.Minute, atRest(cluster.Initial))
	m.during("load", func() {
		for _, host := range m.names[:6] {
			m.on(host, "for f in /var/log/kafka/*/*.log; do cp $f $f.1; : > $f; done", "rm -rf /tmp/* /tmp/.[!.]*")
		}
	})
	m.during("load", func() { m.reboots("z2") })
	m.during("load", func() { m.reboots("k3") })
	m.goesOn(atRest(cluster.Load))
	m.restartBroker(2)
	m.during("hybrid", func() {
		m.do("pause", "k1")
		m.waits(20 * time.Second)
		m.do("unpause", "k1")
	})
	m.during("hybrid", func() {
		m.do("network", "disconnect", wire, "z1")
		m.waits(45 * time.Second)
		m.do("network", "connect", "--ip", m.address(0), wire, "z1")
	})
	s := m.goesOn(atRest(cluster.DualWrite))
	if s.Canary == nil || s.Canary.Lost != 0 || s.Canary.Acked == 0 {
		t.Errorf("canary %+v, want records and none lost", s.Canary)
	}
}
