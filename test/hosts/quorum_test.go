package hosts_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/quorum/recovery"
)

// TestMachinesLoseTheirQuorum: after a migration, disks fill up and cables are pulled, which is no
// loss. Then two machines burn down; one is replaced, and the other boots again after all.
func TestMachinesLoseTheirQuorum(t *testing.T) {
	wantsHosts(t)
	m := startMachines(t, builtMigrator(t))
	m.describes("z1", "z2", "z3")
	m.serves()
	m.drive(20*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	m.on("ops", "systemctl stop migrator")
	m.quorumBecomes("HEALTHY")
	if err := m.makesTopic("before"); err != nil {
		t.Fatal(err)
	}
	const folder = "/var/lib/kafka/metadata"
	pair := []string{"z2", "z3"}

	for _, host := range pair {
		m.on(host, "systemctl stop kafka-controller", "cp -a "+folder+" /root/log", "mount -t tmpfs -o size=64m tmpfs "+folder, "cp -a /root/log/. "+folder, "systemctl start kafka-controller")
		m.quorumBecomes("HEALTHY")
	}
	for _, host := range pair {
		m.on(host, "cat /dev/zero > "+folder+"/filler || true")
	}
	m.quorumBecomes("MAJORITY STOPPED|WEDGED")
	m.quorum(3, "recover")
	for _, host := range pair {
		m.on(host, "systemctl stop kafka-controller", "rm -r /root/log "+folder+"/filler", "cp -a "+folder+" /root/log", "umount "+folder, "cp -a /root/log/. "+folder,
			"systemctl reset-failed", "systemctl start kafka-controller")
	}
	m.quorumBecomes("HEALTHY")

	for _, host := range pair {
		m.do("network", "disconnect", wire, host)
	}
	m.quorumBecomes("MAJORITY SILENT")
	for i, host := range pair {
		m.do("network", "connect", "--ip", m.address(i+1), wire, host)
	}
	m.quorumBecomes("HEALTHY")

	m.do("kill", "z2", "z3")
	m.quorumBecomes("MAJORITY SILENT")
	m.on("ops", `sed -i 's/id: 3003/id: 3004/; s/host: z3/host: k1/' `+config)
	if said := m.approves("recover"); !strings.Contains(said, "topics: 1,") {
		t.Error("the topic from before is not counted")
	}
	m.until("a topic can be made", time.Minute, func() bool { return m.makesTopic("recovered") == nil })

	m.do("start", "z2") // its unit starts the controller with the old log and the old list
	m.boots("z2")
	m.quorumBecomes("DEGRADED")
	m.approves("rejoin")
	m.quorumBecomes("HEALTHY")
	m.on("k1", "systemctl is-enabled kafka-controller")
	m.do("kill", "z1")
	m.until("a topic can be made after a second failure", 2*time.Minute, func() bool { return m.makesTopic("whole") == nil })
}

func (m *machines) quorum(exit int, args ...string) string {
	m.t.Helper()
	return m.migrator(exit, append([]string{"quorum"}, append(args, "--config", config)...)...)
}

// quorumBecomes waits for a verdict. No log is ever gone here, so none may say so.
func (m *machines) quorumBecomes(verdicts string) {
	m.t.Helper()
	var said string
	defer func() { m.t.Log(said) }()
	m.until("the quorum is "+verdicts, 4*time.Minute, func() bool {
		said, _ = m.try("exec", "ops", "migrator", "quorum", "status", "--config", config)
		if strings.Contains(said, "MAJORITY LOST") {
			m.t.Fatal("it is taken for a lost majority")
		}
		return regexp.MustCompile("payments: (" + verdicts + ")").MatchString(said)
	})
}

// approves a plan as a script does.
func (m *machines) approves(verb string) string {
	m.t.Helper()
	var shown struct{ Plan recovery.Plan }
	if err := json.Unmarshal([]byte(m.quorum(4, verb, "--json")), &shown); err != nil {
		m.t.Fatal(err)
	}
	args := []string{verb, "--digest", shown.Plan.Digest}
	for _, sentence := range shown.Plan.Sentences {
		args = append(args, "--confirm", sentence)
	}
	begun := time.Now()
	said := m.quorum(0, args...)
	m.t.Log(shown.Plan.Found, said, time.Since(begun))
	return said
}
