package hosts_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/phases/plan"
)

func TestSystemd_DependenciesAreNamedBeforeTheStop(t *testing.T) {
	requireHosts(t)
	h := startSudoHost(t)

	t.Log("a service that stops with the broker")
	h.setUnit("connect", "Requires=kafka.service")
	h.sh("systemctl start connect")
	h.expectHazards(map[string]string{"MIG463": "connect.service, which would stay down"})
	h.expectRefusal(h.restartKafka, "systemctl add-wants 'kafka.service' 'connect.service'")
	h.sh("systemctl add-wants kafka.service connect.service")
	h.expectHazards(nil)
	must(t, h.restartKafka())
	h.expectActive("connect", true)

	t.Log("a broker that pulls in its controller")
	h.setUnit("kafka", "Wants=kafka-controller.service")
	h.expectHazards(map[string]string{"MIG463": "also starts kafka-controller.service"})
	h.expectRefusal(h.restartKafka, "also starts kafka-controller.service")
	h.sh("systemctl restart kafka")
	h.expectActive("kafka-controller", true)
	h.expectRefusal(func() error { return h.perform(h.action(plan.Stop, sudoController)) }, "next start of kafka.service")

	t.Log("a command with two units")
	both := h.action(plan.Stop, sudoBroker)
	both.Argv = slices.Concat(both.Argv, []string{"zookeeper"})
	h.expectRefusal(func() error { return h.perform(both) }, "also stops zookeeper.service")

	t.Log("a broker that depends on ZooKeeper")
	for _, dependency := range []string{"Wants", "PartOf", "BindsTo", "Requisite", "Requires"} {
		h.setUnit("kafka", dependency+"=zookeeper.service")
		h.expectRefusal(h.retire, "systemctl edit --full 'kafka.service'")
	}
	h.expectHazards(map[string]string{"MIG464": "kafka.service depends on zookeeper.service"})
	must(t, h.restartKafka())
	h.sh("cd /etc/systemd/system; mkdir kafka.service.d", `printf '[Unit]\nRequires=\n' > kafka.service.d/reset.conf`, "systemctl daemon-reload")
	h.expectRefusal(h.retire, "also stops kafka.service")
	h.sh("SYSTEMD_EDITOR='sed -i /^Requires=/d' script -qec 'systemctl edit --full kafka.service' /dev/null")
	must(t, h.retire())
	h.expectActive("zookeeper", false)
	h.expectActive("kafka", true)

	t.Log("a dependency on a retired ZooKeeper")
	h.setUnit("kafka", "Requires=zookeeper.service")
	h.expectRefusal(h.restartKafka, "also starts zookeeper.service")
	h.sh("rm /etc/systemd/system/zookeeper.service; systemctl daemon-reload")
	h.expectRefusal(h.restartKafka, "cannot start")
	h.sh("systemctl mask zookeeper")
	h.expectRefusal(h.restartKafka, "cannot start")
	h.sh("systemctl stop kafka; ! systemctl start kafka")
}

func TestSudo_PreflightAgreesWithSudo(t *testing.T) {
	requireHosts(t)
	h := startSudoHost(t)

	retire := h.migration.ZooKeeper.Retire
	h.migration.ZooKeeper.Retire.Servers = nil // requiretty would affect their stop command too
	const rule = "/usr/bin/systemctl start kafka"
	for _, tt := range []struct{ sudoers, options, want string }{
		{"kafka ALL=(root) PASSWD: " + rule, "", "requires a password"},
		{"Defaults:kafka requiretty", "", "requires a terminal"},
		{"Defaults!/usr/bin/systemctl requiretty", "", "commands.start"},
		{"", "A=b", "SETENV"},
		{"", "-E", "SETENV"},
		{"kafka ALL=(root) NOPASSWD:SETENV: " + rule, "-E A=b", ""},
		{"kafka ALL=(root) NOPASSWD: ALL", "-E A=b", ""},
		{`Defaults env_keep += "A B"`, "A=b LANG=C", ""},
	} {
		t.Logf("%+v", tt)
		h.sh("echo '" + tt.sudoers + "' > /etc/sudoers.d/z-later")
		start := "sudo -n " + tt.options + " systemctl start kafka"
		h.commands(sudoBroker).Start = strings.Fields(start)
		if _, err := h.try("exec", "-u", "kafka", "k1", "sh", "-c", start); (err == nil) != (tt.want == "") {
			t.Errorf("sudo disagrees with this case: %v", err)
		}
		if tt.want == "" {
			h.expectHazards(nil)
		} else {
			h.expectHazards(map[string]string{"MIG387": tt.want})
		}
	}

	h.migration.ZooKeeper.Retire = retire
	h.expectHazards(nil)
	h.sh("sed -i /zookeeper/d /etc/sudoers.d/migrator")
	h.expectHazards(map[string]string{"MIG473": "does not allow it"})
	if h.retire() == nil {
		t.Error("sudo has stopped ZooKeeper without a rule")
	}
}

// After a crash loop, systemd rejects every start, also the one that restores a node.
func TestSudo_TheRulesLiftTheStartLimit(t *testing.T) {
	requireHosts(t)
	h := startSudoHost(t)
	for id, unit := range map[int32]string{sudoBroker: "kafka", sudoController: "kafka-controller"} {
		h.setUnit(unit, `StartLimitIntervalSec=1h\nStartLimitBurst=1`)
		h.sh("mkdir -p /var/lib/kafka/metadata-3001; for dir in /var/lib/kafka/*/; do echo version=0 > $dir/meta.properties; done",
			"for try in 1 2 3; do systemctl restart "+unit+" || break; done", "systemctl is-failed "+unit)
		if err := h.perform(h.action(plan.Start, id)); err != nil {
			t.Error(err)
		}
		h.expectActive(unit, true)
	}
}

// Each fault is refused, and then shown to break the start of a real broker.
func TestStartupHazards_KeepTheBrokerRunning(t *testing.T) {
	requireHosts(t)
	h := startSudoHost(t)
	const serverLog, segment = "/var/log/kafka/broker/server.log", "a/orders-0/00000000000000000000.log"
	h.writeUnit("k1", "kafka", "kafka.Kafka", "/etc/kafka/server.properties", "256m")
	h.sh("cd /var/lib/kafka; mkdir a/orders-0; sed -i /^Restart=/d /etc/systemd/system/kafka.service; systemctl daemon-reload",
		"keytool -genkeypair -keyalg EC -dname CN=k1 -keystore keys.p12 -storepass test-only; chown -R kafka: .",
		"printf '%s\\n' broker.id=1 zookeeper.connect=k1:2181 log.cleaner.enable=false controlled.shutdown.enable=false listeners=PLAINTEXT://k1:9092,SSL://k1:9094 "+
			"ssl.keystore.location=$PWD/keys.p12 ssl.keystore.password=test-only >> /etc/kafka/server.properties")
	awaitStart := func() (log string) {
		h.until("the broker starts or exits", 3*time.Minute, func() bool {
			exited := !h.isActive("kafka")
			log = h.sh("grep -sE 'ERROR|Exception|started .kafka.server.KafkaServer' " + serverLog + " || true")
			return exited || strings.Contains(log, "started (kafka.server.KafkaServer)")
		})
		return log
	}
	h.sh("systemctl restart kafka")
	t.Log(awaitStart())
	h.expectHazards(nil)

	faults := []struct{ cause, repair, path, logged string }{
		{"mkdir a/backup", "rmdir a/backup", "a/backup", "not in the form of topic-partition"},
		{"cp -a a/orders-0 b", "rm -r b/orders-0", "b/orders-0", "Duplicate log directories"},
		{"touch a/orders-0/dump.log", "rm a/orders-0/dump.log", "dump.log", "NumberFormatException"},
		{"chown root " + segment, "chown -R kafka a/orders-0", segment, "AccessDeniedException"},
		{"install -m 600 /dev/null a/orders-0/notes", "chown -R kafka a/orders-0", "notes", "Could not read file"},
		{"mv keys.p12 old", "mv old keys.p12", "keys.p12", "NoSuchFileException"},
		{"chown root keys.p12; chmod 600 keys.p12", "chown kafka keys.p12", "keys.p12", "AccessDeniedException"},
	}
	for i, f := range faults {
		if h.sh("cd /var/lib/kafka", f.cause); i == 0 {
			h.expectHazards(map[string]string{"MIG462": f.path})
		}
		h.expectRefusal(h.restartKafka, f.path)
		h.sh("cd /var/lib/kafka", f.repair)
	}
	h.sh(": > " + serverLog)
	must(t, h.restartKafka())
	awaitStart()
	h.expectActive("kafka", true)

	for _, f := range faults {
		h.sh("cd /var/lib/kafka; systemctl stop kafka; : > "+serverLog, f.cause, "systemctl reset-failed kafka; systemctl start kafka")
		if log := awaitStart(); !strings.Contains(log, f.logged) {
			t.Errorf("after %s, Kafka did not log %s:\n%s", f.cause, f.logged, log)
		}
		h.sh("cd /var/lib/kafka", f.repair)
	}
}
