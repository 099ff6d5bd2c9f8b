package lab_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
	"migrator/internal/remote/connect"
	"migrator/internal/remote/connect/kdctest"
)

// manualSASL gives a cluster the sasl keys of the first example in a section of docs/secured.md.
func manualSASL(t *testing.T, heading string, replace *strings.Replacer) lab.YAMLOptions {
	t.Helper()
	text, err := os.ReadFile("../../docs/secured.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, _ := strings.Cut(string(text), "\n## "+heading+"\n")
	_, example, _ = strings.Cut(example, "```yaml\n")
	example, _, _ = strings.Cut(replace.Replace(example), "```")
	y := quick()
	y.ControllerProtocol = "SASL_PLAINTEXT"
	sections := map[string]*[]string{"zookeeper:": &y.ZooKeeper, "kafka:": &y.Kafka, "quorum:": &y.Quorum}
	var section *[]string
	for _, line := range strings.Split(example, "\n") {
		if rest, indented := strings.CutPrefix(line, "  "); !indented {
			section = sections[line]
		} else if section != nil && (strings.HasPrefix(rest, "sasl:") || strings.HasPrefix(rest, " ")) {
			*section = append(*section, rest)
		}
	}
	if len(y.Kafka) == 0 || len(y.Quorum) == 0 {
		t.Fatalf("the section %s has no example with sasl", heading)
	}
	return y
}

func saslUsers(as func(name string) []kgo.Opt) []user {
	return []user{{"alice", true, as("alice")}, {"bob", false, as("bob")}, {"mallory", false, as("mallory")}}
}

var saslListeners = []string{"listeners=SASL_PLAINTEXT://127.0.0.1:{port}", "advertised.listeners=SASL_PLAINTEXT://127.0.0.1:{port}",
	"security.inter.broker.protocol=SASL_PLAINTEXT", "authorizer.class.name=" + aclAuthorizer, together(byLogin, "kafka", "node", "admin")}

// kerberized uses GSSAPI everywhere. migrator's tickets last 30 seconds.
func kerberized(t *testing.T, brokers int) (secured, *kdctest.KDC) {
	t.Helper()
	kdc := kdctest.Start(t)
	kdc.Add("migrator", "migrator.keytab", 30*time.Second)
	kdc.Add("kafka/ops.example.com", "zookeeper.keytab", 30*time.Second)
	section := func(name, principal, keytab string) string {
		return fmt.Sprintf("%s {\n  com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab=%q principal=\"%s@%s\";\n};\n", name, keytab, principal, kdctest.Realm)
	}
	node := kdc.Add("kafka/localhost", "node.keytab", time.Hour)
	server, client := filepath.Join(kdc.Dir, "server.jaas"), filepath.Join(kdc.Dir, "node.jaas")
	write(t, server, section("Server", "zookeeper/localhost", kdc.Add("zookeeper/localhost", "server.keytab", time.Hour)))
	write(t, client, section("KafkaServer", "kafka/localhost", node)+section("Client", "kafka/localhost", node))
	jvm := func(jaas string) []string {
		return []string{"-Djava.security.krb5.conf=" + kdc.Conf, "-Djava.security.auth.login.config=" + jaas}
	}
	as := func(name string) []kgo.Opt {
		k := &config.Kerberos{Principal: name, Keytab: kdc.Add(name, name+".keytab", time.Hour), Service: "kafka", Conf: kdc.Conf}
		return connect.Canary(config.Kafka{SASL: &config.SASL{Kerberos: k}}).Login
	}
	return secured{
		options: lab.Options{Brokers: brokers, JVM: jvm(client),
			ZooKeeper: &lab.ZooKeeperOptions{JVM: jvm(server), Extra: []string{"authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
				"kerberos.removeHostFromPrincipal=true", "kerberos.removeRealmFromPrincipal=true"}},
			ExtraBroker:     append(slices.Clone(saslListeners), "sasl.enabled.mechanisms=GSSAPI", "sasl.kerberos.service.name=kafka", "zookeeper.set.acl=true", "connections.max.reauth.ms=20000"),
			ExtraController: []string{together(byLogin, "kafka", "admin", "migrator")}},
		yaml:  manualSASL(t, "Kerberos", strings.NewReplacer("/etc/migrator", kdc.Dir, "/etc/krb5.conf", kdc.Conf)),
		super: as("admin"), names: byLogin, users: saslUsers(as),
	}, kdc
}

// startTokenProvider runs the identity provider of the dashboard's tests, and returns its URL.
func startTokenProvider(t *testing.T, clients ...string) string {
	t.Helper()
	secrets := map[string]string{}
	for _, id := range clients {
		secrets[id] = password(id)
	}
	settings, err := json.Marshal(secrets)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "node", "testdata/token-provider.mjs", "../../.lab/oidc-provider", string(settings))
	_, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // killed by the test's context
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if issuer, ok := strings.CutPrefix(lines.Text(), "issuer "); ok {
			return issuer
		}
	}
	t.Fatal("oidc-provider did not start; `make chromium` installs it")
	return ""
}

// withOAuth uses OAUTHBEARER on the brokers and on the controllers. migrator's tokens last 30 seconds.
func withOAuth(t *testing.T) secured {
	t.Helper()
	issuer := startTokenProvider(t, "node", "admin", "migrator", "alice", "bob", "mallory")
	listener := func(name string) []string {
		const classes = "org.apache.kafka.common.security.oauthbearer.OAuthBearer"
		prefix := "listener.name." + name + ".oauthbearer.sasl."
		return []string{fmt.Sprintf("%sjaas.config=%sLoginModule required clientId=\"node\" clientSecret=%q;", prefix, classes, password("node")),
			prefix + "login.callback.handler.class=" + classes + "LoginCallbackHandler", prefix + "server.callback.handler.class=" + classes + "ValidatorCallbackHandler"}
	}
	as := func(name string) []kgo.Opt {
		o := &config.OAuth{TokenURL: issuer + "/token", ClientID: name, ClientSecret: &config.SecretSource{File: secretFile(t, password(name))}}
		return connect.Canary(config.Kafka{SASL: &config.SASL{OAuth: o}}).Login
	}
	return secured{
		options: lab.Options{Brokers: 2,
			ExtraBroker: slices.Concat(saslListeners, listener("sasl_plaintext"), []string{"sasl.enabled.mechanisms=OAUTHBEARER", "sasl.mechanism.inter.broker.protocol=OAUTHBEARER",
				"connections.max.reauth.ms=20000", "sasl.oauthbearer.jwks.endpoint.url=" + issuer + "/jwks", "sasl.oauthbearer.token.endpoint.url=" + issuer + "/token", "sasl.oauthbearer.expected.audience=kafka"}),
			BrokerSettings:  listener("controller")[:2],
			ExtraController: append(listener("controller"), together(byLogin, "node", "admin", "migrator"))},
		yaml:  manualSASL(t, "OAuth", strings.NewReplacer("https://idp.example.com/oauth2", issuer, "/run/secrets/oauth", secretFile(t, password("migrator")))),
		super: as("admin"), names: byLogin, users: saslUsers(as),
	}
}

// noLoginFindings wants no block, and no warning about credentials or principals.
func noLoginFindings(t *testing.T, config string) {
	t.Helper()
	blocks, warnings, said := preflight(t.Context(), t, config)
	if len(blocks) > 0 || slices.ContainsFunc(warnings, func(code string) bool { return slices.Contains([]string{"MIG332", "MIG335", "MIG338", "MIG386"}, code) }) {
		t.Errorf("preflight of a correct cluster:\n%s", said)
	}
}

func TestKerberos_PreflightPassesAndNamesAWrongPrincipal(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind, kdc := kerberized(t, 1)
	kind.users, kind.yaml.Name = nil, "payments"
	c := startCluster(t, kind.options)
	admin := kind.admin(t, c)
	defer admin.Close()
	grant(t, admin, 1, ourRights(byLogin("migrator"))...)
	file, yaml := filepath.Join(t.TempDir(), "migrations.yaml"), c.MigrationsYAML(kind.yaml)
	write(t, file, yaml)
	noLoginFindings(t, file)

	write(t, file, strings.NewReplacer("kafka/ops.example.com", "migrator", "zookeeper.keytab", "migrator.keytab").Replace(yaml))
	if blocks, _, said := preflight(t.Context(), t, file); !slices.Contains(blocks, "MIG431") {
		t.Errorf("without the brokers' name at ZooKeeper:\n%s", said)
	}
	kdc.Stop()
	write(t, file, yaml)
	if _, out, errs := runMigrator(t.Context(), t, "backup", "payments", "--config", file, "--out", file+".znodes"); !strings.Contains(out+errs, kdc.Address) {
		t.Errorf("without the KDC:\n%s%s", out, errs)
	}
}

// thereAndBack goes to the end of the soak, reverts, and finalizes. outage runs while a plan is on offer.
func (s secured) thereAndBack(t *testing.T, outage func(*operator)) {
	t.Helper()
	op, r := s.start(t)
	noLoginFindings(t, op.config)
	originals := op.files(op.c.BrokerIDs())
	op.whileReverting = r.at
	op.drive(8*time.Minute, func(s status.Status) bool {
		r.at(s)
		return s.RunStatus == status.NeedsApproval && s.Plan.Phase == cluster.Finalize
	})
	noLoginFindings(t, op.config)
	op.goesBack(cluster.Initial, originals)
	outage(op)
	op.drive(8*time.Minute, func(s status.Status) bool { r.at(s); return finished(s) })
	op.leavesEvidence()
}

func TestKerberos_ForwardRevertAndFinalizeThroughAKDCOutage(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind, kdc := kerberized(t, 3)
	kind.thereAndBack(t, func(op *operator) {
		kdc.Stop()
		op.until("the status names the KDC", 2*time.Minute, func() bool {
			_, out, _ := op.run("status", op.name, "--json")
			named := strings.Contains(out, kdc.Address)
			if named {
				t.Logf("%+v", op.status().Story)
			}
			return named
		})
		kdc.Resume()
	})
}

func TestOAuth_ForwardRevertAndFinalize(t *testing.T) {
	nightly(t)
	t.Parallel()
	withOAuth(t).thereAndBack(t, func(*operator) {})
}
