package httpapi

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/labstack/echo/v4"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/server/statusdoc"
)

func (s *Server) statuses() []status.Status {
	out := []status.Status{}
	for _, name := range s.service.Names() {
		if m, ok := s.service.Machine(name); ok {
			out = append(out, m.Status())
		}
	}
	return out
}

func (s *Server) list(c echo.Context) error { return answer(c, statusdoc.ListOf(s.statuses())) }

func (s *Server) show(c echo.Context, m Machine, _ string) error {
	found := s.prints.json(m.Status())
	if _, err := found.plain(); err != nil {
		return err
	}
	if unchanged(c, found.tag()) {
		return c.NoContent(http.StatusNotModified)
	}
	return writeCached(c, echo.MIMEApplicationJSON, found)
}

// part of a journal; without a limit it is the rest.
type part struct {
	nameParams
	After uint64 `query:"after" description:"return the entries after this sequence number"`
	Limit int    `query:"limit" minimum:"0" description:"the maximum number of entries; 0 means all"`
}

type entries struct {
	Name    string          `json:"name"`
	Entries []journal.Entry `json:"entries" required:"true"`
	More    bool            `json:"more"` // there are entries behind these
}

func (s *Server) journal(c echo.Context, _ Machine, name string) error {
	after, err := number(c, "after")
	if err != nil {
		return err
	}
	limit, err := number(c, "limit")
	if err != nil {
		return err
	}
	found, err := s.service.Journal(name, after)
	if err != nil {
		return err
	}
	if found == nil {
		found = []journal.Entry{}
	}
	more := limit > 0 && uint64(len(found)) > limit
	if more {
		found = found[:limit]
	}
	return answer(c, entries{name, found, more})
}

// number is a parameter that may be left out.
func number(c echo.Context, name string) (uint64, error) {
	text := c.QueryParam(name)
	if text == "" {
		return 0, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, usage("%s=%q is not a nonnegative integer", name, text)
	}
	return n, nil
}

func (s *Server) facts(c echo.Context, m Machine, _ string) error {
	return c.JSON(http.StatusOK, m.Facts())
}

func (s *Server) evidence(c echo.Context, _ Machine, name string) error {
	h := c.Response().Header()
	h.Set("Content-Type", "application/x-tar")
	h.Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", "evidence-"+name+".tar"))
	return s.service.Evidence(name, c.Response())
}

type planned struct {
	nameParams
	SHA string `path:"sha" description:"the SHA-256 of the file, as shown in the status"`
}

// file gives the planned file of an errand: whole, so that a person can put it
// on the node. Only those that someone is asked to write now or next are given.
func (s *Server) file(c echo.Context, m Machine, name string) error {
	sha := c.Param("sha")
	data, ok := m.PlannedFile(sha)
	if !ok {
		return &orchestrate.Refusal{Code: "no-file", Exit: 3, Message: fmt.Sprintf("no pending manual action needs a file with SHA-256 %q in %s", sha, name)}
	}
	c.Response().Header().Set("Cache-Control", "no-store")
	return c.Blob(http.StatusOK, "text/plain; charset=iso-8859-1", data)
}
