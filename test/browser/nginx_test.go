package browser

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/rehearse/lab/porttest"
)

// The host name and the path prefix in deploy/nginx/migrator.conf.
const publicHost, pathPrefix = "ops.example.com", "/migrator"

// nginx is a real nginx that runs the shipped configuration.
type nginx struct {
	address string // where it listens
	url     string // service.url
	caFile  string
	roots   *x509.CertPool
}

// installed returns the path of a tool from install-servers.sh.
func installed(t *testing.T, tool string) string {
	t.Helper()
	path, err := filepath.Abs(filepath.Join("..", "..", ".lab", tool))
	if err == nil {
		_, err = os.Stat(path)
	}
	if err != nil {
		t.Fatalf("%v: run `make chromium`", err)
	}
	return path
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startNginx changes only the port, the certificate and the upstream address of the
// shipped file, plus the given pairs of old and new text.
func startNginx(t *testing.T, upstream string, edits ...string) *nginx {
	t.Helper()
	dir := t.TempDir()
	write := func(name string, data []byte) string {
		check(t, os.WriteFile(filepath.Join(dir, name), data, 0o600))
		return filepath.Join(dir, name)
	}
	// This borrows httptest's certificate for *.example.com.
	donor := httptest.NewTLSServer(nil)
	donor.Close()
	key, err := x509.MarshalPKCS8PrivateKey(donor.TLS.Certificates[0].PrivateKey)
	check(t, err)
	n := &nginx{address: porttest.Reserve(t), roots: x509.NewCertPool()}
	n.url = "https://" + strings.Replace(n.address, "127.0.0.1", publicHost, 1) + pathPrefix
	n.roots.AddCert(donor.Certificate())
	n.caFile = write("cert.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: donor.Certificate().Raw}))

	shipped, err := os.ReadFile("../../deploy/nginx/migrator.conf")
	check(t, err)
	conf := string(shipped)
	edits = append(edits, "listen 443", "listen "+n.address, "127.0.0.1:8420", upstream, "/etc/ssl/certs/ops.example.com.pem", n.caFile,
		"/etc/ssl/private/ops.example.com.key", write("key.pem", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
	for i := 0; i < len(edits); i += 2 {
		if strings.Count(conf, edits[i]) != 1 {
			t.Fatalf("migrator.conf does not contain %q exactly once", edits[i])
		}
		conf = strings.Replace(conf, edits[i], edits[i+1], 1)
	}
	write("migrator.conf", []byte(conf))
	main := write("nginx.conf", []byte(`daemon off; master_process off; pid nginx.pid; events {}
http {
	access_log off; root nothing; log_not_found off;
	client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
	include migrator.conf;
}`))
	cmd := exec.CommandContext(t.Context(), installed(t, "nginx"), "-p", dir, "-c", main, "-e", "stderr", "-g", "error_log stderr;")
	cmd.Stderr = t.Output()
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // killed by the test's context
	limit := time.After(time.Minute)
	for {
		conn, err := net.Dial("tcp", n.address)
		if err == nil {
			check(t, conn.Close())
			return n
		}
		select {
		case <-limit:
			t.Fatalf("nginx does not listen: %v", err)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// behindNginx starts nginx in front of the service and sets service.url.
func behindNginx(n **nginx, edits ...string) func(*testService) {
	return func(s *testService) {
		*n = startNginx(s.t, s.listen, edits...)
		s.pages = config.Service{URL: (*n).url}
	}
}

// visitor is an HTTP client with a browser's cookies and Accept header.
type visitor struct {
	t      *testing.T
	client *http.Client
	header http.Header
}

// visit connects from a loopback address of its own, so that clients can be distinguished.
func (n *nginx) visit(t *testing.T, from string) *visitor {
	t.Helper()
	jar, err := cookiejar.New(nil)
	check(t, err)
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: n.roots}, DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		return dialer.DialContext(ctx, network, strings.Replace(address, publicHost, "127.0.0.1", 1))
	}}
	t.Cleanup(transport.CloseIdleConnections)
	return &visitor{t: t, client: &http.Client{Jar: jar, Transport: transport, Timeout: 2 * time.Minute}, header: http.Header{"Accept": {"text/html"}}}
}

// reply is the response at the end of all redirects.
type reply struct {
	status int
	url    *url.URL
	header http.Header
	body   string
}

// open sends a GET, or a POST if there is a form.
func (v *visitor) open(at string, form url.Values) *http.Response {
	v.t.Helper()
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	r, err := http.NewRequestWithContext(v.t.Context(), method, at, strings.NewReader(form.Encode()))
	check(v.t, err)
	r.Header = v.header.Clone()
	if form != nil {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Origin", r.URL.Scheme+"://"+r.URL.Host)
	}
	response, err := v.client.Do(r)
	check(v.t, err)
	return response
}

func (v *visitor) post(at string, form url.Values) reply {
	v.t.Helper()
	response := v.open(at, form)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	check(v.t, err)
	return reply{response.StatusCode, response.Request.URL, response.Header, string(body)}
}

func (v *visitor) get(at string) reply {
	v.t.Helper()
	return v.post(at, nil)
}
