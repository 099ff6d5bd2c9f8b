package config

import (
	"fmt"
	"net/netip"
	"net/url"
	"path"
	"regexp"
	"strings"
)

// pathPrefixPattern matches paths that need no escaping in a link or a cookie.
var pathPrefixPattern = regexp.MustCompile(`^(/[A-Za-z0-9._~@+-]+)+$`)

// serviceURL validates service.url and returns it without a trailing slash.
func (c *checker) serviceURL(at string, t text) string {
	v := strings.TrimRight(c.secureURL(at, t, "the URL at which users reach the dashboard, such as https://migrator.example.com; the login redirects there"), "/")
	if u, err := url.Parse(v); err == nil && u.Host != "" && u.Path != "" {
		if prefix := u.EscapedPath(); !pathPrefixPattern.MatchString(prefix) || path.Clean(prefix) != prefix {
			c.add(at, "the path %q cannot be used as a prefix: use letters, digits and . _ ~ @ + - between single slashes, such as /tools/migrator", prefix)
		}
	}
	return v
}

func (c *checker) trustedProxies(at string, t texts) []netip.Prefix {
	values, _ := c.items(at, t.listed(), "[10.0.4.7, 10.0.5.0/24]")
	var out []netip.Prefix
	for i, v := range values {
		network, err := netip.ParsePrefix(v)
		if addr, addrErr := netip.ParseAddr(v); addrErr == nil {
			network, err = addr.Unmap().Prefix(addr.Unmap().BitLen())
		}
		if err != nil {
			c.add(fmt.Sprintf("%s[%d]", at, i), "%q is not an IP address or a CIDR range, such as 10.0.4.7 or 10.0.5.0/24", v)
			continue
		}
		out = append(out, network.Masked())
	}
	return out
}

// parseHTTPURL accepts an http or https URL with a host.
func parseHTTPURL(text string) (u *url.URL, ok bool) {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return nil, false
	}
	return u, u.Scheme == "http" || u.Scheme == "https"
}
