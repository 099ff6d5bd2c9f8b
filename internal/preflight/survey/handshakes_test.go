package survey

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"software.sslmate.com/src/go-pkcs12"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote/connect/certtest"
)

func stored(t *testing.T, data []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "store")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// serve hands each connection to talk, until the test is over.
func serve(t *testing.T, talk func(net.Conn)) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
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
			go talk(c)
		}
	}()
	return l.Addr().String()
}

// tlsListener answers handshakes as a node would, and tells what else it was sent.
func tlsListener(t *testing.T, p certtest.Party, change func(*tls.Config)) string {
	t.Helper()
	c := &tls.Config{Certificates: []tls.Certificate{p.TLS()}}
	if change != nil {
		change(c)
	}
	return serve(t, func(raw net.Conn) {
		conn := tls.Server(raw, c)
		defer conn.Close()
		if more, _ := io.ReadAll(conn); len(more) > 0 {
			t.Errorf("something was sent after the handshake: %q", more)
		}
	})
}

func closedPort(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

// quorum is a migration whose controllers listen at the addresses given, and
// whose only broker has none.
func quorum(t *testing.T, broker string, addresses ...string) (config.Migration, findings.Survey) {
	t.Helper()
	m := config.Migration{}
	m.Quorum.Listener = config.QuorumListener{Name: "CONTROLLER", Protocol: "SSL"}
	m.Nodes = []config.Node{{Node: cluster.Node{ID: 1, Role: cluster.Broker, Host: "127.0.0.1"}, Access: config.Access{Kind: "local"}}}
	s := findings.Survey{}
	s.Snapshot.Files = map[int32]facts.Fact[facts.File]{1: facts.Known(facts.File{Exists: true, Content: []byte(broker)}, "test", time.Now())}
	for i, a := range addresses {
		host, port, err := net.SplitHostPort(a)
		n := cluster.Node{ID: int32(3001 + i), Role: cluster.Controller, Host: host}
		if _, scanErr := fmt.Sscan(port, &n.Port); err != nil || scanErr != nil {
			t.Fatal(err, scanErr)
		}
		m.Nodes = append(m.Nodes, config.Node{Node: n, Access: config.Access{Kind: "local"}})
		s.Snapshot.Files[n.ID] = facts.Known(facts.File{}, "test", time.Now())
	}
	s.Migration = m
	return m, s
}

// TestWhatTLSListenersShow: each cause has its own words, and a certificate is
// seen whatever is wrong with it or with ours.
func TestWhatTLSListenersShow(t *testing.T) {
	ca, other := certtest.Issue(t, "ca", nil, nil), certtest.Issue(t, "other", nil, nil)
	node := func(change func(*x509.Certificate)) certtest.Party { return certtest.Issue(t, "c1", &ca, change) }
	demands := func(c *tls.Config) {
		c.ClientAuth, c.ClientCAs = tls.RequireAndVerifyClientCert, x509.NewCertPool()
	}
	good := node(nil)
	hung := make(chan struct{})
	t.Cleanup(func() { close(hung) })
	for _, c := range []struct {
		name, address string
		want          string
	}{
		{"as it should be", tlsListener(t, good, nil), "CN=c1,O=Lab fits"},
		{"only TLS 1.2", tlsListener(t, good, func(c *tls.Config) { c.MaxVersion = tls.VersionTLS12 }), "CN=c1,O=Lab fits"},
		{"only TLS 1.0, which nobody should have", tlsListener(t, good, func(c *tls.Config) { c.MinVersion, c.MaxVersion = tls.VersionTLS10, tls.VersionTLS10 }), "CN=c1,O=Lab fits"},
		{"a certificate is demanded and ours refused, 1.3", tlsListener(t, good, demands), "CN=c1,O=Lab fits"},
		{"a certificate is demanded and ours refused, 1.2", tlsListener(t, good, func(c *tls.Config) { demands(c); c.MaxVersion = tls.VersionTLS12 }), "CN=c1,O=Lab fits"},
		{"expired", tlsListener(t, node(func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Hour) }), nil), "CN=c1,O=Lab fits over"},
		{"another address", tlsListener(t, node(func(c *x509.Certificate) { c.IPAddresses = []net.IP{net.IPv4(10, 9, 9, 9)} }), nil), "CN=c1,O=Lab [localhost 10.9.9.9]"},
		{"another authority", tlsListener(t, certtest.Issue(t, "c1", &other, nil), nil), "CN=c1,O=Lab fits the server certificate is not signed by a CA in"},
		{"no version in common", tlsListener(t, good, func(c *tls.Config) { c.MinVersion, c.MaxVersion = tls.VersionTLS13, tls.VersionTLS12 }), "! protocol version not supported"},
		{"an answer that is no TLS", serve(t, func(c net.Conn) { fmt.Fprintln(c, "hello, this is no TLS"); c.Close() }), "! does not use TLS"},
		{"what Kafka does with bytes that it takes for a huge request", serve(t, func(c net.Conn) { _, _ = c.Read(make([]byte, 5)); c.Close() }), "! typical of a listener without TLS"},
		{"one that hangs", serve(t, func(c net.Conn) { <-hung; c.Close() }), "! the TLS handshake"},
		{"nothing listens", closedPort(t), "? connection refused"},
	} {
		m, s := quorum(t, "", c.address)
		m.Quorum.TLS = &config.TLS{CA: stored(t, ca.PEM())}
		s.Migration = m
		ctx := t.Context()
		if strings.Contains(c.name, "hangs") {
			soon, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			ctx = soon
		}
		handshakes(ctx, m, &s)
		if got := described(s.Handshakes[3001]); !strings.HasPrefix(got, c.want[:1]) || !strings.Contains(got, strings.TrimLeft(c.want, "!? ")) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

// described is a handshake on one line: "!" when it failed, "?" when there was no connection.
func described(list []findings.Handshake) string {
	if len(list) != 1 {
		return fmt.Sprintf("%d handshakes", len(list))
	}
	shown, ok := list[0].Shown.Get()
	switch {
	case !ok:
		return "? " + list[0].Shown.Cause()
	case shown.Failure != "":
		return "! " + shown.Failure
	}
	out := shown.Subject
	if shown.Fits {
		out += " fits"
	} else {
		out += " " + fmt.Sprint(shown.Names)
	}
	if time.Now().After(shown.Until) {
		out += " over"
	}
	return strings.TrimSpace(out + " " + shown.Distrust)
}

// TestWhomNodesTrust: trust stores are read on the nodes that call, with the
// passwords of their files, which nobody sees.
func TestWhomNodesTrust(t *testing.T) {
	ca, other := certtest.Issue(t, "ca", nil, nil), certtest.Issue(t, "other", nil, nil)
	address := tlsListener(t, certtest.Issue(t, "c1", &ca, nil), nil)
	store := func(p certtest.Party) string {
		data, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{p.Cert}, "hush-hush")
		if err != nil {
			t.Fatal(err)
		}
		return stored(t, data)
	}
	right, wrong := store(ca), store(other)
	for _, c := range []struct{ name, broker, want string }{
		{"its authority", "ssl.truststore.location=" + right + "\nssl.truststore.password=hush-hush\n", "trusted"},
		{"another authority", "ssl.truststore.location=" + wrong + "\nssl.truststore.password=hush-hush\n", "its issuer is CN=ca,O=Lab"},
		{"another one for this listener", "ssl.truststore.location=" + right + "\nssl.truststore.password=hush-hush\nlistener.name.controller.ssl.truststore.location=" + wrong + "\n", "its issuer is CN=ca,O=Lab"},
		{"PEM", "ssl.truststore.location=" + stored(t, ca.PEM()) + "\nssl.truststore.type=PEM\n", "trusted"},
		{"PEM in the file", "ssl.truststore.certificates=" + strings.ReplaceAll(string(other.PEM()), "\n", "\\n") + "\n", "its issuer is CN=ca,O=Lab"},
		{"a wrong password", "ssl.truststore.location=" + right + "\nssl.truststore.password=hush-hash\n", "? the password is wrong"},
		{"a file that is not there", "ssl.truststore.location=/absent/trust.p12\n", "? does not exist"},
		{"a machine out of reach", "ssl.truststore.location=" + right + "\nssl.truststore.password=hush-hush\n", "? no route to host"},
		{"the JVM's own", "", "not looked at"},
		{"a value from elsewhere", "ssl.truststore.location=" + right + "\nssl.truststore.password=${file:/x:y}\n", "not looked at"},
	} {
		m, s := quorum(t, c.broker, address)
		if strings.Contains(c.name, "out of reach") {
			s.Machines = map[int32]findings.Machine{1: {Way: facts.Unknown[bool]("no route to host", "test", time.Now())}}
		}
		trusts(t.Context(), &s, handshakes(t.Context(), m, &s), nil)
		got := "not looked at"
		for _, one := range s.Trusts {
			doubt, ok := one.Doubt.Get()
			switch {
			case !ok:
				got = "? " + one.Doubt.Cause()
			case doubt == "":
				got = "trusted"
			default:
				got = doubt
			}
		}
		if !strings.HasPrefix(got, c.want[:1]) || !strings.Contains(got, strings.TrimPrefix(c.want, "? ")) {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
		if text := fmt.Sprintf("%+v %+v", s.Trusts, findings.Trusts(s)); strings.Contains(text, "hush-h") {
			t.Errorf("%s: a password is shown: %s", c.name, text)
		}
	}
}

// TestACalledNodeMustTrustItsCallersToo: where a certificate is asked for, both
// sides need the other's authority.
func TestACalledNodeMustTrustItsCallersToo(t *testing.T) {
	ca, other := certtest.Issue(t, "ca", nil, nil), certtest.Issue(t, "other", nil, nil)
	controller := tlsListener(t, certtest.Issue(t, "c1", &ca, nil), nil)
	trust := stored(t, ca.PEM())
	for _, c := range []struct {
		name   string
		by     certtest.Party
		asks   string
		doubts []string
	}{
		{"one authority", ca, "required", nil},
		{"the broker has another", other, "required", []string{"3001 doubts 1: its issuer is CN=other,O=Lab"}},
		{"the broker has another, and in hybrid mode controllers call it", other, "none", []string{"3001 doubts 1: its issuer is CN=other,O=Lab"}},
	} {
		broker := tlsListener(t, certtest.Issue(t, "b1", &c.by, nil), nil)
		text := "listeners=SSL://" + broker + "\nsecurity.inter.broker.protocol=SSL\nssl.keystore.location=/ks\nssl.truststore.location=" + trust + "\nssl.client.auth=" + c.asks + "\n"
		m, s := quorum(t, text, controller)
		trusts(t.Context(), &s, handshakes(t.Context(), m, &s), nil)
		var got []string
		for _, one := range s.Trusts {
			if doubt, _ := one.Doubt.Get(); doubt != "" {
				got = append(got, fmt.Sprintf("%d doubts %d: %s", one.Who, one.Whom, doubt))
			}
		}
		if len(s.Trusts) != 2 || !slices.Equal(got, c.doubts) {
			t.Errorf("%s: %v, want %v of two (%v)", c.name, got, c.doubts, s.Trusts)
		}
	}
}
