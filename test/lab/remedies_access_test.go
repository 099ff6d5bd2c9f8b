package lab_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	saslscram "github.com/twmb/franz-go/pkg/sasl/scram"

	"migrator/internal/rehearse/lab"
)

func TestRemedies_ForCredentialsAndACLsDoNoHarm(t *testing.T) {
	const listeners = "PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{port1}"
	o := lab.Options{MorePorts: 1, BeforeBrokers: storeACLsElsewhere, ExtraBroker: []string{
		"listeners=" + listeners, "advertised.listeners=" + listeners, "sasl.enabled.mechanisms=SCRAM-SHA-256",
		"listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
		"authorizer.class.name=" + aclAuthorizer, "super.users=User:ANONYMOUS", "allow.everyone.if.no.acl.found=true", "password.encoder.secret=" + encoderSecret, tokenKeyLine}}
	checkRemedies(t, currentKafka, o, []remedyCase{
		{"MIG324", (*remedyLab).aclsInAnotherChroot},
		{"MIG261", (*remedyLab).invalidACL},
		{"MIG337", (*remedyLab).missingPermissions},
		{"MIG262", (*remedyLab).ignoredACLs},
		{"MIG253 MIG254", (*remedyLab).brokenCredentials},
		{"MIG238", (*remedyLab).unencryptedPasswords},
		{"MIG327", (*remedyLab).otherEncoderSecret},
		{"MIG328", (*remedyLab).otherTokenKey},
		{"MIG271", (*remedyLab).lowerProtocol},
		{"access after a restart", (*remedyLab).accessAfterRestart},
	})
}

func aclChrootLine(c *lab.Cluster) string {
	return "\nauthorizer.zookeeper.url=" + c.ZooKeeperConnect() + "/acls\n"
}

func storeACLsElsewhere(ctx context.Context, c *lab.Cluster) error {
	for _, id := range c.BrokerIDs() {
		file, err := os.ReadFile(c.PropertiesPath(id))
		if err != nil {
			return err
		}
		if err := os.WriteFile(c.PropertiesPath(id), append(file, aclChrootLine(c)...), 0o600); err != nil {
			return err
		}
	}
	_, err := c.Tool(ctx, "1", "org.apache.zookeeper.ZooKeeperMain", "-server", c.ZooKeeperConnect(), "create", "/acls")
	return err
}

func (r *remedyLab) aclsInAnotherChroot() {
	r.setPassword("alice")
	r.setPassword("mallory")
	r.guard("moved")
	r.remedy("MIG324", "server.properties")
	r.tool("kafka.admin.AclCommand", "--authorizer-properties", "zookeeper.connect="+r.c.ZooKeeperConnect(), "--add", "--allow-principal", "User:alice", "--topic", "moved")
	for _, id := range r.c.BrokerIDs() {
		r.restartWith(id, aclChrootLine(r.c), "")
		r.isGuarded("moved")
	}
}

func (r *remedyLab) invalidACL() {
	const path, invalid = "/kafka-acl/Topic/edited", `{"principal":"bob","permissionType":"Allow","operation":"All","host":"*"},`
	r.guard("edited")
	r.set(path, strings.Replace(r.get(path), `"acls":[`, `"acls":[`+invalid, 1))
	r.remedy("MIG261", path)
	r.shell("set " + path + " " + strings.Replace(r.get(path), invalid, "", 1))
	r.setPassword("bob")
	r.allow("edited", "bob")
	r.awaitAccess("bob", "edited", nil)
	r.isGuarded("edited")
}

// Earlier cases have left topics with ACLs, which migrator's new user cannot see.
func (r *remedyLab) missingPermissions() {
	r.setPassword("migrator")
	r.records.create(r.ctx, r.t, "open", 3)
	address := regexp.MustCompile(`SASL_PLAINTEXT://(\S+)`).FindStringSubmatch(r.read(r.c.PropertiesPath(1)))[1]
	login := fmt.Sprintf("bootstrap: [%q]\n      sasl: {mechanism: SCRAM-SHA-256, user: migrator, password: {file: %q}}", address, secretFile(r.t, "migrator"))
	r.config = writeFile(r.t, regexp.MustCompile(`bootstrap: .*`).ReplaceAllLiteralString(r.read(r.config), login))
	r.remedy("MIG337", "*")
	_, commands, _ := runMigrator(r.ctx, r.t, "grant", "--config", r.config)
	for command := range strings.Lines(commands) {
		_, args, _ := strings.Cut(command, "ADMIN.properties")
		r.tool("kafka.admin.AclCommand", append([]string{"--bootstrap-server", r.c.Bootstrap()[0]}, strings.Fields(strings.ReplaceAll(args, "'", ""))...)...)
	}
	r.awaitAccess("migrator", "moved", nil)
	r.awaitAccess("mallory", "open", nil)
	r.isGuarded("moved")
}

func (r *remedyLab) ignoredACLs() {
	r.guard("garbled")
	r.create("/kafka-acl/Topics", "")
	r.create("/kafka-acl/Topics/garbled", r.get("/kafka-acl/Topic/garbled"))
	r.set("/kafka-acl/Topic/garbled", "{")
	r.remedy("MIG262", "/kafka-acl/Topic/garbled")
	if listed := r.tool("kafka.admin.AclCommand", "--bootstrap-server", r.c.Bootstrap()[0], "--list", "--topic", "garbled"); !mentionsAll(listed, "User:alice") {
		r.t.Fatalf("the brokers do not list the previous ACLs: %s", listed)
	}
	r.allow("garbled", "alice")
	r.runCommands(r.remedy("MIG262", "/kafka-acl/Topics"))
	r.isGuarded("garbled")
}

func (r *remedyLab) brokenCredentials() {
	r.create("/config/users/dave@corp", r.get("/config/users/alice"))
	fix := r.remedy("MIG253", "dave@corp")
	r.setPassword("dave@corp")
	r.runCommands(fix)

	const broken = `"SCRAM-SHA-256":"salt=AAAA",`
	for _, user := range []string{"erin", "unused"} {
		r.create("/config/users/"+user, configZnode(broken+`"producer_byte_rate":"9000"`))
	}
	r.remedy("MIG254", "/config/users/erin")
	r.setPassword("erin")
	r.editZnode(r.remedy("MIG254", "/config/users/unused"), "/config/users/unused", broken, "")
	r.hasConfig("users/erin", "producer_byte_rate", "9000")
	r.hasConfig("users/unused", "producer_byte_rate", "9000")
}

func (r *remedyLab) unencryptedPasswords() {
	const key = "listener.name.plaintext.ssl.key.password"
	const password = `,"` + key + `":"hunter2"`
	for _, path := range []string{"/config/brokers/1", "/config/brokers/2"} {
		r.create(path, configZnode(`"log.retention.ms":"-1"`+password))
	}
	r.notify("brokers/1")
	r.editZnode(r.remedy("MIG238", "/config/brokers/2"), "/config/brokers/2", password, "")
	r.remedy("MIG238", "/config/brokers/1")
	r.alterConfigs("brokers", "1", "--add-config", key+"=hunter2")
	r.hasConfig("brokers/1", "log.retention.ms", "-1")
	r.hasConfig("brokers/2", "log.retention.ms", "-1")
}

// notify waits until broker 1 has loaded a config znode.
func (r *remedyLab) notify(entity string) {
	r.t.Helper()
	r.shell(`create -s /config/changes/config_change_ {"version":2,"entity_path":"` + entity + `"}`)
	_, err := r.c.WaitLog(r.ctx, 1, "server.log", regexp.MustCompile(`Processing override for entityPath: `+entity))
	r.must(err)
}

// Running brokers cache ACLs and credentials, so only a restart shows what ZooKeeper has lost.
func (r *remedyLab) accessAfterRestart() {
	r.restart(1, nil)
	for _, topic := range []string{"moved", "edited", "garbled"} {
		r.isGuarded(topic)
	}
	r.awaitAccess("bob", "edited", nil)
	r.records.create(r.ctx, r.t, "public", 3)
	r.awaitAccess("dave@corp", "public", nil)
	r.awaitAccess("erin", "public", nil)
}

func (r *remedyLab) setPassword(user string) {
	r.t.Helper()
	r.alterConfigs("users", user, "--add-config", "SCRAM-SHA-256=[password="+user+"]")
}

func (r *remedyLab) allow(topic, user string) {
	r.t.Helper()
	r.tool("kafka.admin.AclCommand", "--bootstrap-server", r.c.Bootstrap()[0], "--add", "--allow-principal", "User:"+user, "--topic", topic)
}

// guard creates a topic that only alice may use.
func (r *remedyLab) guard(topic string) {
	r.t.Helper()
	r.records.create(r.ctx, r.t, topic, 3)
	r.allow(topic, "alice")
	r.isGuarded(topic)
}

func (r *remedyLab) isGuarded(topic string) {
	r.t.Helper()
	r.awaitAccess("alice", topic, nil)
	r.awaitAccess("mallory", topic, kerr.TopicAuthorizationFailed)
}

// awaitAccess logs in to each broker, because each one has its own copy of the ACLs and credentials.
func (r *remedyLab) awaitAccess(user, topic string, want error) {
	r.t.Helper()
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
	for _, id := range r.c.BrokerIDs() {
		broker := r.loginAt(id, saslscram.Auth{User: user, Pass: user})
		poll(r.ctx, r.t, fmt.Sprintf("broker %d answers %s about %s with error %v", id, user, topic, want), func() bool {
			response, err := request.RequestWith(r.ctx, broker)
			return err == nil && errors.Is(kerr.ErrorForCode(response.Topics[0].ErrorCode), want)
		})
	}
}

func (r *remedyLab) loginAt(id int32, auth saslscram.Auth) *kgo.Broker {
	r.t.Helper()
	address := regexp.MustCompile(`SASL_PLAINTEXT://(\S+)`).FindStringSubmatch(r.read(r.c.PropertiesPath(id)))[1]
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.SASL(auth.AsSha256Mechanism()))
	r.must(err)
	r.t.Cleanup(client.Close)
	return client.SeedBrokers()[0]
}
