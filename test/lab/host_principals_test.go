package lab_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/remote/connect/kdctest"
)

func keytabLogin(principal, keytab string) string {
	return fmt.Sprintf(`com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="%s" principal="%s@%s";`, keytab, principal, kdctest.Realm)
}

// withHostPrincipals is the layout of cp-ansible: the inter-broker listener BROKER has each
// host's own principal and keytab in server.properties. It also returns the nodes' JAAS file.
func withHostPrincipals(t *testing.T) (kind secured, kdc *kdctest.KDC, jaasFile string) {
	t.Helper()
	kind, kdc = kerberized(t, 3)
	hosts := "127.0.0.1 localhost\n"
	for id := 1; id <= 3; id++ {
		kdc.Add(fmt.Sprintf("kafka/k%d.example.com", id), fmt.Sprintf("k%d.keytab", id), time.Hour)
		hosts += fmt.Sprintf("127.0.0.1%d k%[1]d.example.com\n", id)
	}
	if name, err := os.Hostname(); err == nil {
		hosts += "127.0.0.1 " + name + "\n"
	}
	write(t, filepath.Join(kdc.Dir, "hosts"), hosts)
	local := keytabLogin("kafka/localhost", filepath.Join(kdc.Dir, "node.keytab"))
	jaasFile = filepath.Join(kdc.Dir, "node.jaas")
	client := keytabLogin("kafka/client.example.com", kdc.Add("kafka/client.example.com", "client.keytab", time.Hour))
	write(t, jaasFile, "Client { "+client+" };\ncontroller.KafkaServer { "+local+" };\n")

	o := &kind.options
	o.MorePorts, o.JVM = 1, append(o.JVM, "-Djdk.net.hosts.file="+filepath.Join(kdc.Dir, "hosts"))
	o.ExtraBroker = []string{"listeners=INTERNAL://127.0.0.1:{port},BROKER://127.0.0.1{id}:{port1}", "advertised.listeners=INTERNAL://127.0.0.1:{port},BROKER://127.0.0.1{id}:{port1}",
		"listener.security.protocol.map=INTERNAL:SASL_PLAINTEXT,BROKER:SASL_PLAINTEXT", "inter.broker.listener.name=BROKER",
		"sasl.enabled.mechanisms=GSSAPI", "sasl.kerberos.service.name=kafka", "zookeeper.set.acl=true",
		"listener.name.internal.gssapi.sasl.jaas.config=" + local,
		"listener.name.broker.gssapi.sasl.jaas.config=" + keytabLogin("kafka/k{id}.example.com", filepath.Join(kdc.Dir, "k{id}.keytab")),
		"authorizer.class.name=" + aclAuthorizer, together(byLogin, "kafka", "admin")}
	return kind, kdc, jaasFile
}

func (op *operator) loginsFail(values ...string) {
	op.t.Helper()
	op.drive(4*time.Minute, func(s status.Status) bool {
		if offers(string(cluster.Load))(s) {
			op.t.Fatalf("load is offered although a login fails with %q", values)
		}
		return gateMentions(s, gates.ControllerLogins, "fail", values...)
	})
	op.t.Log(op.must("status", op.name))
}

func withoutFile(t *testing.T, path string, meanwhile func()) {
	t.Helper()
	if err := os.Rename(path, path+".away"); err != nil {
		t.Fatal(err)
	}
	meanwhile()
	if err := os.Rename(path+".away", path); err != nil {
		t.Fatal(err)
	}
}

func TestHostPrincipals_ControllersProveTheirOwnLoginsBeforeLoad(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind, kdc, jaasFile := withHostPrincipals(t)
	kind.yaml.Name = "payments"
	c, rights := kind.cluster(t)
	byMode := "      settings:\n        - {key: num.io.threads, value: \"3\", modes: [zk-migrating]}\n        - {key: num.io.threads, value: \"5\", modes: [kraft]}\n"
	op := newOperatorOf(t, c, kind.yaml.Name, strings.Replace(c.MigrationsYAML(kind.yaml), "    broker_defaults:\n", "    broker_defaults:\n"+byMode, 1))
	starts := op.starts(c.BrokerIDs())
	op.preflightBlocks("MIG458")

	// The controllers get a principal of their own, but a later ktadd has outdated their keytab.
	const principal = "controller/c1.example.com"
	keytab := kdc.Add(principal, "controller.keytab", time.Hour)
	current := filepath.Join(kdc.Dir, "current.keytab")
	kdc.Admin("ktadd", "-k", current, principal)
	sections, err := os.ReadFile(jaasFile)
	if err != nil {
		t.Fatal(err)
	}
	write(t, jaasFile, string(sections)+"broker.KafkaServer { "+keytabLogin(principal, keytab)+" };\n")
	op.preflightBlocks("MIG325")
	admin := kind.admin(t, c)
	defer admin.Close()
	right := kadm.NewACLs().Clusters().Allow(byLogin("controller")).AllowHosts().Operations(kadm.OpClusterAction)
	changeACLs(op, admin.CreateACLs, right)
	op.loginsFail(principal, keytab)
	for id, file := range op.files(c.ControllerIDs()) {
		if strings.Contains(file, "k1.") {
			t.Errorf("controller %d has broker 1's identity:\n%s", id, file)
		}
	}

	// A check that cannot run in between must not make the service forget the rejection.
	rejections := kdc.Rejections(principal)
	withoutFile(t, c.PropertiesPath(c.ControllerIDs()[0]), func() {
		op.until("the check cannot run", 4*time.Minute, func() bool {
			return gateMentions(op.status(), gates.ControllerLogins, "unknown", "3001")
		})
	})
	op.until("the block for the missing file ends", time.Minute, func() bool { return op.status().RunStatus != status.Blocked })
	op.loginsFail(principal, keytab)
	if now := kdc.Rejections(principal); rejections == 0 || now != rejections {
		t.Errorf("the KDC had rejected %d logins, and now has rejected %d", rejections, now)
	}

	changeACLs(op, admin.DeleteACLs, right)
	if err := os.Rename(current, keytab); err != nil {
		t.Fatal(err)
	}
	op.loginsFail("ClusterAction")
	op.preflightBlocks("MIG325", "MIG457")

	// The running nodes keep their tickets, so only a new login to ZooKeeper fails.
	forZooKeeper := filepath.Join(kdc.Dir, "client.keytab")
	withoutFile(t, forZooKeeper, func() { op.loginsFail("cannot use ZooKeeper", forZooKeeper, "does not exist") })
	changeACLs(op, admin.CreateACLs, right) // only now, because a check that passes is not repeated for minutes
	op.startedSince(starts, 0)

	for _, stage := range []struct {
		until   func(status.Status) bool
		threads string
	}{{offers(string(cluster.Hybrid)), "3"}, {finished, "5"}} {
		op.drive(8*time.Minute, func(s status.Status) bool { rights.at(s); return stage.until(s) })
		if got, _ := op.property(1, "num.io.threads"); got != stage.threads {
			t.Errorf("num.io.threads is %q, want %s", got, stage.threads)
		}
	}
	op.leavesEvidence()
}
