package hosts_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/base/buildinfo"
	"migrator/internal/engine/status"
	"migrator/test/testcmd"
)

// previousRelease is the last of the 0.1.0 builds whose stored data has a fixture.
const previousRelease = "ad08a1c9"

func TestDeb_UpgradesAServiceInTheMiddleOfASoak(t *testing.T) {
	requireHosts(t)
	oldDeb, newDeb := buildPackageIn(t, testcmd.Export(t, previousRelease), "deb"), buildPackage(t, "deb")
	m := startHosts(t, buildMigrator(t))
	m.cli = func(args ...string) (string, error) {
		return m.try(append([]string{"exec", "ops", "/usr/bin/migrator"}, args...)...)
	}
	m.do("cp", oldDeb, "ops:/old.deb")
	m.do("cp", newDeb, "ops:/new.deb")
	m.on("ops", "dpkg -i /old.deb")
	m.writeConfig("z1", "z2", "z3")
	m.on("ops", "install -d -o migrator /var/lib/migrator/.ssh", "install -o migrator -m 600 /root/key /root/.ssh/known_hosts /var/lib/migrator/.ssh",
		"sed 's,/root/key,/var/lib/migrator/.ssh/key,; s/duration: 10s/duration: 60s/' "+config+" > /etc/migrator/migrations.yaml",
		"echo KAFKA_PASSWORD=unused >> /etc/migrator/environment", "systemctl enable --now migrator")
	m.waitForDashboard()
	before := m.drive(20*time.Minute, func(s status.Status) bool {
		return s.Soak != nil && s.Soak.ElapsedSeconds >= 20 && s.Soak.ElapsedSeconds < s.Soak.RequiredSeconds
	})

	t.Log(m.on("ops", "dpkg --refuse-downgrade --skip-same-version -i /new.deb 2>&1"))
	m.waitForDashboard()
	if metrics, err := m.httpGet("/metrics"); !strings.Contains(metrics, fmt.Sprintf("version=%q", buildinfo.Current().Release)) {
		t.Fatalf("the new version is not running: %v\n%s", err, metrics)
	}
	after, err := m.status()
	must(t, err)
	if after.Plan == nil || !after.Plan.Running || after.Plan.Digest != before.Plan.Digest || after.Soak == nil {
		t.Fatalf("the approved plan does not continue: %s", after.Headline)
	}
	t.Logf("figure: %.0f s of soak before the upgrade, %.0f s after it", before.Soak.ElapsedSeconds, after.Soak.ElapsedSeconds)
	end := m.drive(20*time.Minute, func(s status.Status) bool {
		if s.Soak != nil && s.Soak.ElapsedSeconds < before.Soak.ElapsedSeconds {
			t.Fatalf("the soak lost time: %+v", *s.Soak)
		}
		return s.RunStatus == status.Finished
	})
	assertCanaryIntact(t, end)
	m.on("ops", "/usr/bin/migrator evidence payments --out /root/evidence", "cd /root/evidence", "sha256sum --check --quiet SHA256SUMS")
}
