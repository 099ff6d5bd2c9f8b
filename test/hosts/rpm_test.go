package hosts_test

import (
	"strings"
	"testing"
)

// The host is Debian with the real rpm tool, so rpm's own database knows no dependencies.
func TestRPM_Lifecycle(t *testing.T) {
	requireHosts(t)
	rpm := buildPackage(t, "rpm")
	m := &hostCluster{engine: startEngine(t), names: []string{"ops"}}
	m.createNetwork()
	m.startHost(0, rpm+":/migrator.rpm:ro")
	m.waitForBoot("ops")
	expect := func(command, want string) {
		t.Helper()
		if out := m.on("ops", command+" 2>&1"); !strings.Contains(out, want) {
			t.Fatalf("%s printed no %q:\n%s", command, want, out)
		}
	}
	const run = "rpm --force-debian --nodeps "
	expect("rpm -qp --requires /migrator.rpm", "shadow-utils")
	expect(run+"-i /migrator.rpm", "migrator init --zookeeper")
	expect("stat -c '%U %a' /var/lib/migrator", "migrator 700")
	expect("stat -c '%U %a' /etc/migrator/environment", "root 600")
	m.on("ops", "rpm -V --nodeps migrator", "if systemctl is-active -q migrator; then exit 1; fi")

	m.put("ops", "/etc/migrator/migrations.yaml", offlineClusterYAML)
	m.on("ops", "systemctl enable --now migrator")
	m.waitForDashboard()
	before := m.on("ops", "systemctl show -p MainPID migrator")
	expect(run+"-U --replacepkgs /migrator.rpm", restartNotice(t))
	m.waitForDashboard()
	if after := m.on("ops", "systemctl show -p MainPID migrator"); after == before {
		t.Errorf("the old process still runs after the upgrade: %s", after)
	}
	expect("systemctl is-enabled migrator", "enabled")

	// rpm renames a modified configuration file when it removes the package.
	expect(run+"-e migrator", "migrations.yaml.rpmsave")
	m.on("ops", "grep -q payments /etc/migrator/migrations.yaml.rpmsave", "test -s /var/lib/migrator/journal.db",
		"test ! -e /usr/bin/migrator", "if systemctl is-active -q migrator; then exit 1; fi")
}
