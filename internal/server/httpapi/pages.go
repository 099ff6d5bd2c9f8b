package httpapi

import (
	"bytes"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/history/timeline"
	"migrator/web"
)

// view answers what a page beside the live one shows of a migration, and by which template.
type view func(c echo.Context, m Machine, notice *web.Notice) (template string, shown framed, err error)

// framed is a page that embeds web.Frame.
type framed interface{ SetReader(web.Reader) }

// views are these pages by their paths. A form names the one it stands on, so that a
// refusal comes back there.
func (s *Server) views() map[string]view {
	return map[string]view{"/checks": s.checks, "/nodes": s.nodes, "/node": s.node, "/plan": s.plan, "/journal": s.acts, "/back": s.back, "/leave": s.leave, "/drill": s.drill,
		"/preflight": s.preflight, "/report": s.report}
}

func (s *Server) still(v view) echo.HandlerFunc {
	return func(c echo.Context) error { return s.drawView(c, http.StatusOK, v, nil) }
}

func (s *Server) drawView(c echo.Context, code int, v view, notice *web.Notice) error {
	shown, err := s.chosen(c, s.statuses())
	if err != nil {
		return err
	}
	if shown == nil {
		return s.redirect(c, http.StatusSeeOther, "/") // which says that there is no migration
	}
	m, ok := s.service.Machine(shown.Name)
	if !ok {
		return unknownName(shown.Name)
	}
	template, data, err := v(c, m, notice)
	if err != nil {
		return err
	}
	if page, ok := data.(interface{ Bar(why string) }); ok {
		page.Bar(pageDenial(c, shown))
	}
	if page, ok := data.(approvalPage); ok {
		s.reviewed.compare(c, page)
	}
	return s.drawPage(c, code, template, data, shown)
}

// drawPage completes a page's header and sends it. shown is nil for a page of no migration.
func (s *Server) drawPage(c echo.Context, code int, template string, data framed, shown *status.Status) error {
	data.SetReader(s.readerOf(c, shown).Reader)
	var out bytes.Buffer
	if err := s.page.Draw(&out, template, data); err != nil {
		return err
	}
	return c.HTMLBlob(code, out.Bytes())
}

// pathOf is the page that is shown: the one asked for, or that of a refused form.
func pathOf(c echo.Context) string {
	if isForm(c) {
		return c.FormValue("page")
	}
	return c.Path()
}

func (s *Server) checks(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	page := web.NewChecksPage(m.Status(), n, s.opts.Now())
	return "checks-page", &page, nil
}

func (s *Server) preflight(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	page := web.NewPreflightPage(m.Status(), m.Facts().Preflight, n, s.opts.Now())
	return "preflight-page", &page, nil
}

func (s *Server) quorum(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	return "quorum-page", new(web.NewQuorumPage(m.Status(), n, s.opts.Now())), nil
}

func (s *Server) report(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	now := m.Status()
	pack, err := s.service.Pack(now.Name)
	if err != nil {
		return "", nil, err
	}
	page, err := web.NewReportPage(now, pack, n, s.opts.Now())
	return "report-page", &page, err
}

func (s *Server) plan(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	page := web.NewPlanPage(m.Status(), n, s.opts.Now())
	return "plan-page", &page, nil
}

func (s *Server) leave(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	page := web.NewFinalizePage(m.Status(), n, s.opts.Now())
	return "leave-page", &page, nil
}

func (s *Server) drill(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	page := web.NewDrillPage(m.Status(), n, s.opts.Now())
	return "drill-page", &page, nil
}

func (s *Server) nodes(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	return "nodes-page", new(web.NewNodesPage(m.Status(), c.QueryParam("show"), c.QueryParam("sort"), pageOf(c), n, s.opts.Now())), nil
}

func (s *Server) acts(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	now := m.Status()
	did, err := s.did(now.Name)
	return "journal-page", new(web.NewJournalPage(now, did, c.QueryParam("show"), pageOf(c), n, s.opts.Now())), err
}

func (s *Server) node(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	now := m.Status()
	id, err := strconv.ParseInt(c.FormValue("id"), 10, 32)
	if err != nil {
		return "", nil, usage("id=%q is not a node ID", c.FormValue("id"))
	}
	did, err := s.did(now.Name)
	if err != nil {
		return "", nil, err
	}
	page, ok := web.NewNodePage(now, int32(id), s.logOf(c, m, now.Name, int32(id)), did, n, s.opts.Now())
	if !ok {
		return "", nil, &problem{Status: http.StatusNotFound, Code: "unknown-node", Exit: 2, Detail: fmt.Sprintf("%s has no node %d", now.Name, id)}
	}
	return "node-page", &page, nil
}

const (
	logPatience = 5 * time.Second // a node that does not answer still has a page
	fewLines    = 20
)

func (s *Server) logOf(c echo.Context, m Machine, name string, id int32) web.Log {
	var out web.Log
	out.Known, _ = m.Facts().Lines[id].Get()
	ctx, cancel := s.bounded(c.Request().Context(), logPatience)
	defer cancel()
	files, err := s.service.Log(ctx, name, id, fewLines)
	if err != nil {
		out.None = sanitize.Line(err.Error())
	}
	for _, f := range files {
		out.Files = append(out.Files, web.LogFile(f))
	}
	return out
}

func (s *Server) back(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	found, err := s.wayBack(c, m)
	if err != nil {
		return "", nil, err
	}
	page := web.NewRevertPage(m.Status(), found.To, found.Plan, found.Why, n, s.opts.Now())
	return "back-page", &page, nil
}

// did is the journal as people read it.
func (s *Server) did(name string) ([]timeline.Event, error) {
	entries, err := s.service.Journal(name, 0)
	if err != nil {
		return nil, err
	}
	events, err := evidence.Events(entries)
	return timeline.List(events), err
}

// pageOf is 1 for whatever is no number: an address typed by hand shows something.
func pageOf(c echo.Context) int {
	n, err := strconv.Atoi(c.QueryParam("page"))
	if err != nil {
		return 1
	}
	return n
}
