package httpapi

import (
	"net/http"
	"time"

	"github.com/labstack/echo/v4"
)

// diagnosisTimeout outlasts a check that waits for dead hosts, and ends before the client gives up.
const diagnosisTimeout = 170 * time.Second

func (s *Server) diagnose(c echo.Context) error {
	ctx, cancel := s.bounded(c.Request().Context(), diagnosisTimeout)
	defer cancel()
	result, known := s.service.Diagnose(ctx, c.Param("name"))
	if !known {
		return unknownName(c.Param("name"))
	}
	return c.JSON(http.StatusOK, result)
}
