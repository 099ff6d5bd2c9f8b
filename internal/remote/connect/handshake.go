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
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"migrator/internal/config"
)

// Presented is what a TLS listener shows whoever calls it.
type Presented struct {
	Chain []*x509.Certificate // the listener's own first, as it sent them
	// Failure says why no certificate came.
	Failure error
}

// Look begins TLS with addr (host:port) as the user t (may be nil), takes
// whatever certificate it is shown, and sends nothing more. A listener that
// refuses our certificate, or wants one where we have none, has shown its own
// before. The error says why there was no connection at all, without the address:
// for many listeners it is the same.
func Look(ctx context.Context, t *config.TLS, addr string) (Presented, error) {
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return Presented{}, err
	}
	var dialer net.Dialer
	raw, err := dialer.DialContext(ctx, "tcp", addr)
	if err != nil {
		return Presented{}, bare(err)
	}
	var out Presented
	conn := tls.Client(raw, looking(ctx, t, host, &out))
	if err := conn.HandshakeContext(ctx); err == nil {
		// Whatever the other side says to the farewell, its certificate is seen.
		_ = conn.Close()
		return out, nil
	} else if len(out.Chain) == 0 {
		out.Failure = inWords(err)
	}
	_ = raw.Close()
	return out, nil
}

func bare(err error) error {
	var name *net.DNSError
	var dial *net.OpError
	switch {
	case errors.As(err, &name):
		return errors.New(name.Err)
	case errors.As(err, &dial):
		return dial.Err
	}
	return err
}

// looking offers everything that the library knows, old things too: whether
// nodes agree among themselves is for them to say.
func looking(ctx context.Context, t *config.TLS, host string, out *Presented) *tls.Config {
	c := &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS10, ServerName: host}
	for _, s := range append(tls.CipherSuites(), tls.InsecureCipherSuites()...) {
		c.CipherSuites = append(c.CipherSuites, s.ID)
	}
	c.VerifyConnection = func(s tls.ConnectionState) error {
		out.Chain = s.PeerCertificates
		return nil
	}
	if t == nil {
		return c
	}
	// With our own certificate a node that demands one has no reason to refuse us.
	if pairs, err := own(ctx, t); err == nil {
		c.Certificates = pairs
	}
	return c
}

func inWords(err error) error {
	var record tls.RecordHeaderError
	var network net.Error
	switch {
	case errors.As(err, &record):
		return fmt.Errorf("the listener does not use TLS: %w", err)
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET):
		return errors.New("the connection was closed without a response, which is typical of a listener without TLS")
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded), errors.As(err, &network) && network.Timeout():
		return fmt.Errorf("the TLS handshake timed out after %s", dialLimit)
	}
	return err
}

// Name is the subject of a certificate, written as Java does (RFC 2253).
func Name(c *x509.Certificate) (string, error) { return subject(c.RawSubject) }

// Issuer is who signed it, written likewise.
func Issuer(c *x509.Certificate) (string, error) { return subject(c.RawIssuer) }

// Fits says whether Java's client takes a certificate for a host's: an address
// must be among the addresses, a name among the names, and only a certificate
// without any name is judged by the CN of its subject (JDK 17, HostnameChecker).
func Fits(c *x509.Certificate, host string) bool {
	host = strings.Trim(host, "[]")
	if net.ParseIP(host) != nil {
		return c.VerifyHostname(host) == nil
	}
	names := c.DNSNames
	if len(names) == 0 {
		names = []string{c.Subject.CommonName}
	}
	return slices.ContainsFunc(names, func(name string) bool { return covers(strings.ToLower(name), strings.ToLower(host)) })
}

// strictName is what Java takes for a host's name in a certificate; an underscore
// is in none.
var strictName = regexp.MustCompile(`^[a-z0-9*](?:[a-z0-9*-]*[a-z0-9*])?(?:\.[a-z0-9*](?:[a-z0-9*-]*[a-z0-9*])?)*$`)

// covers: a star stands for any letters within one part, and the last part has none.
func covers(name, host string) bool {
	parts, given := strings.Split(name, "."), strings.Split(strings.TrimSuffix(host, "."), ".")
	if !strictName.MatchString(name) || len(parts) != len(given) || strings.Contains(parts[len(parts)-1], "*") {
		return false
	}
	for i, part := range parts {
		if ok, err := path.Match(part, given[i]); !ok || err != nil {
			return false
		}
	}
	return true
}

// Doubt says why an authority of pool (nil: the system's) has not signed the
// first certificate of a chain; nil when one has, or when that cannot be told.
// Dates and names are not judged here.
func Doubt(chain []*x509.Certificate, pool *x509.CertPool) error {
	between := poolOf(chain[1:])
	leaf := chain[0]
	at := leaf.NotBefore.Add(leaf.NotAfter.Sub(leaf.NotBefore) / 2)
	_, err := leaf.Verify(x509.VerifyOptions{Roots: pool, Intermediates: between, CurrentTime: at, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	var unknown x509.UnknownAuthorityError
	if !errors.As(err, &unknown) {
		return nil
	}
	// Java takes SHA-1 from authorities of one's own, which this library calls unknown.
	for _, c := range chain {
		switch c.SignatureAlgorithm {
		case x509.SHA1WithRSA, x509.DSAWithSHA1, x509.ECDSAWithSHA1, x509.MD5WithRSA:
			return nil
		}
	}
	return unknown
}

// Distrust says why what t trusts does not cover a chain; empty when it does.
func Distrust(ctx context.Context, t *config.TLS, chain []*x509.Certificate) (string, error) {
	pool, err := trusted(ctx, t)
	if err != nil {
		return "", err
	}
	if err := Doubt(chain, pool); err != nil {
		return (&dialer{t: t}).explain(err).Error(), nil
	}
	return "", nil
}
