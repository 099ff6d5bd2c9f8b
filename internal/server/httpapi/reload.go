package httpapi

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"migrator/internal/config"
)

// CheckUsers rejects users that SetUsers must not get.
func (s *Server) CheckUsers(users []config.User) error {
	if len(users) == 0 && !s.door.Load().open() && s.opts.Token.Empty() && s.opts.Pages.Login == nil {
		return errors.New("no user would be left, which turns authentication off; that requires a restart")
	}
	return nil
}

// SetUsers replaces the users. Event streams end, so that their clients authenticate again
// and follow added clusters.
func (s *Server) SetUsers(users []config.User) {
	close(s.door.Swap(newAuthenticator(s.opts.Token, users, s.opts.Now, s.opts.Log)).replaced)
}

// Reloaded records the result of a reload for the metrics.
func (s *Server) Reloaded(ok bool) { s.reloadFailed.Store(!ok) }

func (s *Server) reloadGauge() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "migrator_config_last_reload_successful",
		Help: "0 if the latest reload of migrations.yaml was rejected, otherwise 1."}, func() float64 { return flag(!s.reloadFailed.Load()) })
}
