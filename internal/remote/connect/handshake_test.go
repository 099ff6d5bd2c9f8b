package connect

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"testing"
)

// TestForWhichHostsACertificateIs: as a Java client judges, tried with JDK 17's own
// HostnameChecker. Other than this library it looks at the CN of a certificate
// without names, and takes a star anywhere but in the last part.
func TestForWhichHostsACertificateIs(t *testing.T) {
	named := func(cn string, ip net.IP, names ...string) *x509.Certificate {
		c := &x509.Certificate{Subject: pkix.Name{CommonName: cn}, DNSNames: names}
		if ip != nil {
			c.IPAddresses = []net.IP{ip}
		}
		return c
	}
	for _, c := range []struct {
		name, host string
		cert       *x509.Certificate
		want       bool
	}{
		{"one of its names", "b2.lab", named("x", nil, "b1.lab", "b2.lab"), true},
		{"in other letters", "B2.Lab", named("x", nil, "b2.lab"), true},
		{"a star for one part", "b2.lab", named("x", nil, "*.lab"), true},
		{"a star for two parts", "b2.eu.lab", named("x", nil, "*.lab"), false},
		{"a star within a part", "b2.lab", named("x", nil, "b*.lab"), true},
		{"a star for nothing", "b.lab", named("x", nil, "b*.lab"), true},
		{"a star not at the beginning of the name", "b2.eu.lab", named("x", nil, "b2.*.lab"), true},
		{"two stars in a part", "ab12c.lab", named("x", nil, "a*1*c.lab"), true},
		{"a star for another beginning", "xb2.lab", named("x", nil, "b*.lab"), false},
		{"a star in the last part", "b2.lab", named("x", nil, "b2.l*"), false},
		{"nothing but a star", "lab", named("x", nil, "*"), false},
		{"an underscore, which Java refuses in a name", "b_2.lab", named("x", nil, "b_2.lab"), false},
		{"an underscore under a star", "b_2.lab", named("x", nil, "*.lab"), true},
		{"a dot at the host's end", "b2.lab.", named("x", nil, "b2.lab"), true},
		{"a dot at the name's end", "b2.lab", named("x", nil, "b2.lab."), false},
		{"a star in the CN", "b2.lab", named("b*.lab", nil), true},
		{"only the CN", "b2.lab", named("b2.lab", nil), true},
		{"only the CN, beside an address", "b2.lab", named("b2.lab", net.IPv4(10, 0, 0, 1)), true},
		{"the CN beside other names", "b2.lab", named("b2.lab", nil, "other.lab"), false},
		{"an address", "10.0.0.1", named("x", net.IPv4(10, 0, 0, 1)), true},
		{"an address as CN", "10.0.0.1", named("10.0.0.1", nil), false},
		{"an address as name", "10.0.0.1", named("x", nil, "10.0.0.1"), false},
		{"an address in brackets", "[fd00::1]", named("x", net.ParseIP("fd00::1")), true},
		{"nothing at all", "b2.lab", named("", nil), false},
	} {
		if got := Fits(c.cert, c.host); got != c.want {
			t.Errorf("%s: %s is %v, want %v", c.name, c.host, got, c.want)
		}
	}
}
