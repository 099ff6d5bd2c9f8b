package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"migrator/internal/base/buildinfo"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
)

// problem is an answer that is no success, as RFC 9457 with our code and the
// exit code that a command line ends with.
type problem struct {
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
	Code   string `json:"code"`
	Exit   int    `json:"exit"`
	Field  string `json:"field,omitempty" description:"the field of the command whose value is the cause"`
	// Plan is the one to read, where its digest was missing or stale.
	Plan   *status.Plan `json:"plan,omitempty"`
	Paused bool         `json:"paused,omitempty" description:"the revert has not started, but the migration is paused for it"`
}

func (p *problem) Error() string { return p.Detail }

func unknownName(name string) *problem {
	return &problem{Status: http.StatusNotFound, Code: "unknown-name", Exit: 2, Detail: fmt.Sprintf("migration %q is not in this service's migrations.yaml", name)}
}

func usage(format string, args ...any) *problem {
	return &problem{Status: http.StatusBadRequest, Code: "usage", Exit: 2, Detail: fmt.Sprintf(format, args...)}
}

// problemOf maps an error to its answer.
func problemOf(err error) *problem {
	var p *problem
	var refusal *orchestrate.Refusal
	var echoed *echo.HTTPError
	switch {
	case errors.As(err, &p):
		return p
	case errors.As(err, &refusal):
		return &problem{Status: refusalStatus(refusal), Code: refusal.Code, Exit: refusal.Exit, Detail: refusal.Message,
			Field: refusal.Field, Plan: refusal.Plan, Paused: refusal.Paused}
	case errors.As(err, &echoed):
		detail := fmt.Sprintf("%v: migrator %s has no such page or route. Check the URL, and use the CLI of that release",
			echoed.Message, buildinfo.Current().Release)
		return &problem{Status: echoed.Code, Code: "http", Exit: 1, Detail: detail}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return &problem{Status: http.StatusServiceUnavailable, Code: "no-answer", Exit: 1, Detail: "the migration did not respond in time; check the status before you try again"}
	default:
		return &problem{Status: http.StatusInternalServerError, Code: "internal", Exit: 1, Detail: err.Error()}
	}
}

func refusalStatus(r *orchestrate.Refusal) int {
	switch {
	case r.Code == "role":
		return http.StatusForbidden
	case r.Code == "journal" || r.Exit == 5:
		return http.StatusServiceUnavailable
	case r.Exit == 4:
		return http.StatusConflict
	case r.Exit == 2:
		return http.StatusBadRequest
	default:
		return http.StatusUnprocessableEntity
	}
}

// answerError is the one place that answers errors.
func (s *Server) answerError(err error, c echo.Context) {
	if c.Response().Committed {
		s.opts.Log.Debug("a request was aborted", "path", c.Request().URL.Path, "error", err.Error())
		return
	}
	// A download may have set these before it failed.
	c.Response().Header().Del("Content-Type")
	c.Response().Header().Del("Content-Disposition")
	p := problemOf(err)
	p.Title = http.StatusText(p.Status)
	if p.Status >= http.StatusInternalServerError {
		s.opts.Log.Warn("a request failed", "path", c.Request().URL.Path, "code", p.Code, "error", p.Detail)
	}
	if isForm(c) && s.refusedPage(c, p) {
		return
	}
	if p.Code == loginCode && s.tell(c, p.Status, "Not logged in", p.Detail) == nil {
		return
	}
	if fleetForm := isForm(c) && acceptsHTML(c) && strings.HasPrefix(c.Path(), fleetPath); fleetForm {
		if s.answerFleetForm(c, p.Status, noticeOf(c, p), nil) == nil || s.problemPage(c, p) {
			return
		}
	}
	if forReading(c) && s.problemPage(c, p) {
		return
	}
	body, err := json.Marshal(p)
	if err != nil {
		s.opts.Log.Error("encode a problem", "error", err.Error())
		return
	}
	if err := c.Blob(p.Status, "application/problem+json", body); err != nil {
		s.opts.Log.Debug("write a problem response", "error", err.Error())
	}
}
