package lab_test

import (
	"fmt"
	"testing"
)

func TestMutualTLS_PreflightPassesOnlyWithAClientCertificate(t *testing.T) {
	nightly(t)
	t.Parallel()
	ca := newAuthority(t, append(tlsNodes(), "alice", "bob", "mallory", "migrator", "admin")...)
	kind := tlsBy(ca)
	kind.yaml.Name, kind.sameDoor = "payments", false // no controller runs
	c, _ := kind.cluster(t)
	noLoginFindings(t, writeFile(t, c.MigrationsYAML(kind.yaml)))

	kind.yaml.Kafka = []string{fmt.Sprintf("tls: {ca: %q}", ca.path("ca.pem"))}
	if blocks, _, output := preflight(t.Context(), t, writeFile(t, c.MigrationsYAML(kind.yaml))); len(blocks) == 0 {
		t.Errorf("preflight passes without a client certificate:\n%s", output)
	}
}
