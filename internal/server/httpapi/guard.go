package httpapi

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"github.com/labstack/echo/v4"

	"migrator/internal/base/buildinfo"
)

// healthPath needs no token: whoever watches the process has none.
const healthPath = "/healthz"

// loopback says that only this machine reaches the host. An empty host is every
// interface.
func loopback(host string) bool {
	if strings.EqualFold(host, "localhost") {
		return true
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && ip.Unmap().IsLoopback()
}

// recovering turns a panic of a handler into an answer: the loops go on.
func (s *Server) recovering(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) (err error) {
		defer func() {
			if cause := recover(); cause != nil {
				s.opts.Log.Error("a request handler panicked", "path", c.Request().URL.Path, "cause", fmt.Sprint(cause))
				err = &problem{Status: http.StatusInternalServerError, Code: "internal", Exit: 1, Detail: "this request failed; the migration is not affected"}
			}
		}()
		return next(c)
	}
}

func headers(next echo.HandlerFunc) echo.HandlerFunc {
	release := buildinfo.Current().Release
	return func(c echo.Context) error {
		h := c.Response().Header()
		h.Set("Content-Security-Policy", "default-src 'self'; base-uri 'none'; frame-ancestors 'none'; form-action 'self'; object-src 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin") // with no-referrer, browsers submit forms with Origin: null
		h.Set("Cache-Control", "no-store")
		h.Set("Migrator-Release", release) // the CLI warns if its own differs
		return next(c)
	}
}

// knownHost refuses other names for a loopback address: a page of somebody else
// whose name resolves to 127.0.0.1 (DNS rebinding) would count as same-origin.
func (s *Server) knownHost(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		host := c.Request().Host
		if h, _, err := net.SplitHostPort(host); err == nil {
			host = h
		}
		if s.local && !loopback(strings.Trim(host, "[]")) && !s.public.hasHost(host) {
			return &problem{Status: http.StatusMisdirectedRequest, Code: "host", Exit: 2,
				Detail: "this service listens on loopback and accepts only the host names localhost, 127.0.0.1, ::1 and the one in service.url. Behind a reverse proxy, set service.url in migrations.yaml"}
		}
		return next(c)
	}
}

// sameOrigin refuses posts that another site's page sends with this browser.
func (s *Server) sameOrigin(next echo.HandlerFunc) echo.HandlerFunc {
	guard := http.NewCrossOriginProtection()
	return func(c echo.Context) error {
		// A proxy may rewrite Host, which the guard compares with Origin.
		fromPublicURL := s.public.origin != "" && c.Request().Header.Get("Origin") == s.public.origin
		if err := guard.Check(c.Request()); err != nil && !fromPublicURL {
			return &problem{Status: http.StatusForbidden, Code: "cross-origin", Exit: 3, Detail: "cross-origin requests are rejected; nothing was changed"}
		}
		return next(c)
	}
}
