package hosts_test

import (
	"os"
	"strings"
	"testing"
	"time"
)

// A configuration error must not cause a restart. The name is short because it is
// part of a socket path.
func TestUnit_RestartsAfterCrash(t *testing.T) {
	requireHosts(t)
	unit, err := os.ReadFile("../../deploy/package/migrator.service")
	if err != nil {
		t.Fatal(err)
	}
	m := &hostCluster{engine: startEngine(t), names: []string{"ops"}}
	m.createNetwork()
	m.startHost(0, buildMigrator(t)+":/usr/bin/migrator:ro")
	m.waitForBoot("ops")
	m.on("ops", "useradd -r migrator", "mkdir /etc/migrator")
	m.put("ops", "/etc/systemd/system/migrator.service", string(unit))
	m.put("ops", "/etc/migrator/migrations.yaml", offlineClusterYAML)
	m.on("ops", "systemctl daemon-reload", "systemctl start migrator")
	m.waitForDashboard()
	show := func(property string) string {
		return strings.TrimSpace(m.on("ops", "systemctl show --value -p "+property+" migrator"))
	}

	// On SIGABRT the Go runtime prints its stacks and exits 2, as after a panic.
	for _, crash := range []struct{ signal, logged string }{{"ABRT", "code=exited, status=2/"}, {"KILL", "restart counter is at 2"}} {
		before := show("MainPID")
		m.on("ops", "kill -"+crash.signal+" "+before)
		m.until("systemd restarts the service after SIG"+crash.signal, 30*time.Second, func() bool {
			pid := show("MainPID")
			return pid != before && pid != "0"
		})
		m.waitForDashboard()
		if log := m.on("ops", "journalctl -u migrator"); !strings.Contains(log, crash.logged) {
			t.Errorf("after SIG%s the log lacks %q:\n%s", crash.signal, crash.logged, log)
		}
	}

	pid := show("MainPID")
	awaitReload := func(successful string) {
		t.Helper()
		sample := "migrator_config_last_reload_successful " + successful
		m.until("the metrics have the added cluster and "+sample, 30*time.Second, func() bool {
			metrics, err := m.httpGet("/metrics")
			return err == nil && strings.Contains(metrics, `migration="added-payments"`) && strings.Contains(metrics, "\n"+sample+"\n")
		})
	}
	added := strings.NewReplacer("migrations:\n", "", "name: payments", "name: added-payments", ":2181", ":2182", "909", "919", "/kafka/", "/added/").Replace(offlineClusterYAML)
	m.put("ops", "/etc/migrator/migrations.yaml", offlineClusterYAML+added)
	m.on("ops", "systemctl reload migrator")
	awaitReload("1")
	m.put("ops", "/etc/migrator/migrations.yaml", offlineClusterYAML+"no_such_key: 1\n")
	m.on("ops", "if systemctl reload migrator; then exit 1; fi")
	awaitReload("0")
	if listed := m.on("ops", "migrator status"); show("MainPID") != pid || !strings.Contains(listed, "added-") {
		t.Errorf("after the reloads, the PID is %s instead of %s, and the status is:\n%s", show("MainPID"), pid, listed)
	} else {
		t.Log(listed)
	}

	// A unit that waits for a restart is "activating", never "failed".
	m.on("ops", "systemctl restart migrator")
	m.until("the unit fails without a restart", 30*time.Second, func() bool { return show("ActiveState") == "failed" })
	if status := show("ExecMainStatus"); status != "78" || !strings.Contains(m.on("ops", "journalctl -u migrator"), "no_such_key") {
		t.Errorf("exit status %s, want 78 and the invalid key in the log", status)
	}
	m.on("ops", "code=0; migrator serve --config /etc/migrator/migrations.yaml --data /tmp/data || code=$?; test $code = 2")
}
