package httpapi

import (
	"github.com/labstack/echo/v4"

	"migrator/internal/history/series"
	"migrator/web"
)

type curves struct {
	Name string `json:"name"`
	series.Curves
}

func (s *Server) series(c echo.Context) error {
	m, name, err := s.machine(c)
	if err != nil {
		return err
	}
	return answer(c, curves{name, m.Series()})
}

// proof is the page of the same. It has no form, so no notice comes back to it.
func (s *Server) proof(c echo.Context, m Machine, _ *web.Notice) (string, framed, error) {
	shown, err := web.ParseTimeRange(c.QueryParams())
	if err != nil {
		return "", nil, usage("%v", err)
	}
	now := m.Status()
	events, err := s.did(now.Name)
	if err != nil { // the charts do not depend on the journal, and the status reports its failure
		s.opts.Log.Debug("read the events of the soak", "cluster", now.Name, "error", err.Error())
	}
	return "proof", new(web.NewProof(now, m.Series(), events, shown, s.opts.Now())), nil
}
