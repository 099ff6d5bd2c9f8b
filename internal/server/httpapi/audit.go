package httpapi

import (
	"net/http"

	"github.com/labstack/echo/v4"
)

// audit compares ZooKeeper with the metadata log now. That they differ is an
// answer, not an error.
func (s *Server) audit(c echo.Context) error {
	m, _, err := s.machine(c)
	if err != nil {
		return err
	}
	ctx, cancel := s.bounded(c.Request().Context(), commandLimit)
	defer cancel()
	return c.JSON(http.StatusOK, m.Audit(ctx))
}
