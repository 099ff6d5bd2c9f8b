package hosts_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/engine/status"
	"migrator/internal/quorum"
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
	m.quorumBecomes(quorum.Healthy)
	if err := m.makesTopic("before"); err != nil {
		t.Fatal(err)
	}
	const folder = "/var/lib/kafka/metadata"
	pair := []string{"z2", "z3"}

	for _, host := range pair {
		m.on(host, "systemctl stop kafka-controller", "cp -a "+folder+" /root/log", "mount -t tmpfs -o size=64m tmpfs "+folder, "cp -a /root/log/. "+folder, "systemctl start kafka-controller")
		m.quorumBecomes(quorum.Healthy)
	}
	for _, host := range pair {
		m.on(host, "cat /dev/zero > "+folder+"/filler || true")
	}
	m.quorumBecomes(quorum.Stopped, quorum.Wedged)
	m.quorum(3, "recover")
	for _, host := range pair {
		m.on(host, "systemctl stop kafka-controller", "rm -r /root/log "+folder+"/filler", "cp -a "+folder+" /root/log", "umount "+folder, "cp -a /root/log/. "+folder,
			"systemctl reset-failed", "systemctl start kafka-controller")
	}
	m.quorumBecomes(quorum.Healthy)

	for _, host := range pair {
		m.do("network", "disconnect", wire, host)
	}
	m.quorumBecomes(quorum.OutOfReach)
	for i, host := range pair {
		m.do("network", "connect", "--ip", m.address(i+1), wire, host)
	}
	m.quorumBecomes(quorum.Healthy)

	m.do("kill", "z2", "z3")
	m.quorumBecomes(quorum.OutOfReach)
	m.on("ops", `sed -i 's/id: 3003/id: 3004/; s/host: z3/host: k1/' `+config)
	m.approves("recover")
	m.until("a topic can be made", time.Minute, func() bool { return m.makesTopic("recovered") == nil })
	m.until("the recovered quorum has the topic from before", time.Minute, func() bool { return m.controllerHasTopic("before") })

	m.do("start", "z2") // its unit starts the controller with the old log and the old list
	m.boots("z2")
	m.quorumBecomes(quorum.Degraded)
	m.approves("rejoin")
	m.quorumBecomes(quorum.Healthy)
	m.on("k1", "systemctl is-enabled kafka-controller")
	m.do("kill", "z1")
	m.until("a topic can be made after a second failure", 2*time.Minute, func() bool { return m.makesTopic("whole") == nil })
}

// controllerHasTopic uses a dry run of CreateTopics, which the active controller answers.
// A broker's metadata could be from before the recovery.
func (m *machines) controllerHasTopic(name string) bool {
	client, err := kgo.NewClient(kgo.SeedBrokers(m.bootstrap...), kgo.Dialer(m.dial))
	if err != nil {
		m.t.Fatal(err)
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(m.t.Context(), 20*time.Second)
	defer cancel()
	results, err := kadm.NewClient(client).ValidateCreateTopics(ctx, 1, 1, nil, name)
	return err == nil && errors.Is(results[name].Err, kerr.TopicAlreadyExists)
}

func (m *machines) quorum(exit int, args ...string) string {
	m.t.Helper()
	return m.migrator(exit, append([]string{"quorum"}, append(args, "--config", config)...)...)
}

// quorumBecomes waits for a verdict. No log is ever gone here, so none may say so.
func (m *machines) quorumBecomes(verdicts ...quorum.Verdict) {
	m.t.Helper()
	var said string
	defer func() { m.t.Log(said) }()
	m.until(fmt.Sprint("the verdict is one of ", verdicts), 4*time.Minute, func() bool {
		said, _ = m.try("exec", "ops", "migrator", "quorum", "status", "--json", "--config", config)
		var health quorum.Summary
		if json.Unmarshal([]byte(said), &health) != nil {
			return false
		}
		if health.Verdict == quorum.Lost {
			m.t.Fatal("it is taken for a lost majority")
		}
		return slices.Contains(verdicts, health.Verdict)
	})
}

// approves a plan as a script does.
func (m *machines) approves(verb string) {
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
}
