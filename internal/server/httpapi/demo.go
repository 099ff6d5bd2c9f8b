package httpapi

import (
	"net/http"
	"net/url"

	"github.com/labstack/echo/v4"

	"migrator/web"
)

// Simulator injects faults into the clusters of `migrator demo`.
type Simulator interface {
	Panel(name string) web.FaultPanel
	Inject(name, fault string) error
}

// faultsPath exists only in the demo, and is not part of the API.
const faultsPath = "/demo/:name/faults"

func (s *Server) injectFault(c echo.Context) error {
	_, name, err := s.machine(c)
	if err != nil {
		return err
	}
	if err := s.opts.Simulator.Inject(name, c.FormValue("kind")); err != nil {
		return &problem{Status: http.StatusUnprocessableEntity, Code: "no-fault", Exit: 3, Detail: "the fault was not injected: " + err.Error()}
	}
	return s.redirect(c, http.StatusSeeOther, "/?name="+url.QueryEscape(name))
}
