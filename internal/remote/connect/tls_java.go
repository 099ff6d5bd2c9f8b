package connect

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"slices"
	"strings"
)

// cipherSuites adds those that Java enables for TLS 1.2 and Go does not. Go still prefers its own.
func cipherSuites() []uint16 {
	ids := []uint16{tls.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256, tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, tls.TLS_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_RSA_WITH_AES_256_GCM_SHA384,
		tls.TLS_RSA_WITH_AES_128_CBC_SHA256, tls.TLS_RSA_WITH_AES_128_CBC_SHA, tls.TLS_RSA_WITH_AES_256_CBC_SHA}
	for _, suite := range tls.CipherSuites() {
		ids = append(ids, suite.ID)
	}
	return ids
}

// verifyAsJava also accepts the hostname in the common name of a certificate without DNS names.
// Kafka's documentation long had keytool create such certificates.
func verifyAsJava(c *tls.Config) {
	c.InsecureSkipVerify = true // replaced by the checks below
	c.VerifyConnection = func(s tls.ConnectionState) error {
		chains, err := verifyChain(s, c.RootCAs)
		if err != nil {
			return err
		}
		leaf := s.PeerCertificates[0]
		err = leaf.VerifyHostname(c.ServerName)
		if errors.As(err, new(x509.HostnameError)) && len(leaf.DNSNames) == 0 && net.ParseIP(c.ServerName) == nil &&
			slices.ContainsFunc(chains, func(chain []*x509.Certificate) bool { return mayCertify(chain, c.ServerName) }) {
			if named := (x509.Certificate{DNSNames: []string{leaf.Subject.CommonName}}); named.VerifyHostname(c.ServerName) == nil {
				return nil
			}
		}
		return err
	}
}

// mayCertify applies a chain's name constraints to a host. Go applies them only to DNS names.
func mayCertify(chain []*x509.Certificate, host string) bool {
	within := func(domain string) bool {
		if domain == "" || domain[0] == '.' {
			return strings.HasSuffix(strings.ToLower(host), strings.ToLower(domain))
		}
		return strings.HasSuffix("."+strings.ToLower(host), "."+strings.ToLower(domain))
	}
	return !slices.ContainsFunc(chain, func(ca *x509.Certificate) bool {
		return slices.ContainsFunc(ca.ExcludedDNSDomains, within) || len(ca.PermittedDNSDomains) > 0 && !slices.ContainsFunc(ca.PermittedDNSDomains, within)
	})
}
