package connect

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"

	"migrator/internal/config"
	"migrator/internal/remote/connect/certtest"
)

func pkcs8Of(t *testing.T, p certtest.Party) []byte {
	der, err := x509.MarshalPKCS8PrivateKey(p.Key)
	if err != nil {
		t.Fatal(err)
	}
	return der
}

func file(t *testing.T, data []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "store")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// serve answers handshakes and demands a certificate of ca.
func serve(t *testing.T, server certtest.Party, ca certtest.Party) string {
	t.Helper()
	trust := x509.NewCertPool()
	trust.AddCert(ca.Cert)
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: trust,
		Certificates: []tls.Certificate{server.TLS()}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				if c.(*tls.Conn).Handshake() == nil {
					_, _ = c.Write([]byte("in"))
				}
			}()
		}
	}()
	return l.Addr().String()
}

// enters dials and reads what only a client that was let in is told.
func enters(t *testing.T, c *config.TLS, addr string) error {
	t.Helper()
	conn, err := (&dialer{t: c}).Dial(t.Context(), "tcp", addr)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = conn.Read(make([]byte, 2))
	return err
}

func TestEveryKindOfStoreGetsIn(t *testing.T) {
	t.Setenv("STORE", "changeit")
	password := &config.SecretSource{Env: "STORE"}
	ca := certtest.Issue(t, "ca", nil, nil)
	me := certtest.Issue(t, "migrator", &ca, nil)
	addr := serve(t, certtest.Issue(t, "b1", &ca, nil), ca)

	sealed, err := pkcs8.MarshalPrivateKey(me.Key, []byte("changeit"), nil)
	if err != nil {
		t.Fatal(err)
	}
	p12, err := pkcs12.Modern.Encode(me.Key, me.Cert, []*x509.Certificate{ca.Cert}, "changeit")
	if err != nil {
		t.Fatal(err)
	}
	trust12, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{ca.Cert}, "changeit")
	if err != nil {
		t.Fatal(err)
	}
	var jks, trustJKS bytes.Buffer
	keys, trusts := keystore.New(), keystore.New()
	if err := keys.SetPrivateKeyEntry("me", keystore.PrivateKeyEntry{CreationTime: time.Now(), PrivateKey: pkcs8Of(t, me),
		CertificateChain: []keystore.Certificate{{Type: "X509", Content: me.Cert.Raw}}}, []byte("changeit")); err != nil {
		t.Fatal(err)
	}
	if err := trusts.SetTrustedCertificateEntry("ca", keystore.TrustedCertificateEntry{CreationTime: time.Now(), Certificate: keystore.Certificate{Type: "X509", Content: ca.Cert.Raw}}); err != nil {
		t.Fatal(err)
	}
	for store, to := range map[*keystore.KeyStore]*bytes.Buffer{&keys: &jks, &trusts: &trustJKS} {
		if err := store.Store(to, []byte("changeit")); err != nil {
			t.Fatal(err)
		}
	}
	caFile, certFile := file(t, ca.PEM()), file(t, me.PEM())
	both := file(t, append(me.PEM(), pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: sealed})...))
	for name, c := range map[string]*config.TLS{
		"PEM": {CA: caFile, Cert: certFile, Key: file(t, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8Of(t, me)}))},
		"PEM saved on Windows": {CA: file(t, slices.Concat([]byte("\ufeff"), bytes.ReplaceAll(ca.PEM(), []byte("\n"), []byte("\r\n")))), Cert: certFile,
			Key: file(t, slices.Concat([]byte("\ufeff"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8Of(t, me)})))},
		"PEM with an encrypted key": {CA: caFile, Cert: certFile, KeyPassword: password,
			Key: file(t, pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: sealed}))},
		"one PEM file for certificate and encrypted key": {CA: caFile, Cert: both, Key: both, KeyPassword: password},
		"PKCS12 with key and authority in one":           {Truststore: file(t, p12), TruststorePassword: password, Keystore: file(t, p12), KeystorePassword: password},
		"JKS whose trust store needs no password":        {Truststore: file(t, trustJKS.Bytes()), Keystore: file(t, jks.Bytes()), KeystorePassword: password},
		"PKCS12": {Truststore: file(t, trust12), TruststorePassword: password, Keystore: file(t, p12), KeystorePassword: password},
		"JKS":    {Truststore: file(t, trustJKS.Bytes()), TruststorePassword: password, Keystore: file(t, jks.Bytes()), KeystorePassword: password},
	} {
		if err := enters(t, c, addr); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAFailedConnectionSaysWhichFileIsToBlame(t *testing.T) {
	t.Setenv("WRONG", "hush-hush")
	ca, other := certtest.Issue(t, "ca", nil, nil), certtest.Issue(t, "other ca", nil, nil)
	me := certtest.Issue(t, "migrator", &ca, nil)
	good := serve(t, certtest.Issue(t, "b1", &ca, nil), ca)
	expired := serve(t, certtest.Issue(t, "b1", &ca, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) }), ca)
	elsewhere := serve(t, certtest.Issue(t, "b1", &ca, func(c *x509.Certificate) { c.IPAddresses = []net.IP{net.IPv4(10, 9, 9, 9)} }), ca)
	plain, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { plain.Close() })
	go func() {
		for {
			c, err := plain.Accept()
			if err != nil {
				return
			}
			_, _ = c.Write([]byte("hello, this is no TLS\n"))
		}
	}()
	caFile, certFile := file(t, ca.PEM()), file(t, me.PEM())
	keyFile := file(t, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8Of(t, me)}))
	p12, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{ca.Cert}, "changeit")
	if err != nil {
		t.Fatal(err)
	}
	old := certtest.Issue(t, "migrator", &ca, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Minute) })
	oldFile, oldKey := file(t, old.PEM()), file(t, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8Of(t, old)}))
	wrong := &config.SecretSource{Env: "WRONG"}
	otherCA := file(t, other.PEM())
	for name, row := range map[string]struct {
		addr string
		c    config.TLS
		says string
	}{
		"wrong authority":  {good, config.TLS{CA: otherCA, Cert: certFile, Key: keyFile}, "signed by a CA in " + otherCA},
		"expired":          {expired, config.TLS{CA: caFile, Cert: certFile, Key: keyFile}, "expired"},
		"expired, no name": {expired, config.TLS{CA: caFile, Cert: certFile, Key: keyFile, NoHostCheck: true}, "expired"},
		"our own expired":  {good, config.TLS{CA: caFile, Cert: oldFile, Key: oldKey}, "migrator's client certificate " + oldFile + " expired on 20"},
		"another host":     {elsewhere, config.TLS{CA: caFile, Cert: certFile, Key: keyFile}, "host_check: false"},
		"no certificate":   {good, config.TLS{CA: caFile}, "certificate required"},
		"no TLS":           {plain.Addr().String(), config.TLS{CA: caFile}, "the listener does not use TLS"},
		"absent file":      {good, config.TLS{CA: "/absent/ca.pem"}, "/absent/ca.pem"},
		"wrong password":   {good, config.TLS{Truststore: file(t, p12), TruststorePassword: wrong}, "password is wrong"},
		"a store as PEM":   {good, config.TLS{CA: file(t, p12)}, "file as truststore"},
		"junk":             {good, config.TLS{CA: keyFile}, "no PEM certificate"},
	} {
		err := enters(t, &row.c, row.addr)
		if err == nil || !strings.Contains(err.Error(), row.says) || strings.Contains(err.Error(), "hush-hush") {
			t.Errorf("%s: want an error with %q, got %v", name, row.says, err)
		}
	}
	if err := enters(t, &config.TLS{CA: caFile, Cert: certFile, Key: keyFile, NoHostCheck: true}, elsewhere); err != nil {
		t.Errorf("host_check: false still compares the name: %v", err)
	}
}

func TestARenewedCertificateNeedsNoRestart(t *testing.T) {
	ca, other := certtest.Issue(t, "ca", nil, nil), certtest.Issue(t, "other", nil, nil)
	me := certtest.Issue(t, "migrator", &ca, nil)
	addr := serve(t, certtest.Issue(t, "b1", &ca, nil), ca)
	c := &config.TLS{CA: file(t, other.PEM()), Cert: file(t, me.PEM()),
		Key: file(t, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: pkcs8Of(t, me)}))}
	d := &dialer{t: c}
	if _, err := d.Dial(t.Context(), "tcp", addr); err == nil {
		t.Fatal("the wrong authority is trusted")
	}
	if err := os.WriteFile(c.CA, append(ca.PEM(), '\n'), 0o600); err != nil {
		t.Fatal(err)
	}
	conn, err := d.Dial(t.Context(), "tcp", addr)
	if err != nil {
		t.Fatalf("after the file was corrected: %v", err)
	}
	conn.Close()
}

func TestAUserLogsInWithEachMechanism(t *testing.T) {
	t.Setenv("PASSWORD", "right")
	t.Setenv("OTHER", "hush-hush")
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.EnableSASL(),
		kfake.Superuser("PLAIN", "migrator", "right"), kfake.Superuser("SCRAM-SHA-256", "migrator", "right"), kfake.Superuser("SCRAM-SHA-512", "migrator", "right"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	for _, mechanism := range []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"} {
		for source, works := range map[string]bool{"PASSWORD": true, "OTHER": false} {
			brokers, err := Brokers(config.Kafka{Bootstrap: fake.ListenAddrs(),
				SASL: &config.SASL{Mechanism: mechanism, User: "migrator", Password: &config.SecretSource{Env: source}}})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(brokers.Close)
			_, err = brokers.Metadata(t.Context())
			if (err == nil) != works || err != nil && strings.Contains(err.Error(), "hush-hush") {
				t.Errorf("%s with %s: %v", mechanism, source, err)
			}
		}
	}
}

func TestAChangedPasswordIsReadAgain(t *testing.T) {
	path := file(t, []byte("one\n"))
	password := text(&config.SecretSource{File: path})
	for _, want := range []string{"one", "two"} {
		if err := os.WriteFile(path, []byte(want+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := password(t.Context()); got != want || err != nil {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
}

// Java trusts those that are marked, which we cannot see: no is wrong, and so is yes.
func TestWhomANodeTrustsIsNotGuessedFromAStoreWithAKey(t *testing.T) {
	ca := certtest.Issue(t, "ca", nil, nil)
	node := certtest.Issue(t, "b1", &ca, nil)
	store, err := pkcs12.Modern.Encode(node.Key, node.Cert, []*x509.Certificate{ca.Cert}, "changeit")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Authorities(store, config.NewSecret("changeit")); err == nil || !strings.Contains(err.Error(), "a private key as well as certificates") {
		t.Errorf("got %v", err)
	}
}
