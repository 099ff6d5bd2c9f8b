package lab_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"migrator/internal/remote/connect/kdctest"
)

// Only default_realm names the realm of the broker and of ZooKeeper.
func TestKerberos_PreflightPassesFromATrustedRealm(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind, kdc := kerberized(t, 1)
	users := kdc.StartTrusted()
	users.Add("migrator", "migrator.keytab", time.Hour)
	users.Add("kafka/ops.example.com", "zookeeper.keytab", time.Hour)
	kind.yaml = manualSASL(t, "Kerberos", strings.NewReplacer("/etc/migrator", users.Dir, "/etc/krb5.conf", kdc.Conf, kdctest.Realm, kdctest.TrustedRealm))
	kind.users, kind.yaml.Name = nil, "payments"
	kind.options.ExtraBroker = append(kind.options.ExtraBroker, "sasl.kerberos.principal.to.local.rules=RULE:[1:$1],DEFAULT")
	kind.options.ZooKeeper.JVM = append(kind.options.ZooKeeper.JVM, "-Dzookeeper.security.auth_to_local=RULE:[2:$1]")
	c := startCluster(t, kind.options)
	admin := kind.admin(t, c)
	defer admin.Close()
	grant(t, admin, 1, ourRights(byLogin("migrator"))...)
	file := filepath.Join(t.TempDir(), "migrations.yaml")
	write(t, file, c.MigrationsYAML(kind.yaml))
	noLoginFindings(t, file)
}
