package hosts_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/preflight/draft"
)

const config = "/root/migrations.yaml"

// placeholderValues replaces the placeholders of `migrator init`, by section and key. It has no
// entries for individual controllers.
var placeholderValues = map[string]map[string]string{
	"kafka": {"version": "3.9.2"},
	"broker_defaults": {
		"kind": access, "properties": "/etc/kafka/server.properties", "logs": "[/var/log/kafka/broker/server.log, /var/log/kafka/broker/controller.log]",
		"start": "[systemctl, start, kafka]", "stop": "[systemctl, stop, kafka]", "running": "[systemctl, is-active, --quiet, kafka]",
	},
	"controller_defaults": {
		"kind": access, "properties": "/etc/kafka/controller.properties", "logs": "[/var/log/kafka/controller/server.log, /var/log/kafka/controller/controller.log]",
		"log_dirs": "[/var/lib/kafka/metadata]", "value": "/var/lib/kafka/metadata",
		"start": "[systemctl, start, kafka-controller]", "stop": "[systemctl, stop, kafka-controller]", "running": "[systemctl, is-active, --quiet, kafka-controller]",
		"kill": "[systemctl, kill, --signal=KILL, kafka-controller]",
	},
}

const access = "ssh\n        user: deploy\n        key_file: /root/key\n        become: [sudo, -n]"

var markedValue = regexp.MustCompile(`^( *(?:- )?)([a-z_]+): (?:` + draft.Mark + `|"z\d"  # ` + draft.Check + `).*$`)

// writeConfig generates migrations.yaml with `migrator init` and fills in its placeholders. The
// controllers are assigned to the given hosts in order.
func (m *hostCluster) writeConfig(controllers ...string) {
	m.t.Helper()
	draft := m.migrator(0, "init", "--zookeeper", "z1:2181,z2:2181,z3:2181/kafka", "--name", "payments", "--out", "-")
	section := ""
	var out strings.Builder
	for line := range strings.Lines(draft) {
		line = strings.TrimSuffix(line, "\n")
		if name, _, ok := strings.Cut(strings.TrimSpace(line), ":"); ok && strings.HasPrefix(line, "    ") && !strings.HasPrefix(line, "     ") {
			section = name
		}
		if found := markedValue.FindStringSubmatch(line); found != nil {
			value, ok := placeholderValues[section][found[2]]
			if section == "controllers" && len(controllers) > 0 {
				value, controllers, ok = controllers[0], controllers[1:], true
			}
			if !ok {
				m.t.Fatalf("no value for the placeholder in section %s: %s", section, line)
			}
			line = found[1] + found[2] + ": " + value
		}
		out.WriteString(strings.Replace(line, "[kafka-storage.sh,", "[/opt/kafka/bin/kafka-storage.sh,", 1) + "\n")
	}
	out.WriteString("    gates: {good_polls: 2, poll_interval: 1s, step_timeout: 5m}\n    soak: [{phase: dual-write, duration: 10s}]\n")
	m.put("ops", config, out.String())
	m.migrator(0, "validate", "--config", config)
}

// migrator runs the CLI, by default on ops, and requires the given exit code.
func (m *hostCluster) migrator(exit int, args ...string) string {
	m.t.Helper()
	out, err := m.tryMigrator(args...)
	got := 0
	if exitErr := new(exec.ExitError); errors.As(err, &exitErr) {
		got = exitErr.ExitCode()
	} else if err != nil {
		m.t.Fatal(err)
	}
	if got != exit {
		m.t.Fatalf("exit %d, want %d: %v", got, exit, err)
	}
	return out
}

func (m *hostCluster) tryMigrator(args ...string) (string, error) {
	if m.cli != nil {
		return m.cli(args...)
	}
	return m.try(append([]string{"exec", "ops", "migrator"}, args...)...)
}

// startService starts the service as a systemd unit.
func (m *hostCluster) startService() {
	m.t.Helper()
	m.on("ops", "systemd-run -q --unit migrator migrator serve --config "+config+" --data /root/data")
	m.until("the service responds", time.Minute, func() bool { _, err := m.status(); return err == nil })
}

func (m *hostCluster) status() (s status.Status, err error) {
	out, err := m.tryMigrator("status", "payments", "--json")
	if err != nil {
		return s, err
	}
	return s, json.Unmarshal([]byte(out), &s)
}

// drive approves each offered plan until done returns true. A blocked step fails the test.
func (m *hostCluster) drive(limit time.Duration, done func(status.Status) bool) status.Status {
	m.t.Helper()
	return m.driveWith(limit, done, func(s status.Status) { m.t.Fatalf("blocked: %+v", *s.Blocked) })
}

func (m *hostCluster) driveWith(limit time.Duration, done func(status.Status) bool, blocked func(status.Status)) status.Status {
	m.t.Helper()
	var s status.Status
	last := ""
	m.until("the migration reaches the expected state", limit, func() bool {
		var err error
		if s, err = m.status(); err != nil {
			m.t.Fatal(err)
		}
		if line := fmt.Sprintf("%s: %s", s.RunStatus, s.Detail); line != last {
			m.t.Log(time.Now().Format("15:04:05"), line)
			last = line
		}
		switch {
		case done(s):
			return true
		case strings.Contains(s.Story.ToDo, "--gate "+gates.ISRWithout): // a race in Kafka can cause this in any revert
			m.t.Log(m.tryMigrator("gate", "override", "payments", "--gate", gates.ISRWithout, "--reason", "two leaders cannot change their ISRs"))
		case m.restartFrozenLeader(s):
		case s.RunStatus == status.Blocked:
			blocked(s)
		case s.RunStatus == status.NeedsApproval:
			if _, err := m.tryMigrator("advance", "payments", "--digest", s.Plan.Digest, "--confirm", "payments"); err != nil {
				m.t.Log(err) // if the plan has changed, it is offered again
			}
		}
		return false
	})
	return s
}

var isrChannel = regexp.MustCompile(`broker-(\d+)-to-controller-alter-partition`)

// restartFrozenLeader follows the gates' advice, once for each broker. Kafka can lose an ISR
// change whenever a KRaft controller takes over.
func (m *hostCluster) restartFrozenLeader(s status.Status) bool {
	if s.Plan == nil || s.Plan.Name != string(cluster.Load) {
		return false
	}
	for _, g := range s.Gates {
		named := isrChannel.FindStringSubmatch(g.ToDo)
		if g.Verdict != "fail" || named == nil {
			continue
		}
		if id, err := strconv.Atoi(named[1]); err == nil && !slices.Contains(m.restarted, id) {
			m.t.Logf("restarting broker %d: %s", id, g.Evidence)
			m.restarted = append(m.restarted, id)
			m.restartBroker(id)
			return true
		}
	}
	return false
}

func blockedIn(plan string) func(status.Status) bool {
	return func(s status.Status) bool {
		return s.RunStatus == status.Blocked && s.Plan != nil && s.Plan.Name == plan
	}
}

func atRest(p cluster.Phase) func(status.Status) bool {
	return func(s status.Status) bool {
		return s.Phase != nil && *s.Phase == p && s.PhaseComplete && s.RunStatus == status.NeedsApproval
	}
}

// during calls inject while a rolling restart step of the plan is open.
func (m *hostCluster) during(plan string, inject func()) {
	m.t.Helper()
	m.driveWithRetries(func(s status.Status) bool {
		return s.Plan != nil && string(s.Plan.Phase) == plan && s.Step != nil && s.Step.Kind == "roll"
	})
	inject()
}

// driveWithRetries is like drive, but retries a blocked step, as its message advises.
func (m *hostCluster) driveWithRetries(done func(status.Status) bool) status.Status {
	m.t.Helper()
	return m.driveWith(20*time.Minute, done, func(s status.Status) {
		m.t.Logf("blocked: %+v", *s.Blocked)
		if _, err := m.tryMigrator("retry", "payments"); err != nil {
			m.t.Log(err)
		}
	})
}

// sleep waits for a fixed time, such as the duration of a fault, when there is no condition to
// poll.
func (m *hostCluster) sleep(d time.Duration) {
	m.t.Helper()
	select {
	case <-m.t.Context().Done():
		m.t.Fatal(m.t.Context().Err())
	case <-time.After(d):
	}
}

// assertCanaryIntact checks that the canary has written records and has lost none.
func assertCanaryIntact(t *testing.T, s status.Status) {
	t.Helper()
	if s.Canary == nil || s.Canary.Acked == 0 || s.Canary.Lost != 0 {
		t.Errorf("canary: %+v, want records and none lost", s.Canary)
	}
}
