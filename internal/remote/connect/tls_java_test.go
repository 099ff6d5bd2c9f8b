package connect

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"math/big"
	"testing"
	"time"
)

func TestVerifyAsJava_AppliesNameConstraintsToTheCommonName(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	issue := func(cert, issuer *x509.Certificate) *x509.Certificate {
		cert.SerialNumber, cert.NotAfter = big.NewInt(1), time.Now().Add(time.Hour)
		der, err := x509.CreateCertificate(nil, cert, issuer, key.Public(), key)
		if err == nil {
			cert, err = x509.ParseCertificate(der)
		}
		if err != nil {
			t.Fatal(err)
		}
		return cert
	}
	ca := &x509.Certificate{Subject: pkix.Name{CommonName: "CA"}, IsCA: true, BasicConstraintsValid: true, PermittedDNSDomains: []string{"dev.example"}, ExcludedDNSDomains: []string{".lab.dev.example"}}
	ca = issue(ca, ca)
	roots := x509.NewCertPool()
	roots.AddCert(ca)
	for host, accepted := range map[string]bool{"b1.dev.example": true, "b1.prod.example": false, "b1.otherdev.example": false, "b1.lab.dev.example": false} {
		c := &tls.Config{RootCAs: roots, ServerName: host}
		verifyAsJava(c)
		leaf := issue(&x509.Certificate{Subject: pkix.Name{CommonName: host}}, ca)
		if err := c.VerifyConnection(tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}); (err == nil) != accepted {
			t.Errorf("%s: %v", host, err)
		}
	}
}
