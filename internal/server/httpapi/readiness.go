package httpapi

import (
	"bytes"
	"io"
	"mime"
	"net/http"

	"github.com/labstack/echo/v4"

	"migrator/internal/preflight/readiness"
	"migrator/web"
)

func (s *Server) readiness() readiness.Report {
	var results []readiness.Result
	for _, name := range s.service.Names() {
		cfg, configured := s.service.Config(name)
		if m, ok := s.service.Machine(name); ok && configured {
			results = append(results, readiness.Observed(cfg, m.Status(), m.Facts(), s.opts.Now()))
		}
	}
	return readiness.Of(results, s.opts.Now())
}

func (s *Server) readinessPage(c echo.Context) error {
	return s.drawPage(c, http.StatusOK, "readiness-page", new(web.NewReadinessPage(s.readiness())), nil)
}

func (s *Server) readinessDownloads() []operation {
	download := func(file, form, kind, id string, write func(io.Writer, readiness.Report) error) operation {
		return operation{method: http.MethodGet, path: fleetPath + "/" + file, summary: "download the readiness report " + form, contentType: kind, id: id, handle: func(c echo.Context) error {
			var out bytes.Buffer
			if err := write(&out, s.readiness()); err != nil {
				return err
			}
			c.Response().Header().Set(echo.HeaderContentDisposition, mime.FormatMediaType("attachment", map[string]string{"filename": file}))
			return c.Blob(http.StatusOK, kind+"; charset=utf-8", out.Bytes())
		}}
	}
	return []operation{
		download("readiness.html", "as one HTML file", "text/html", "getReadinessHTML", readiness.Writer(".html")),
		download("readiness.csv", "with one row for each cluster", "text/csv", "getReadinessCSV", readiness.Writer(".csv")),
		download("findings.csv", "with one row for each finding", "text/csv", "getFindingsCSV", readiness.WriteFindingsCSV),
	}
}
