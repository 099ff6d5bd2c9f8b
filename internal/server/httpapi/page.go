package httpapi

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
	"migrator/web"
)

// index is the whole page of a migration; it works without JavaScript. Where there are
// several and none is named, it is the list of all.
func (s *Server) index(c echo.Context) error {
	if demo := s.opts.Simulator; demo != nil && c.QueryParam("name") == "" && demo.Tour().Rolling != "" {
		return s.redirect(c, http.StatusSeeOther, "/?name="+url.QueryEscape(demo.Tour().Rolling))
	}
	if c.QueryParam("name") == "" && len(s.service.Names()) != 1 && len(s.service.Names())+len(s.opts.Quorums()) > 0 {
		return s.all(c)
	}
	return s.live(c, s.page.Whole)
}

func (s *Server) all(c echo.Context) error {
	return s.drawPage(c, http.StatusOK, "all-page", s.clusterList(c), nil)
}

func (s *Server) clusterList(c echo.Context) *web.ClusterListPage {
	page := web.NewClusterListPage(s.statuses(), web.ClusterFilter{State: c.QueryParam("show"), Search: c.QueryParam("search")}, s.opts.Now())
	page.Barred = permissionsOf(c, nil).Command
	page.AddKRaftClusters(s.opts.Quorums(), s.opts.Now())
	return &page
}

// fragment is the page's live regions alone, for the script to swap in.
func (s *Server) fragment(c echo.Context) error { return s.live(c, s.page.Regions) }

// live gives the live page: drawn once in a second for all who are shown the same.
func (s *Server) live(c echo.Context, draw renderer) error {
	all := s.statuses()
	shown, err := s.chosen(c, all)
	if err != nil {
		return err
	}
	key := cachedEdition{kind: c.Path(), second: s.opts.Now().Unix()}
	if shown != nil {
		key.name, key.edition = shown.Name, shown.Edition
	}
	view := s.readerOf(c, shown)
	key.reader = fmt.Sprintf("%#v", view)
	return writeCached(c, echo.MIMETextHTMLCharsetUTF8, s.prints.get(key, func() ([]byte, error) { return s.drawn(draw, shown, view, nil) }))
}

// reader is what a page depends on beside the statuses.
type reader struct {
	web.Reader
	denials web.Denials
}

func (s *Server) readerOf(c echo.Context, shown *status.Status) reader {
	var r reader
	permissions := permissionsOf(c, shown)
	r.denials = web.Denials{Any: permissions.Command, Restricted: permissions.Restricted, Approval: permissions.Approve}
	r.Names, r.CanLogOut = s.service.Names(), s.sessions.of(c.Request()) != nil
	if who := callerOf(c); who.role != "" {
		r.User = fmt.Sprintf("%s (%s)", who.name, who.role)
	}
	if r.Simulated = s.opts.Simulator != nil; r.Simulated {
		r.Tour = s.opts.Simulator.Tour()
	}
	if r.Simulated && shown != nil {
		r.Panel = s.opts.Simulator.Panel(shown.Name)
	}
	return r
}

// drawn goes through a buffer: a page is whole or an error.
func (s *Server) drawn(draw renderer, shown *status.Status, r reader, notice *web.Notice) ([]byte, error) {
	var recent web.Recent
	if shown != nil {
		recent = s.recentActivity(shown)
		if m, ok := s.service.Machine(shown.Name); ok {
			recent.Curves = m.Series()
		}
	}
	view := web.NewView(shown, recent, notice, s.opts.Now())
	view.Bar(r.denials)
	view.SetReader(r.Reader)
	var out bytes.Buffer
	err := draw(&out, view)
	return out.Bytes(), err
}

// refusedPage shows a refusal of a form above the page it was sent from.
func (s *Server) refusedPage(c echo.Context, p *problem) bool {
	if _, ok := s.service.Machine(c.Param("name")); !ok {
		return false
	}
	notice := noticeOf(c, p)
	var err error
	if v, ok := s.views()[c.FormValue("page")]; ok {
		err = s.drawView(c, p.Status, v, notice)
	} else {
		err = s.refusedLive(c, p.Status, notice)
	}
	if err != nil {
		s.opts.Log.Error("render an error page", "error", err.Error())
		return c.Response().Committed
	}
	return true
}

// noticeOf keeps the values of the rejected form.
func noticeOf(c echo.Context, p *problem) *web.Notice {
	notice := web.Refused(p.Code, p.Detail)
	if p.Paused {
		notice.Title = "The revert has not started yet. The migration is paused for it."
	}
	notice.Field, notice.Values = p.Field, c.Request().PostForm
	return notice
}

// forReading says that a person's browser asked for a page.
func forReading(c echo.Context) bool {
	return c.Request().Method == http.MethodGet && acceptsHTML(c)
}

func acceptsHTML(c echo.Context) bool {
	return strings.Contains(c.Request().Header.Get("Accept"), "text/html")
}

// problemPage says what went wrong as a page.
func (s *Server) problemPage(c echo.Context, p *problem) bool {
	var out bytes.Buffer
	text := p.Detail
	if p.Code == "http" && p.Status == http.StatusNotFound { // from the router
		text = "The dashboard has no page at this address."
	}
	err := s.page.Draw(&out, "problem", web.Problem{Frame: web.Frame{Title: "migrator: " + p.Title}, Text: text})
	if err == nil {
		err = c.HTMLBlob(p.Status, out.Bytes())
	}
	if err != nil {
		s.opts.Log.Error("render a problem", "error", err.Error())
	}
	return c.Response().Committed
}

type renderer func(*bytes.Buffer, web.View) error

// refusedLive is the live page below what one person is told.
func (s *Server) refusedLive(c echo.Context, code int, notice *web.Notice) error {
	all := s.statuses()
	shown, err := s.chosen(c, all)
	if err != nil {
		return err
	}
	page, err := s.drawn(s.page.Whole, shown, s.readerOf(c, shown), notice)
	if err != nil {
		return err
	}
	return c.HTMLBlob(code, page)
}

// chosen is the migration that the request names, else the first.
func (s *Server) chosen(c echo.Context, all []status.Status) (*status.Status, error) {
	name := c.Param("name")
	if name == "" {
		name = c.QueryParam("name")
	}
	for i := range all {
		if all[i].Name == name || name == "" {
			return &all[i], nil
		}
	}
	if name != "" {
		return nil, unknownName(name)
	}
	return nil, nil
}
