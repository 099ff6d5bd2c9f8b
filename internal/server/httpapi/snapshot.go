package httpapi

import (
	"net/http"

	"github.com/labstack/echo/v4"
)

// snapshot answers with a path only: the archive contains secrets, so it stays on this host.
func (s *Server) snapshot(c echo.Context) error {
	taken, err := s.opts.Snapshot()
	if err != nil {
		return &problem{Status: http.StatusServiceUnavailable, Code: "snapshot", Exit: 1, Detail: "the snapshot could not be written: " + err.Error()}
	}
	s.opts.Log.Info("snapshot written", "file", taken.File, "bytes", taken.Bytes)
	return c.JSON(http.StatusOK, taken)
}
