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
	Start(name string, node int32) error
	Tour() web.Tour
	// Inspect returns, as a JSON value, what commands would read directly from a real cluster.
	Inspect(name string) any
}

// These routes exist only in the demo, and are not part of the API.
const (
	faultsPath     = "/demo/:name/faults"
	startPath      = "/demo/:name/start"
	inspectionPath = "/demo/:name/inspection"
)

func (s *Server) injectFault(c echo.Context, _ Machine, name string) error {
	if err := s.opts.Simulator.Inject(name, c.FormValue("kind")); err != nil {
		return &problem{Status: http.StatusUnprocessableEntity, Code: "no-fault", Exit: 3, Detail: "the fault was not injected: " + err.Error()}
	}
	return s.redirect(c, http.StatusSeeOther, "/?name="+url.QueryEscape(name))
}

func (s *Server) startSimulated(c echo.Context, _ Machine, name string) error {
	o, err := readOrder(c)
	if err != nil {
		return err
	}
	if o.Node == nil {
		return usage("specify the node to start")
	}
	if err := s.opts.Simulator.Start(name, *o.Node); err != nil {
		return usage("%v", err)
	}
	return c.NoContent(http.StatusNoContent)
}

func (s *Server) inspect(c echo.Context, _ Machine, name string) error {
	return answer(c, s.opts.Simulator.Inspect(name))
}
