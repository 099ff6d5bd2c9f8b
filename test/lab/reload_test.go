package lab_test

import (
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/engine/status"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
)

// serveSecured starts one broker, and a service that has logged in to it.
func serveSecured(t *testing.T, kind secured) (*operator, *kadm.Client) {
	kind.options.Brokers, kind.yaml.Name = 1, "payments"
	c := startCluster(t, kind.options)
	admin := kind.admin(t, c)
	t.Cleanup(admin.Close)
	grant(t, admin, 1, ourRights(kind.names("migrator"))...)
	op := newOperator(t, c, kind.yaml)
	op.drive(2*time.Minute, offers("initial"))
	return op, admin
}

// logsInAgain ends the connections that were made with the old credentials.
func (op *operator) logsInAgain() {
	op.t.Helper()
	op.stopsAll(op.c.BrokerIDs())
	op.until("the broker is seen down", time.Minute, func() bool { return !offers("initial")(op.status()) })
	op.signal(syscall.SIGHUP)
	op.startsAll(op.c.BrokerIDs())
	op.until("the gates pass with the new credentials", 3*time.Minute, func() bool { return offers("initial")(op.status()) })
}

func TestReload_RotatedPassword(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind := scramBetweenBrokers(t)
	op, admin := serveSecured(t, kind)
	altered, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: "migrator", Mechanism: kadm.ScramSha512, Iterations: 4096, Password: "rotated-secret"}})
	if err != nil || altered.Error() != nil {
		t.Fatal(err, altered.Error())
	}
	old, err := os.ReadFile(kind.client)
	if err != nil {
		t.Fatal(err)
	}
	write(t, kind.client, replaceText(t, string(old), password("migrator"), "rotated-secret"))
	op.logsInAgain()
}

func TestReload_RotatedCertificateAuthority(t *testing.T) {
	nightly(t)
	t.Parallel()
	names := append(tlsNodes(), "alice", "bob", "mallory", "migrator", "admin")
	ca := newAuthority(t, names...)
	op, _ := serveSecured(t, tlsBy(ca))
	next := newAuthority(t, names...)
	ca.must(os.RemoveAll(ca.dir))
	ca.must(os.Rename(next.dir, ca.dir))
	op.logsInAgain()
}

func TestReload_RotatedKeytab(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind, kdc := kerberized(t, 1)
	op, _ := serveSecured(t, kind)
	keytab := kdc.Dir + "/migrator.keytab"
	kdc.Admin("ktadd", "-k", keytab+".new", "migrator") // this also changes the key
	op.until("the status names the rejected keytab", 2*time.Minute, func() bool {
		_, out, _ := op.run("status", op.name, "--json")
		return strings.Contains(out, keytab)
	})
	if err := os.Rename(keytab+".new", keytab); err != nil {
		t.Fatal(err)
	}
	op.logsInAgain()
}

func TestReload_OtherZooKeeperServers(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 1, ZooKeeperServers: 3})
	options := quick()
	options.Name = "payments"
	yaml := c.MigrationsYAML(options)
	servers, _, _ := strings.Cut(c.ZooKeeperConnect(), "/")
	first, others, _ := strings.Cut(servers, ",")
	op := newOperatorOf(t, c, options.Name, replaceText(t, yaml, servers, first))
	op.until("the cluster is observed", time.Minute, func() bool { return op.status().Phase != nil })
	unavailable := func(s status.Status) bool {
		return slices.ContainsFunc(s.Problems, func(p status.Problem) bool { return p.ID == status.ZooKeeperUnavailable })
	}
	op.killNode(c.ZooKeeperNames()[0])
	op.until("ZooKeeper is reported unavailable", 2*time.Minute, func() bool { return unavailable(op.status()) })

	write(t, op.config, replaceText(t, yaml, servers, others))
	op.signal(syscall.SIGHUP)
	op.until("the other servers are used", 2*time.Minute, func() bool {
		s := op.status()
		return !unavailable(s) && slices.ContainsFunc(s.Gates, func(g status.Gate) bool { return g.Name == gates.ClusterID && g.Verdict == "pass" })
	})
}
