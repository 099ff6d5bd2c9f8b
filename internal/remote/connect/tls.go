package connect

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"

	"migrator/internal/config"
)

// dialLimit is how long one connection may take to open, its TLS included.
const dialLimit = 5 * time.Second

// dialer opens connections with what t says. Its files are read when the first
// connection is made and again when one has changed: a renewed certificate
// needs no restart, and a missing one is an unknown fact and not the end.
type dialer struct {
	t *config.TLS

	mu    sync.Mutex
	stamp string // of the files as they were read
	base  *tls.Config
}

// Dial connects to host:port; the host is verified by name unless t says not to.
func (d *dialer) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	c, err := d.config(ctx)
	if err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	if err := d.ended(c); err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, dialLimit) // begins when the passwords of the stores are there
	defer cancel()
	var plain net.Dialer
	raw, err := plain.DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	if c.ServerName == "" {
		if c.ServerName, _, err = net.SplitHostPort(addr); err != nil {
			return nil, errors.Join(err, raw.Close())
		}
	}
	if !d.t.NoHostCheck {
		verifyAsJava(c)
	}
	conn := newClientConn(raw, c)
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("TLS handshake with %s: %w", addr, conn.explainHandshake(err, d.explain)), raw.Close())
	}
	return conn, nil
}

// ended says that all of our own certificates are over. The other side would say so only
// after the handshake, in the middle of the first answer (TLS 1.3).
func (d *dialer) ended(c *tls.Config) (expired error) {
	for _, own := range c.Certificates {
		cert, err := x509.ParseCertificate(own.Certificate[0])
		if err != nil || !time.Now().After(cert.NotAfter) {
			return err
		}
		expired = fmt.Errorf("migrator's client certificate %s expired on %s: renew it; no restart is needed", d.t.Cert+d.t.Keystore, cert.NotAfter.UTC().Format(time.RFC3339))
	}
	return expired
}

// config gives a copy for one connection.
func (d *dialer) config(ctx context.Context) (*tls.Config, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	stamp := stampOf(d.t)
	if d.base == nil || stamp != d.stamp {
		base, err := build(ctx, d.t)
		if err != nil {
			return nil, err
		}
		d.base, d.stamp = base, stamp
	}
	return d.base.Clone(), nil
}

func build(ctx context.Context, t *config.TLS) (*tls.Config, error) {
	roots, err := trusted(ctx, t)
	if err != nil {
		return nil, err
	}
	certs, err := own(ctx, t)
	if err != nil {
		return nil, err
	}
	out := &tls.Config{RootCAs: roots, ServerName: t.ServerName, MinVersion: tls.VersionTLS12, CipherSuites: cipherSuites(), Certificates: certs}
	if t.NoHostCheck {
		// The library knows no chain check without a name check: it is switched
		// off as a whole, and the chain is verified here.
		out.InsecureSkipVerify = true
		out.VerifyConnection = func(s tls.ConnectionState) error {
			_, err := verifyChain(s, roots)
			return err
		}
	}
	return out, nil
}

func verifyChain(s tls.ConnectionState, roots *x509.CertPool) ([][]*x509.Certificate, error) {
	if len(s.PeerCertificates) == 0 {
		return nil, errors.New("the server presented no certificate")
	}
	between := poolOf(s.PeerCertificates[1:])
	return s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between})
}

// explain says which file the failure is about.
func (d *dialer) explain(err error) error {
	var unknown x509.UnknownAuthorityError
	var host x509.HostnameError
	var record tls.RecordHeaderError
	switch {
	case errors.As(err, &unknown) && strings.Contains(err.Error(), "insecure algorithm"):
		return fmt.Errorf("the server certificate is signed with SHA-1 or MD5, which migrator does not accept; reissue it with SHA-256: %w", err)
	case errors.As(err, &unknown):
		from := "the system trust store"
		if d.t.CA+d.t.Truststore != "" {
			from = d.t.CA + d.t.Truststore
		} else if d.t.InlineCA != nil {
			from = d.t.InlineCA.String()
		}
		return fmt.Errorf("the server certificate is not signed by a CA in %s: %w", from, err)
	case errors.As(err, &host):
		return fmt.Errorf("%w; if the cluster has an empty ssl.endpoint.identification.algorithm, set host_check: false", err)
	case strings.Contains(err.Error(), "protocol version"):
		return fmt.Errorf("%w; migrator requires TLS 1.2 or 1.3: add one of them to the listener's ssl.enabled.protocols", err)
	case strings.Contains(err.Error(), "handshake failure"):
		return fmt.Errorf("%w; the listener probably shares no cipher suite with migrator, which does not support DHE: add an ECDHE suite to its ssl.cipher.suites", err)
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET):
		return fmt.Errorf("the connection was closed without a response, which is typical of a listener without TLS: %w", err)
	case errors.As(err, &record):
		return fmt.Errorf("the listener does not use TLS: %w", err)
	}
	return err
}

// stampOf changes when one of the files does.
func stampOf(t *config.TLS) string {
	files := []string{t.CA, t.Cert, t.Key, t.Truststore, t.Keystore}
	for _, inline := range []*config.SecretSource{t.InlineCA, t.InlineCert} {
		if inline != nil {
			files = append(files, inline.File)
		}
	}
	return stampOfFiles(files...)
}

func stampOfFiles(files ...string) string {
	out := ""
	for _, path := range files {
		if path == "" {
			continue
		}
		info, err := os.Stat(path)
		if err != nil {
			out += path + " absent;"
			continue
		}
		out += fmt.Sprintf("%s %d %d;", path, info.Size(), info.ModTime().UnixNano())
	}
	return out
}

// Client is what t says, for a connection that a caller makes; nil trusts the system's
// authorities.
func Client(ctx context.Context, t *config.TLS) (*tls.Config, error) {
	if t == nil {
		t = &config.TLS{}
	}
	out, err := build(ctx, t)
	if err != nil {
		return nil, fmt.Errorf("tls: %w", err)
	}
	return out, nil
}
