package httpapi

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/remote/noderead"
	"migrator/internal/server/service"
)

const (
	logTimeout      = 20 * time.Second // bounds a request for an unreachable node
	defaultLogLines = 100
	maxLogLines     = 1000
)

type logQuery struct {
	nameParams
	ID    int32 `path:"id" description:"the node ID"`
	Lines int   `query:"lines" minimum:"0" maximum:"1000" description:"the maximum number of lines from each file; 100 by default"`
}

type logTail struct {
	Name  string               `json:"name"`
	Node  int32                `json:"node"`
	Files []noderead.LastLines `json:"files"`
}

// log serves the last lines of a node's server logs, with secrets redacted.
func (s *Server) log(c echo.Context, _ Machine, name string) error {
	id, err := strconv.ParseInt(c.Param("id"), 10, 32)
	if err != nil {
		return usage("%q is not a node ID", c.Param("id"))
	}
	lines, err := number(c, "lines")
	if err != nil {
		return err
	}
	if lines == 0 {
		lines = defaultLogLines
	}
	ctx, cancel := s.bounded(c.Request().Context(), logTimeout)
	defer cancel()
	files, err := s.service.Log(ctx, name, int32(id), int(min(lines, maxLogLines)))
	var logErr *service.LogError
	if errors.As(err, &logErr) {
		return &problem{Status: http.StatusUnprocessableEntity, Code: "no-log", Exit: 3, Detail: logErr.Why}
	}
	if err != nil {
		return err
	}
	return answer(c, logTail{name, int32(id), files})
}
