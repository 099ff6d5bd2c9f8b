package connect

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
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
		if err := verifyChain(s, c.RootCAs); err != nil {
			return err
		}
		leaf := s.PeerCertificates[0]
		err := leaf.VerifyHostname(c.ServerName)
		if errors.As(err, new(x509.HostnameError)) && len(leaf.DNSNames) == 0 && net.ParseIP(c.ServerName) == nil {
			if named := (x509.Certificate{DNSNames: []string{leaf.Subject.CommonName}}); named.VerifyHostname(c.ServerName) == nil {
				return nil
			}
		}
		return err
	}
}
