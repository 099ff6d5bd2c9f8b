package httpapi

import (
	"mime"
	"net/http"

	"github.com/labstack/echo/v4"

	"migrator/internal/history/report"
)

func (s *Server) reportFile(c echo.Context, _ Machine, name string) error {
	pack, err := s.service.Pack(name)
	if err != nil {
		return err
	}
	page, err := report.Render(pack)
	if err != nil {
		return err
	}
	c.Response().Header().Set(echo.HeaderContentDisposition, mime.FormatMediaType("attachment", map[string]string{"filename": "report-" + name + ".html"}))
	return c.HTMLBlob(http.StatusOK, page)
}

func reportStyle(c echo.Context) error {
	return c.Blob(http.StatusOK, "text/css; charset=utf-8", []byte(report.Style))
}
