package httpapi

import (
	"net/http"

	"github.com/labstack/echo/v4"

	"migrator/web"
)

// audit compares ZooKeeper with the metadata log now. That they differ is an
// answer, not an error.
func (s *Server) audit(c echo.Context, m Machine, _ string) error {
	ctx, cancel := s.bounded(c.Request().Context(), commandLimit)
	defer cancel()
	return c.JSON(http.StatusOK, m.Audit(ctx))
}

// compare is the audit as a page. It answers only a form, because it reads both stores in full.
func (s *Server) compare(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	ctx, cancel := s.bounded(c.Request().Context(), commandLimit)
	defer cancel()
	audit := m.Audit(ctx)
	return "compare-page", new(web.NewComparePage(m.Status(), audit, n, s.opts.Now())), nil
}
