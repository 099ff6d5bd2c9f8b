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
func (s *Server) proof(_ echo.Context, m Machine, _ *web.Notice) (string, framed, error) {
	return "proof", new(web.NewProof(m.Status(), m.Series(), s.opts.Now())), nil
}
