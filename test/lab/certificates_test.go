package lab_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"
)

// TestPreflightSeesTheCertificatesOfBrokers: nothing is said of good ones, and
// no broker logs a refusal for being looked at; then broker 2 comes back with
// one that ends tomorrow, and the controllers are to trust another authority of
// the same name.
func TestPreflightSeesTheCertificatesOfBrokers(t *testing.T) {
	nightly(t)
	t.Parallel()
	a := newAuthority(t, append(tlsNodes(), "alice", "bob", "mallory", "migrator", "admin")...)
	kind := tlsBy(a)
	c := startCluster(t, kind.options)
	ctx, cancel := within(t.Context(), 3*time.Minute)
	defer cancel()
	kind.yaml.Name = "payments"
	config := writeFile(t, c.MigrationsYAML(kind.yaml))
	_, _, said := preflight(ctx, t, config)
	for _, code := range []string{"MIG325", "MIG381", "MIG382", "MIG383", "MIG384", "MIG385", "MIG386"} {
		if strings.Contains(said, code) {
			t.Errorf("preflight says %s of certificates that are in order:\n%s", code, said)
		}
	}
	for _, id := range c.BrokerIDs() {
		log, err := os.ReadFile(c.LogPath(id, "server.log"))
		if err != nil {
			t.Fatal(err)
		}
		if i := strings.Index(string(log), "Failed authentication"); i >= 0 {
			t.Errorf("broker %d logs a refusal for being looked at: %.200s", id, log[i:])
		}
	}

	a.issue("2", time.Now().Add(24*time.Hour))
	if err := c.Stop(ctx, "2"); err != nil {
		t.Fatal(err)
	}
	if err := c.Start(ctx, "2"); err != nil {
		t.Fatal(err)
	}
	if _, err := c.WaitLog(ctx, 2, "server.log", regexp.MustCompile(`id=2\] started`)); err != nil {
		t.Fatal(err)
	}
	other := newAuthority(t)
	const keyStore = `        - {key: "ssl.keystore.location"`
	trustsAnother := strings.Replace(c.MigrationsYAML(kind.yaml), keyStore, fmt.Sprintf("        - {key: ssl.truststore.location, value: %q}\n%s", other.path("trust.p12"), keyStore), 1)
	_, _, said = preflight(ctx, t, writeFile(t, trustsAnother))
	for _, want := range [][]string{
		{"MIG382 fail", brokerName(2), "SSL", "CN=2,O=Lab"},
		{"MIG385 fail", "3001", other.path("trust.p12"), brokerName(1), "CN=lab,O=Lab"},
	} {
		if !lineMentions(said, want...) {
			t.Errorf("preflight does not say %q:\n%s", want, said)
		}
	}
}
