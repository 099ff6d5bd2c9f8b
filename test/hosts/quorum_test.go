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
	"migrator/internal/recovery"
)

// After a migration, full disks and network partitions must not be treated as a lost quorum. Then
// two hosts fail: one is replaced, and the other unexpectedly boots again.
func TestHosts_RecoverLostQuorum(t *testing.T) {
	requireHosts(t)
	m := startHosts(t, buildMigrator(t))
	m.writeConfig("z1", "z2", "z3")
	m.startService()
	m.drive(20*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	m.on("ops", "systemctl stop migrator")
	m.waitForVerdict(quorum.Healthy)
	if err := m.createTopic("before"); err != nil {
		t.Fatal(err)
	}
	const metadataDir = "/var/lib/kafka/metadata"
	pair := []string{"z2", "z3"}

	for _, host := range pair {
		m.on(host, "systemctl stop kafka-controller", "cp -a "+metadataDir+" /root/log", "mount -t tmpfs -o size=64m tmpfs "+metadataDir, "cp -a /root/log/. "+metadataDir, "systemctl start kafka-controller")
		m.waitForVerdict(quorum.Healthy)
	}
	for _, host := range pair {
		m.on(host, "cat /dev/zero > "+metadataDir+"/filler || true")
	}
	m.waitForVerdict(quorum.Stopped, quorum.Wedged)
	m.quorum(3, "recover")
	for _, host := range pair {
		m.on(host, "systemctl stop kafka-controller", "rm -r /root/log "+metadataDir+"/filler", "cp -a "+metadataDir+" /root/log", "umount "+metadataDir, "cp -a /root/log/. "+metadataDir,
			"systemctl reset-failed", "systemctl start kafka-controller")
	}
	m.waitForVerdict(quorum.Healthy)

	for _, host := range pair {
		m.do("network", "disconnect", networkName, host)
	}
	m.waitForVerdict(quorum.OutOfReach)
	for i, host := range pair {
		m.do("network", "connect", "--ip", m.address(i+1), networkName, host)
	}
	m.waitForVerdict(quorum.Healthy)

	m.do("kill", "z2", "z3")
	m.waitForVerdict(quorum.OutOfReach)
	m.on("ops", `sed -i 's/id: 3003/id: 3004/; s/host: z3/host: k1/' `+config)
	m.approveQuorumPlan("recover")
	m.until("a topic can be created", time.Minute, func() bool { return m.createTopic("recovered") == nil })
	m.until("the recovered quorum has the topic created before the failure", time.Minute, func() bool { return m.controllerHasTopic("before") })

	m.do("start", "z2") // its unit starts the controller with the old metadata log and voter list
	m.waitForBoot("z2")
	m.waitForVerdict(quorum.Degraded)
	m.approveQuorumPlan("rejoin")
	m.waitForVerdict(quorum.Healthy)
	m.on("k1", "systemctl is-enabled kafka-controller")
	m.do("kill", "z1")
	m.until("a topic can be created after a second failure", 2*time.Minute, func() bool { return m.createTopic("whole") == nil })
}

// controllerHasTopic uses a dry run of CreateTopics, which the active controller answers.
// A broker's metadata could be from before the recovery.
func (m *hostCluster) controllerHasTopic(name string) bool {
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

func (m *hostCluster) quorum(exit int, args ...string) string {
	m.t.Helper()
	return m.migrator(exit, append([]string{"quorum"}, append(args, "--config", config)...)...)
}

// waitForVerdict waits for one of the verdicts. This test never destroys a metadata log, so the
// verdict Lost fails it.
func (m *hostCluster) waitForVerdict(verdicts ...quorum.Verdict) {
	m.t.Helper()
	var output string
	defer func() { m.t.Log(output) }()
	m.until(fmt.Sprint("the verdict is one of ", verdicts), 4*time.Minute, func() bool {
		output, _ = m.try("exec", "ops", "migrator", "quorum", "status", "--json", "--config", config)
		var health quorum.Summary
		if json.Unmarshal([]byte(output), &health) != nil {
			return false
		}
		if health.Verdict == quorum.Lost {
			m.t.Fatal("the quorum is incorrectly reported as lost")
		}
		return slices.Contains(verdicts, health.Verdict)
	})
}

// approveQuorumPlan approves a plan noninteractively, as a script would.
func (m *hostCluster) approveQuorumPlan(verb string) {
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
	output := m.quorum(0, args...)
	m.t.Log(shown.Plan.Found, output, time.Since(begun))
}
