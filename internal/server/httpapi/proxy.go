package httpapi

import (
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/labstack/echo/v4"

	"migrator/internal/config"
)

// publicURL is service.url: where users reach the service, usually through a
// reverse proxy. The zero value means that service.url is not set.
type publicURL struct {
	origin string // scheme://host[:port]
	host   string // without the port
	prefix string // path without a trailing slash; empty at the root
	secure bool
}

func parsePublicURL(text string) (publicURL, error) {
	if text == "" {
		return publicURL{}, nil
	}
	u, err := url.Parse(text)
	if err != nil {
		return publicURL{}, fmt.Errorf("service.url: %w", err)
	}
	return publicURL{origin: u.Scheme + "://" + strings.ToLower(u.Host), host: u.Hostname(), prefix: strings.TrimRight(u.Path, "/"), secure: u.Scheme == "https"}, nil
}

func (p publicURL) hasHost(host string) bool {
	return p.host != "" && strings.EqualFold(host, p.host)
}

// remote reports whether users on other hosts can reach the URL.
func (p publicURL) remote() bool { return p.host != "" && !loopback(p.host) }

// clientAddress trusts X-Forwarded-For from service.trusted_proxies, and from this
// host if service.url implies a proxy. Any other sender could forge the header.
func clientAddress(public publicURL, cfg config.Service) echo.IPExtractor {
	if !public.remote() && len(cfg.TrustedProxies) == 0 {
		return echo.ExtractIPDirect()
	}
	trust := []echo.TrustOption{echo.TrustLoopback(public.remote()), echo.TrustLinkLocal(false), echo.TrustPrivateNet(false)}
	for _, p := range cfg.TrustedProxies {
		trust = append(trust, echo.TrustIPRange(&net.IPNet{IP: p.Addr().AsSlice(), Mask: net.CIDRMask(p.Bits(), p.Addr().BitLen())}))
	}
	return echo.ExtractIPFromXFFHeader(trust...)
}

// stripPrefix serves every route both with and without the path prefix, so that a
// proxy may keep or remove it and direct clients need not know it. The prefix is
// removed only in front of a route, because it may itself look like one (/api).
func (s *Server) stripPrefix(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		u, prefix := c.Request().URL, s.public.prefix
		rest, found := strings.CutPrefix(u.Path, prefix)
		switch {
		case prefix == "" || !found:
		case rest == "" && !s.routeRoots[u.Path]:
			u.Path, u.RawPath = "/", ""
		case strings.HasPrefix(rest, "/") && s.routeRoots[firstSegment(rest)]:
			u.Path, u.RawPath = rest, strings.TrimPrefix(u.RawPath, prefix)
		}
		return next(c)
	}
}

// firstSegment returns /api for /api/v1/events.
func firstSegment(path string) string {
	segment, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return "/" + segment
}

// redirect sends the browser to a path of this service.
func (s *Server) redirect(c echo.Context, status int, path string) error {
	return c.Redirect(status, s.public.prefix+path)
}
