package lab_test

import (
	"bytes"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"golang.org/x/oauth2/clientcredentials"

	"migrator/internal/configgen"
	"migrator/internal/rehearse/lab"
	"migrator/internal/remote/connect/kdctest"
)

// corpusServers are a broker, a KDC and an identity provider.
type corpusServers struct {
	kdc    *kdctest.KDC
	tokens tokenRecorder
	values map[string]string // of the placeholders
}

func startCorpusServers(t *testing.T) *corpusServers {
	t.Helper()
	s := &corpusServers{kdc: kdctest.Start(t)}
	closed, release, err := lab.ReservePort()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = release() }) // the port was never used
	s.values = map[string]string{"STORES": t.TempDir(), "KEYTABS": s.kdc.Dir, "KDC": s.kdc.Address,
		"UDP_KDC": relayUDP(t, s.kdc.Address), "CLOSED": fmt.Sprintf("127.0.0.1:%d", closed)}
	runScript(t, `sh "$1/stores.sh" "$2"`, corpusDir, s.values["STORES"])
	s.kdc.Add("migrator", "migrator.keytab", time.Hour)
	s.kdc.Add("kafka/localhost", "kafka.keytab", time.Hour)
	s.kdc.Admin("modprinc", "-requires_preauth", "kafka/localhost") // or it would reject clients without preauthentication
	s.kdc.Admin("setstr", "krbtgt/"+kdctest.Realm, "session_enctypes", "aes256-cts,aes128-cts,aes256-sha2,rc4-hmac")
	s.kdc.Admin("addprinc", "-randkey", "legacy/localhost")
	s.kdc.Admin("ktadd", "-k", filepath.Join(s.kdc.Dir, "legacy.keytab"), "-e", "arcfour-hmac:normal", "legacy/localhost")
	s.kdc.Admin("setstr", "legacy/localhost", "session_enctypes", "rc4-hmac")
	s.startIdentityProvider(t)
	s.startBroker(t)
	s.createUsers(t)
	return s
}

// startBroker adds a placeholder for the address of each listener.
func (s *corpusServers) startBroker(t *testing.T) {
	t.Helper()
	text, err := os.ReadFile(corpusDir + "/server.properties")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.ReplaceAll(fillPlaceholders(t, string(text), s.values), "\\\n", ""), "\n")
	lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" || line[0] == '#' })
	krb5Conf := filepath.Join(s.kdc.Dir, "broker.conf")
	write(t, krb5Conf, fmt.Sprintf("[libdefaults]\ndefault_realm = %[1]s\nallow_weak_crypto = true\n[realms]\n%[1]s = {\nkdc = %[2]s\n}\n", kdctest.Realm, s.kdc.Address))
	c := startCluster(t, lab.Options{Brokers: 1, Controllers: 1, MorePorts: strings.Count(string(text), "{port")/2 - 1, ExtraBroker: lines,
		JVM: []string{"-Djava.security.krb5.conf=" + krb5Conf, javaSecurityOption(t)}})
	text, readErr := os.ReadFile(c.PropertiesPath(1))
	properties, err := configgen.Parse(text)
	if err := errors.Join(readErr, err); err != nil {
		t.Fatal(err)
	}
	for _, listener := range properties.List("advertised.listeners") {
		name, address, _ := strings.Cut(listener, "://")
		s.values[name] = address
	}
}

// createUsers also creates a topic, which only the expected principals may see.
func (s *corpusServers) createUsers(t *testing.T) {
	t.Helper()
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(s.values["SASL"]), kgo.SASL(plain.Auth{User: "migrator", Pass: password("migrator")}.AsMechanism()))
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	for _, mechanism := range []kadm.ScramMechanism{kadm.ScramSha256, kadm.ScramSha512} {
		altered, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: "migrator", Mechanism: mechanism, Iterations: 4096, Password: password("migrator")}})
		if err := errors.Join(err, altered.Error()); err != nil {
			t.Fatal(err)
		}
	}
	token, tokenErr := admin.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{})
	_, err = admin.CreateTopic(t.Context(), 1, 1, nil, "visible")
	if err := errors.Join(tokenErr, err); err != nil {
		t.Fatal(err)
	}
	s.values["TOKEN_ID"], s.values["TOKEN_HMAC"] = token.TokenID, base64.StdEncoding.EncodeToString(token.HMAC)
}

// startIdentityProvider puts an HTTP and an HTTPS proxy in front of the provider.
func (s *corpusServers) startIdentityProvider(t *testing.T) {
	t.Helper()
	issuer := startTokenProvider(t, "migrator", "node")
	target, urlErr := url.Parse(issuer)
	pem := filepath.Join(s.values["STORES"], "broker.pem")
	certificate, certErr := tls.LoadX509KeyPair(pem, pem)
	token, err := (&clientcredentials.Config{ClientID: "node", ClientSecret: password("node"), TokenURL: issuer + "/token"}).Token(t.Context())
	if err := errors.Join(urlErr, certErr, err); err != nil {
		t.Fatal(err)
	}
	s.tokens.next = httputil.NewSingleHostReverseProxy(target)
	open, secure := httptest.NewServer(&s.tokens), httptest.NewUnstartedServer(&s.tokens)
	secure.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
	secure.StartTLS()
	t.Cleanup(open.Close)
	t.Cleanup(secure.Close)
	s.values["ISSUER"], s.values["HTTP_IDP"], s.values["HTTPS_IDP"], s.values["JWT"] = issuer, open.URL, secure.URL, token.AccessToken
}

// tokenRecorder keeps the parameters of the last token request.
type tokenRecorder struct {
	next http.Handler
	last atomic.Value
}

func (r *tokenRecorder) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, _ := io.ReadAll(request.Body) // the provider rejects a damaged request
	form, _ := url.ParseQuery(string(body))
	form.Del("client_id") // the credentials may be in the header or in the body
	form.Del("client_secret")
	r.last.Store(form.Encode())
	request.Body = io.NopCloser(bytes.NewReader(body))
	r.next.ServeHTTP(w, request)
}

func (r *tokenRecorder) take() string {
	last, _ := r.last.Swap("").(string)
	return last
}

// relayUDP returns an address at which the KDC is reachable only over UDP, as behind a firewall.
func relayUDP(t *testing.T, kdc string) string {
	t.Helper()
	port, release, err := lab.ReservePort()
	if err != nil {
		t.Fatal(err)
	}
	front, frontErr := net.ListenPacket("udp", fmt.Sprintf("127.0.0.1:%d", port))
	back, err := net.Dial("udp", kdc)
	if err := errors.Join(frontErr, err); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = errors.Join(front.Close(), back.Close(), release()) })
	go func() {
		packet := make([]byte, 1<<16)
		for {
			n, client, err := front.ReadFrom(packet)
			if err != nil {
				return
			}
			_, _ = back.Write(packet[:n]) // a lost packet fails the case
			n, _ = back.Read(packet)
			_, _ = front.WriteTo(packet[:n], client)
		}
	}()
	return front.LocalAddr().String()
}
