package httpapi

import (
	"context"
	"net/http"

	"github.com/labstack/echo/v4"
	"github.com/prometheus/client_golang/prometheus"

	"migrator/internal/config"
)

// SetGrants replaces the users and the roles of logins. Event streams end, so that their clients
// authenticate again and follow added clusters.
func (s *Server) SetGrants(g config.Grants) {
	if g.Login != nil {
		s.sessions.provider.SetRoles(g.Login.Roles)
	}
	door := newAuthenticator(s.opts.Token, g, s.opts.Now, s.opts.Log)
	close(s.door.Swap(door).replaced)
	s.sessions.store.setPolicy(door.policy)
}

// withToken runs a request as a token's user. A read, such as a long poll, ends when the token is revoked.
func (s *Server) withToken(c echo.Context, door *authenticator, who caller, next echo.HandlerFunc) error {
	c.Set(callerKey, who)
	if c.Request().Method != http.MethodGet || who.grant == "" {
		return next(c)
	}
	ctx, cancel := context.WithCancelCause(c.Request().Context())
	defer cancel(nil)
	go func() {
		for door.grants.Allows(who.name, who.grant, who.role) {
			select {
			case <-ctx.Done():
				return
			case <-door.replaced:
				door = s.door.Load()
			}
		}
		cancel(errSessionEnded)
	}()
	c.SetRequest(c.Request().WithContext(ctx))
	return next(c)
}

// Reloaded records the result of a reload for the metrics.
func (s *Server) Reloaded(ok bool) { s.reloadFailed.Store(!ok) }

func (s *Server) reloadGauge() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "migrator_config_last_reload_successful",
		Help: "0 if the latest reload of migrations.yaml was rejected, otherwise 1."}, func() float64 { return flag(!s.reloadFailed.Load()) })
}
