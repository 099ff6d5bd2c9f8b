package httpapi

import (
	"net/http"
	"path"

	"github.com/labstack/echo/v4"

	"migrator/docs"
	"migrator/web"
)

// manual serves each file under its path in docs/, so that relative links work.
func (s *Server) manual(c echo.Context) error {
	name := c.Param("*")
	if name == "" {
		return s.redirect(c, http.StatusFound, "/manual/README.md")
	}
	content, err := docs.Files.ReadFile(name)
	if err != nil {
		return echo.ErrNotFound
	}
	if path.Ext(name) != ".md" {
		return c.Blob(http.StatusOK, http.DetectContentType(content), content)
	}
	page, err := web.NewManualPage(name, content)
	if err != nil {
		return err
	}
	return s.drawPage(c, http.StatusOK, "manual-page", &page, nil)
}
