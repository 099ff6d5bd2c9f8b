package hosts_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"migrator/internal/preflight/privileges"
	"migrator/internal/rehearse/lab"
)

// restrictedCluster has ZooKeeper on z1, and a Kafka 2.4 broker with an authorizer on k1. The
// controllers run on z1 to z3.
type restrictedCluster struct {
	*hostCluster
	admin *kgo.Client // a super user
}

const plainLogin = `org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="test-only" ` +
	`user_node="test-only" user_migrator="test-only" user_quorum="test-only";`

const restrictedBroker = `broker.id=1
zookeeper.connect=z1:2181
zookeeper.session.timeout.ms=18000
log.dirs=/var/lib/kafka/data
log.cleaner.dedupe.buffer.size=2097152
listeners=SASL_PLAINTEXT://k1:9092
security.inter.broker.protocol=SASL_PLAINTEXT
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
listener.name.sasl_plaintext.plain.sasl.jaas.config=` + plainLogin + `
authorizer.class.name=kafka.security.authorizer.AclAuthorizer
super.users=User:node
group.initial.rebalance.delay.ms=0
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
`

// migrator has another user on the controller listener, so that the controllers apply the ACLs to
// the requests that brokers forward.
const restrictedYAML = `migrations:
  - name: payments
    zookeeper:
      connect: z1:2181
      retire:
        quiet: 3s
        access: &ssh {kind: ssh, user: kafka, key_file: /root/key}
        stop: [sudo, -n, systemctl, disable, --now, zookeeper]
    kafka:
      version: 2.4.1
      bootstrap: ["k1:9092"]
      sasl: {mechanism: PLAIN, user: migrator, password: {file: /root/password}}
    quorum:
      listener: {name: CONTROLLER, protocol: SASL_PLAINTEXT, port: 9093}
      sasl: {mechanism: PLAIN, user: quorum, password: {file: /root/password}}
    broker_defaults:
      access: *ssh
      properties: /etc/kafka/server.properties
      logs: [/var/log/kafka/broker/server.log, /var/log/kafka/broker/controller.log]
      settings:
        - &login {key: listener.name.controller.plain.sasl.jaas.config, value: '` + plainLogin + `'}
      commands:
        start: [sudo, -n, systemctl, start, kafka]
        stop: [sudo, -n, systemctl, stop, kafka]
        running: [systemctl, is-active, --quiet, kafka]
      software: &software
        - {version: 3.9.2, install: [sudo, -n, ln, -sfn, /opt/kafka-3.9.2, /opt/kafka], back: [sudo, -n, ln, -sfn, /opt/kafka-2.4.1, /opt/kafka]}
        - {version: 4.4.0, install: [sudo, -n, ln, -sfn, /opt/kafka-4.4.0, /opt/kafka], back: [sudo, -n, ln, -sfn, /opt/kafka-3.9.2, /opt/kafka]}
    controller_defaults:
      access: *ssh
      properties: /etc/kafka/controller.properties
      logs: [/var/log/kafka/controller/server.log, /var/log/kafka/controller/controller.log]
      log_dirs: [/var/lib/kafka/metadata]
      settings:
        - *login
        - {key: log.dirs, value: /var/lib/kafka/metadata}
        - {key: super.users, value: "User:node;User:quorum"}
      commands:
        format: [/usr/local/bin/kafka-storage.sh, format, "--cluster-id={cluster_id}", "--release-version={metadata_version}", --config, "{properties}"]
        start: [sudo, -n, systemctl, start, kafka-controller]
        stop: [sudo, -n, systemctl, stop, kafka-controller]
        kill: [sudo, -n, systemctl, kill, --signal=KILL, kafka-controller]
        running: [systemctl, is-active, --quiet, kafka-controller]
      software: *software
    gates: {good_polls: 1, poll_interval: 1s, step_timeout: 3m}
    soak: [{phase: dual-write, duration: 3s}]
    drill: {kinds: [crash], max_unavailable: 2m}
    upgrade: {watch_clients: 3s}
    brokers: [{id: 1, host: k1}]
    controllers: [{id: 3001, host: z1}, {id: 3002, host: z2}, {id: 3003, host: z3}]
`

const auditLog4j = log4j + `log4j.appender.audit=org.apache.log4j.FileAppender
log4j.appender.audit.File=${kafka.logs.dir}/authorizer.log
log4j.appender.audit.layout=org.apache.log4j.PatternLayout
log4j.logger.kafka.authorizer.logger=DEBUG, audit
log4j.additivity.kafka.authorizer.logger=false
log4j.logger.kafka.request.logger=WARN
`

const auditLog4j2 = `appender.server.type=File
appender.server.name=server
appender.server.fileName=${sys:kafka.logs.dir}/server.log
appender.server.layout.type=PatternLayout
appender.server.layout.pattern=[%d] %p %m (%c)%n
appender.audit.type=File
appender.audit.name=audit
appender.audit.fileName=${sys:kafka.logs.dir}/authorizer.log
rootLogger=INFO, server
logger.audit=DEBUG, audit
logger.audit.name=kafka.authorizer.logger
logger.audit.additivity=false
`

func startRestrictedCluster(t *testing.T) *restrictedCluster {
	t.Helper()
	volumes := []string{buildMigrator(t) + ":/usr/local/bin/migrator:ro"}
	for _, version := range []string{"2.4.1", "3.9.2", "4.4.0"} {
		jars, err := lab.EnsureJars(t.Context(), version, os.Stderr)
		must(t, err)
		volumes = append(volumes, fmt.Sprintf("%s/libs:/opt/kafka-%s/libs:ro", jars.Home, version))
	}
	key := filepath.Join(t.TempDir(), "key")
	must(t, exec.CommandContext(t.Context(), "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).Run())
	c := &restrictedCluster{hostCluster: &hostCluster{engine: startEngine(t), names: []string{"z1", "k1", "z2", "z3", "ops"}}}
	c.restartBroker = func(int) { c.on("k1", "systemctl restart kafka") }
	c.createNetwork()
	for i, host := range c.names {
		if c.startHost(i, volumes...); host != "ops" {
			c.prepareNode(host, key)
		}
	}
	c.prepare("ops", key)
	c.put("ops", config, restrictedYAML)
	c.on("ops", "umask 077; echo test-only > /root/password")
	c.until("the broker has started", 2*time.Minute, func() bool {
		return c.on("k1", "grep -s 'started (kafka.server.KafkaServer)' /var/log/kafka/broker/server.log || true") != ""
	})
	var err error
	c.admin, err = kgo.NewClient(kgo.SeedBrokers("k1:9092"), kgo.Dialer(c.dial), kgo.SASL(plain.Auth{User: "node", Pass: "test-only"}.AsMechanism()), kgo.TransactionalID("billing"))
	must(t, err)
	t.Cleanup(c.admin.Close)
	c.addApplication()
	return c
}

func (c *restrictedCluster) prepareNode(host, key string) {
	c.t.Helper()
	c.waitForBoot(host)
	c.addKafkaUser(host, key)
	c.put(host, "/etc/kafka/log4j.properties", auditLog4j)
	c.put(host, "/etc/kafka/log4j2.properties", auditLog4j2)
	c.put(host, "/usr/local/bin/kafka-storage.sh", storageScript)
	start := ""
	if host == "k1" {
		c.put(host, "/etc/kafka/server.properties", restrictedBroker)
		c.writeUnit(host, "kafka", "kafka.Kafka", "/etc/kafka/server.properties", "256m")
		start = "systemctl enable --now -q kafka"
	} else {
		c.writeUnit(host, "kafka-controller", "kafka.Kafka", "/etc/kafka/controller.properties", "256m")
	}
	if host == "z1" {
		c.writeStandaloneZooKeeper(host)
		start = "sed -i s,/opt/kafka/,/opt/kafka-3.9.2/, zookeeper.service; systemctl enable --now -q zookeeper"
	}
	c.on(host, "ln -s /opt/kafka-2.4.1 /opt/kafka; chmod +x /usr/local/bin/kafka-storage.sh; chown -R kafka: /etc/kafka",
		"echo 'Defaults requiretty, logfile=/var/log/sudo, loglinelen=0' > /etc/sudoers.d/a-site",
		"cd /etc/systemd/system; sed -i 's, -cp , -Dlog4j2.configurationFile=/etc/kafka/log4j2.properties&,' kafka*.service; systemctl daemon-reload", start)
}

// addApplication gives migrator a group to watch, and makes the canary check transactions and commits.
func (c *restrictedCluster) addApplication() {
	c.t.Helper()
	ctx, admin := c.t.Context(), kadm.NewClient(c.admin)
	_, err := admin.CreateTopic(ctx, 1, 1, nil, "orders")
	must(c.t, err)
	_, _, err = c.admin.ProducerID(ctx)
	must(c.t, err)
	must(c.t, admin.CommitAllOffsets(ctx, "billing", kadm.OffsetsList{{Topic: "orders", LeaderEpoch: -1}}.Offsets()))
}

// grant adds the ACLs of one kind. The only broker applies them before it responds.
func (c *restrictedCluster) grant(need privileges.Need) {
	c.t.Helper()
	req := kmsg.NewPtrCreateACLsRequest()
	for _, a := range documentedACLs {
		if a.Need == need {
			acl := kmsg.CreateACLsRequestCreation{ResourceName: a.Name, ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
				Principal: "User:migrator", Host: "*", PermissionType: kmsg.ACLPermissionTypeAllow}
			must(c.t, acl.ResourceType.UnmarshalText([]byte(a.Resource)))
			must(c.t, acl.Operation.UnmarshalText([]byte(a.Operation)))
			req.Creations = append(req.Creations, acl)
		}
	}
	resp, err := req.RequestWith(c.t.Context(), c.admin)
	must(c.t, err)
	for _, r := range resp.Results {
		must(c.t, kerr.ErrorForCode(r.ErrorCode))
	}
}

// onNodes joins the output of a command on the hosts of the broker and the controllers.
func (c *restrictedCluster) onNodes(command string) (output string) {
	c.t.Helper()
	for _, host := range []string{"k1", "z1", "z2", "z3"} {
		output += c.on(host, command)
	}
	return output
}
