package httpapi

import (
	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
)

type applications struct {
	Applications []status.WatchedApplication `json:"applications"`
}

// applications is not part of the status, because a large cluster has thousands.
func (s *Server) applications(c echo.Context, m Machine, _ string) error {
	return answer(c, applications{m.Status().Applications.List()})
}
