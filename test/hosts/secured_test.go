package hosts_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/engine/status"
	"migrator/internal/remote/connect/certtest"
)

const (
	operatorHome = "/home/deploy"
	scramModule  = "org.apache.kafka.common.security.scram.ScramLoginModule required "
)

var nodeHosts = []string{"z1", "z2", "z3", "k1", "k2", "k3"}

// The brokers' logins are in a JAAS file, and migrator's host reaches only their second listener.
func TestSecured_SCRAMFromThePackageToTheEnd(t *testing.T) {
	m := startOperatorHosts(t)
	client, err := kgo.NewClient(kgo.SeedBrokers(m.bootstrap...), kgo.Dialer(m.dial))
	must(t, err)
	defer client.Close()
	for _, user := range []string{"broker", "admin"} {
		login := kadm.UpsertSCRAM{User: user, Mechanism: kadm.ScramSha512, Iterations: 4096, Password: user + "-secret"}
		altered, err := kadm.NewClient(client).AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{login})
		must(t, errors.Join(err, altered.Error()))
	}
	for i, host := range nodeHosts {
		for j, broker := range nodeHosts[3:] {
			m.on(host, fmt.Sprintf("echo %s %s.internal >> /etc/hosts", m.address(3+j), broker))
		}
		if i >= 3 {
			m.put(host, "/etc/kafka/jaas.conf", "KafkaServer {\n  "+scramModule+`username="broker" password="broker-secret";`+"\n};\n")
			m.on(host, "sed -i 's, -cp , -Djava.security.auth.login.config=/etc/kafka/jaas.conf&,' /etc/systemd/system/kafka.service")
		}
	}
	m.secureBrokers("listeners=INTERNAL://:9092,EXTERNAL://:9094", "advertised.listeners=INTERNAL://HOST.internal:9092,EXTERNAL://HOST:9094",
		"listener.security.protocol.map=INTERNAL:SASL_PLAINTEXT,EXTERNAL:SASL_PLAINTEXT", "inter.broker.listener.name=INTERNAL",
		"sasl.enabled.mechanisms=SCRAM-SHA-512", "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512", "super.users=User:broker;User:admin")
	m.putPrivate("admin.properties", "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n"+
		"sasl.jaas.config="+scramModule+`username="admin" password="admin-secret";`+"\n")
	m.migrateSecured()
	m.migrator(0, "node", "install")
	m.requireClosedController(m.dial)
}

// The TLS configs have the listener's prefix, and each host has its own certificate.
func TestSecured_MutualTLSFromThePackageToTheEnd(t *testing.T) {
	m := startOperatorHosts(t)
	ca := certtest.Issue(t, "ca", nil, nil)
	keystore := func(name string) string {
		party := certtest.Issue(t, name, &ca, func(c *x509.Certificate) { c.DNSNames = []string{name} })
		key, err := x509.MarshalPKCS8PrivateKey(party.TLS().PrivateKey)
		must(t, err)
		return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})) + string(party.PEM())
	}
	stores := func(prefix, dir, name string) string {
		return fmt.Sprintf("%[1]skeystore.type=PEM\n%[1]skeystore.location=%[2]s/%[3]s.pem\n"+
			"%[1]struststore.type=PEM\n%[1]struststore.location=%[2]s/ca.pem\n", prefix, dir, name)
	}
	for _, host := range nodeHosts {
		m.put(host, "/etc/kafka/"+host+".pem", keystore(host))
		m.put(host, "/etc/kafka/ca.pem", string(ca.PEM()))
	}
	m.secureBrokers("listeners=TLS://:9092", "listener.security.protocol.map=TLS:SSL", "inter.broker.listener.name=TLS",
		"listener.name.tls.ssl.client.auth=required", stores("listener.name.tls.ssl.", "/etc/kafka", "HOST"),
		"super.users=User:CN=k1,O=Lab;User:CN=k2,O=Lab;User:CN=k3,O=Lab;User:CN=admin,O=Lab")
	m.putPrivate("ca.pem", string(ca.PEM()))
	for _, user := range []string{"admin", "migrator"} {
		m.putPrivate(user+".pem", keystore(user))
		m.putPrivate(user+".properties", "security.protocol=SSL\n"+stores("ssl.", operatorHome, user))
	}
	m.migrateSecured("--command-config", "migrator.properties")
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(ca.PEM())
	m.requireClosedController(func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := m.dial(ctx, network, address)
		return tls.Client(conn, &tls.Config{RootCAs: authorities, ServerName: "z1", MinVersion: tls.VersionTLS12}), err
	})
}

// startOperatorHosts installs the package on ops, where the user deploy runs all commands.
func startOperatorHosts(t *testing.T) *hostCluster {
	requireHosts(t)
	deb := buildPackage(t, "deb")
	m := startHosts(t, buildMigrator(t))
	m.do("cp", deb, "ops:/migrator.deb")
	m.on("ops", installCommand, "cd "+operatorHome, "install -o deploy -m 600 /root/key .ssh/id_ed25519",
		"install -o deploy /root/.ssh/known_hosts .ssh")
	for _, host := range nodeHosts {
		m.on(host, "rm /etc/systemd/system/kafka-controller.service")
	}
	m.cli = func(args ...string) (string, error) {
		return m.try(append([]string{"exec", "-u", "deploy", "-w", operatorHome, "ops", "migrator"}, args...)...)
	}
	return m
}

func (m *hostCluster) putPrivate(name, content string) {
	m.put("ops", operatorHome+"/"+name, content)
	m.on("ops", "cd "+operatorHome, "chown deploy "+name, "chmod 600 "+name)
}

// secureBrokers restarts the brokers with an authorizer and these lines, in which HOST is the broker's own.
func (m *hostCluster) secureBrokers(lines ...string) {
	text := strings.Join(append(lines, "authorizer.class.name=kafka.security.authorizer.AclAuthorizer\n"), "\n")
	for _, host := range nodeHosts[3:] {
		m.put(host, "/tmp/secured", strings.ReplaceAll(text, "HOST", host))
		m.on(host, "systemctl daemon-reload", "systemctl stop kafka", "cd /etc/kafka", "sed -i /^listeners=/d server.properties",
			"cat /tmp/secured >> server.properties", "rm /var/log/kafka/broker/server.log")
	}
	for _, host := range nodeHosts[3:] {
		m.on(host, "systemctl start kafka")
	}
	for _, host := range nodeHosts[3:] {
		m.until(host+" has started", 2*time.Minute, func() bool {
			return m.on(host, "grep -s 'started (kafka.server.KafkaServer)' /var/log/kafka/broker/server.log || true") != ""
		})
	}
}

// migrateSecured runs the commands of the manual.
func (m *hostCluster) migrateSecured(initFlags ...string) {
	run := func(exit int, args ...string) {
		m.t.Logf("$ migrator %s\n%s", strings.Join(args, " "), m.migrator(exit, args...))
	}
	run(0, append([]string{"init", "--zookeeper", "z1:2181,z2:2181,z3:2181/kafka", "--name", "payments", "--ssh", "deploy"}, initFlags...)...)
	m.t.Log(m.on("ops", "cd "+operatorHome, "grep -v '^ *#' migrations.yaml",
		`printf '    %s\n' 'gates: {good_polls: 1, poll_interval: 1s}' 'soak: [{phase: dual-write, duration: 3s}]' >> migrations.yaml`,
		`sed -i 's/^    drill:.*/    drill: {kinds: [clean], max_unavailable: 90s}/' migrations.yaml`,
		`sed -i '/^ *retire:/a\        quiet: 5s' migrations.yaml`))
	run(0, "node", "install", "--yes")
	run(3, "preflight")
	run(4, "grant")
	run(0, "grant", "--command-config", "admin.properties", "--yes")
	m.on("ops", "cd "+operatorHome, "sed 's/name: .payments./name: orders/' migrations.yaml > renamed.yaml")
	run(0, "service", "install", "--yes")
	run(0, "service", "install", "--yes")
	run(3, "service", "install", "--config", "renamed.yaml", "--yes")
	m.requireLockedOut("nobody")
	m.drive(20*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	if history := m.migrator(0, "migration", "history", "payments"); !strings.Contains(history, "deploy@ops") {
		m.t.Errorf("the history lacks the operator's account:\n%s", history)
	}
	for _, host := range []string{"z1", "k1"} {
		// The controllers' passwords are in the properties files, and the SCRAM keys in the metadata log.
		const search = `cd /; runuser -u nobody -- sh -c 'grep -rls kraft-node /etc/kafka; find /var/lib/kafka | grep cluster_meta'`
		if readable := m.on(host, search+" 2> /dev/null || true"); readable != "" {
			m.t.Errorf("on %s, any account can read:\n%s", host, readable)
		}
	}
	run(0, "migration", "retire", "payments")
	m.drive(5*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Finished })
	m.on("z2", "! systemctl is-active -q zookeeper")
}

func (m *hostCluster) requireLockedOut(account string) {
	out, err := m.try("exec", "-u", account, "ops", "migrator", "pause", "payments")
	if err == nil || !strings.Contains(err.Error(), "usermod") {
		m.t.Errorf("%s pauses the migration: %s, %v", account, out, err)
	}
	for _, user := range []string{account, "deploy"} {
		readable := m.on("ops", "cd /; runuser -u "+user+" -- find /etc/migrator /var/lib/migrator -type f -readable 2> /dev/null || true")
		if strings.TrimSpace(readable) != "/etc/migrator/migrations.yaml" {
			m.t.Errorf("%s can read:\n%s", user, readable)
		}
	}
}

// requireClosedController expects that a client without credentials is disconnected, not just denied.
func (m *hostCluster) requireClosedController(dial func(context.Context, string, string) (net.Conn, error)) {
	client, err := kgo.NewClient(kgo.SeedBrokers("z1:9093"), kgo.Dialer(dial), kgo.RequestRetries(0))
	must(m.t, err)
	defer client.Close()
	m.on("z1", "systemctl is-active -q kafka-controller")
	if resp, err := kmsg.NewPtrDescribeQuorumRequest().RequestWith(m.t.Context(), client.SeedBrokers()[0]); err == nil {
		m.t.Errorf("a controller answers without credentials: %v", kerr.ErrorForCode(resp.ErrorCode))
	}
}
