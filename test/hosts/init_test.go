package hosts_test

import (
	"strings"
	"testing"

	"migrator/internal/preflight/draft"
)

// TestInitFillsInWhatMachinesTell: a stranger with a login gets a migrations.yaml that
// nobody has to fill in, and the unit that the controllers lack. Once that is on their
// machines, preflight has nothing against the first plan.
func TestInitFillsInWhatMachinesTell(t *testing.T) {
	wantsHosts(t)
	m := startMachines(t, builtMigrator(t))
	controllers := []string{"z1", "z2", "z3"}
	for _, host := range controllers {
		m.on(host, "rm /etc/systemd/system/kafka-controller.service", "systemctl daemon-reload")
	}
	said := m.migrator(0, "init", "--zookeeper", "z1:2181,z2:2181,z3:2181/kafka", "--name", "payments", "--ssh", "deploy", "--key", "/root/key", "--out", config)
	if !strings.Contains(said, "kafka-controller.service") {
		t.Errorf("init says %s", said)
	}
	if text := m.on("ops", "cat "+config); strings.Contains(text, ": "+draft.Mark) {
		t.Errorf("init left values to fill in:\n%s", text)
	}
	m.migrator(0, "validate", "--config", config)
	found := m.blocking()
	if len(found) != 1 || found[0].code != "MIG387" || !strings.Contains(found[0].Fix, "migrator init") {
		t.Fatalf("%+v, want only the missing unit of the controllers", found)
	}
	unit := m.on("ops", "cat /root/kafka-controller.service")
	for _, host := range controllers {
		m.put(host, "/etc/systemd/system/kafka-controller.service", unit)
		m.on(host, "systemctl daemon-reload")
	}
	if left := m.blocking(); len(left) > 0 {
		t.Errorf("still blocked: %+v", left)
	}
	m.on("k1", "systemctl is-active kafka", "test ! -e /etc/kafka/controller.properties")
}
