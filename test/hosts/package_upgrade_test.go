package hosts_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/base/buildinfo"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/test/testcmd"
)

// packagedService is the service of a released deb. The current deb is at /new.deb on its host.
type packagedService struct{ *hostCluster }

func startRelease(t *testing.T, commit, soak string) packagedService {
	t.Helper()
	requireHosts(t)
	// An export has no Git history to count the revision from.
	oldDeb, newDeb := buildPackageIn(t, testcmd.Export(t, commit), "deb", "PACKAGE_REVISION=1"), buildPackage(t, "deb")
	m := startHosts(t, buildMigrator(t))
	m.cli = func(args ...string) (string, error) {
		return m.try(append([]string{"exec", "ops", "/usr/bin/migrator"}, args...)...)
	}
	m.do("cp", oldDeb, "ops:/old.deb")
	m.do("cp", newDeb, "ops:/new.deb")
	m.on("ops", "dpkg -i /old.deb")
	m.writeConfig("z1", "z2", "z3")
	m.on("ops", "install -d -o migrator /var/lib/migrator/.ssh", "install -o migrator -m 600 /root/key /root/.ssh/known_hosts /var/lib/migrator/.ssh",
		"sed 's,/root/key,/var/lib/migrator/.ssh/key,; s/duration: 10s/duration: "+soak+"/' "+config+" > /etc/migrator/migrations.yaml",
		"echo KAFKA_PASSWORD=unused >> /etc/migrator/environment", "systemctl enable --now migrator")
	m.waitForDashboard()
	return packagedService{m}
}

// upgrade installs the current deb, and requires that the running plan continues.
func (m packagedService) upgrade(t *testing.T, running *status.Plan) status.Status {
	t.Helper()
	t.Log(m.on("ops", "dpkg --refuse-downgrade --skip-same-version -i /new.deb 2>&1"))
	m.waitForDashboard()
	if metrics, err := m.httpGet("/metrics"); !strings.Contains(metrics, fmt.Sprintf("version=%q", buildinfo.Current().Release)) {
		t.Fatalf("the new version is not running: %v\n%s", err, metrics)
	}
	after, err := m.status()
	must(t, err)
	if after.Plan == nil || !after.Plan.Running || after.Plan.Digest != running.Digest {
		t.Fatalf("the approved plan does not continue: %s", after.Story.Headline)
	}
	return after
}

// finish completes the migration, and passes each status to check.
func (m packagedService) finish(t *testing.T, check func(status.Status)) {
	t.Helper()
	end := m.drive(20*time.Minute, func(s status.Status) bool {
		check(s)
		return s.RunStatus == status.Finished
	})
	assertCanaryIntact(t, end)
	m.on("ops", "/usr/bin/migrator migration evidence payments --out /root/evidence",
		"cd /root/evidence", "sha256sum --check --quiet SHA256SUMS")
}

func TestDeb_UpgradesAServiceInTheMiddleOfASoak(t *testing.T) {
	m := startRelease(t, "ad08a1c9", "60s")
	before := m.drive(20*time.Minute, func(s status.Status) bool {
		return s.Soak != nil && s.Soak.ElapsedSeconds >= 20 && s.Soak.ElapsedSeconds < s.Soak.RequiredSeconds
	})
	after := m.upgrade(t, before.Plan)
	if after.Soak == nil {
		t.Fatalf("the soak has ended: %s", after.Story.Headline)
	}
	t.Logf("figure: %.0f s of soak before the upgrade, %.0f s after it", before.Soak.ElapsedSeconds, after.Soak.ElapsedSeconds)
	m.finish(t, func(s status.Status) {
		if s.Soak != nil && s.Soak.ElapsedSeconds < before.Soak.ElapsedSeconds {
			t.Fatalf("the soak lost time: %+v", *s.Soak)
		}
	})
}

// Release 1.1 restarts the brokers of load while a placeholder topic holds the takeover.
func TestDeb_UpgradesAServiceWhileTheTakeoverIsOnHold(t *testing.T) {
	m := startRelease(t, "1c683936", "10s")
	before := m.drive(20*time.Minute, func(s status.Status) bool {
		return s.Plan != nil && s.Plan.Name == string(cluster.Load) && s.Step != nil && s.Step.StoppedNode()
	})
	if hold := before.Plan.Steps[0]; hold.Kind != plan.Hold || hold.State != "done" {
		t.Fatalf("the takeover is not on hold: %+v", hold)
	}
	if after := m.upgrade(t, before.Plan); after.Metadata.State == status.DualWriting {
		t.Fatalf("the takeover preceded the upgrade: %s", after.Story.Headline)
	}
	m.finish(t, func(s status.Status) {
		if s.RunStatus == status.NeedsApproval && s.Plan.Name == string(cluster.Load) {
			t.Fatalf("load needs another approval: %s", s.Story.Headline)
		}
	})
}

func TestDeb_UpgradesAServiceInTheMiddleOfLoad(t *testing.T) {
	upgradeAtSecondRestart(t, "dee25b82", cluster.Load)
}

func TestDeb_UpgradesAServiceInTheMiddleOfHybrid(t *testing.T) {
	upgradeAtSecondRestart(t, "9467a68b", cluster.Hybrid)
}

func upgradeAtSecondRestart(t *testing.T, release string, phase cluster.Phase) {
	m := startRelease(t, release, "10s")
	inPlan := func(s status.Status) bool { return s.Plan != nil && s.Plan.Name == string(phase) }
	restarts := map[string]bool{}
	before := m.drive(20*time.Minute, func(s status.Status) bool {
		if inPlan(s) && s.Step != nil && s.Step.StoppedNode() {
			restarts[s.Step.ID] = true
		}
		return len(restarts) == 2
	})
	m.upgrade(t, before.Plan)
	m.finish(t, func(s status.Status) {
		if inPlan(s) && s.RunStatus == status.NeedsApproval {
			t.Fatalf("%s needs another approval: %s", phase, s.Story.Headline)
		}
	})
	for _, host := range []string{"k1", "k2", "k3"} {
		starts := m.on(host, "grep -c 'Registered signal handlers' /var/log/kafka/broker/server.log")
		if strings.TrimSpace(starts) != "3" && len(m.restarted) == 0 {
			t.Errorf("%s has started %s times, want once and two restarts", host, starts)
		}
	}
}
