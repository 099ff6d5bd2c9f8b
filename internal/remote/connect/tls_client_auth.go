package connect

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"migrator/internal/base/sanitize"
)

// clientConn explains why a listener rejects the client's authentication. With TLS 1.3, the
// rejection arrives after the handshake, in place of the first response.
type clientConn struct {
	*tls.Conn
	requested bool        // the listener has asked for a certificate
	withheld  string      // why none was presented
	answered  atomic.Bool // the listener has sent data, so it has accepted the client
}

func newClientConn(raw net.Conn, c *tls.Config) *clientConn {
	conn := &clientConn{}
	c.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		conn.requested = true
		chosen, withheld := chooseCertificate(request, c.Certificates)
		conn.withheld = withheld
		return chosen, nil
	}
	conn.Conn = tls.Client(raw, c)
	return conn
}

// chooseCertificate takes the first unexpired certificate that the listener would accept. Otherwise,
// it returns an empty one, because the listener's request may be optional.
func chooseCertificate(request *tls.CertificateRequestInfo, own []tls.Certificate) (chosen *tls.Certificate, withheld string) {
	withheld = "none is configured: set a keystore, or cert and key"
	for _, pair := range own {
		leaf, err := x509.ParseCertificate(pair.Certificate[0])
		if err != nil || time.Now().After(leaf.NotAfter) {
			continue
		}
		if err = request.SupportsCertificate(&pair); err == nil {
			return &pair, ""
		}
		withheld = sanitize.Line(fmt.Sprintf("it does not accept migrator's, which is issued by %s: %v", leaf.Issuer, err))
	}
	return new(tls.Certificate), withheld
}

func (c *clientConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 {
		c.answered.Store(true)
	}
	return n, c.explainRejection(err)
}

func (c *clientConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	return n, c.explainRejection(err)
}

func (c *clientConn) explainHandshake(err error, otherwise func(error) error) error {
	if c.isRejection(err) {
		return c.explainRejection(err)
	}
	return otherwise(err)
}

// isRejection also counts a reset after no certificate was presented, because a reset can discard the alert.
func (c *clientConn) isRejection(err error) bool {
	if err == nil || !c.requested || c.answered.Load() {
		return false
	}
	return strings.Contains(err.Error(), "remote error: tls:") || c.withheld != "" && (errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE))
}

func (c *clientConn) explainRejection(err error) error {
	switch {
	case !c.isRejection(err):
		return err
	case c.withheld != "":
		return fmt.Errorf("the listener requires a client certificate, but %s: %w", c.withheld, err)
	}
	return fmt.Errorf("the listener rejects migrator's client certificate: %w", err)
}
