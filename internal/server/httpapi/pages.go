package httpapi

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/base/sanitize"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/web"
)

// view returns the template name and the data for a migration page other than the live overview.
type view func(c echo.Context, m Machine, notice *web.Notice) (template string, shown framed, err error)

// framed is a page that embeds web.Frame.
type framed interface{ SetReader(web.Reader) }

// views maps paths to views. Each form submits the path of its page, so that a rejection is shown
// on that page.
func (s *Server) views() map[string]view {
	return map[string]view{"/checks": s.checksView, "/nodes": s.nodesView, "/node": s.nodeView, "/plan": s.planView,
		"/journal": s.journalView, "/back": s.revertView, "/drill": s.drillView, "/abandon": s.abandonView,
		"/change": s.nodePlanView, "/preflight": s.checksView, "/report": s.reportView}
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
		return s.redirect(c, http.StatusSeeOther, "/") // the overview explains that there is no migration
	}
	m, ok := s.service.Machine(shown.Name)
	if !ok {
		return unknownName(shown.Name)
	}
	template, data, err := v(c, m, notice)
	if err != nil {
		return err
	}
	if page, ok := data.(interface{ Bar(reason string) }); ok {
		page.Bar(pageDenial(c, shown))
	}
	if page, ok := data.(approvalPage); ok {
		s.reviewed.compare(c, page)
	}
	return s.drawPage(c, code, template, data, shown)
}

// drawPage fills in the page header and sends the page. shown is nil if the page does not belong to
// a migration.
func (s *Server) drawPage(c echo.Context, code int, template string, data framed, shown *status.Status) error {
	data.SetReader(s.readerOf(c, shown).Reader)
	var out bytes.Buffer
	if err := s.page.Draw(&out, template, data); err != nil {
		return err
	}
	return c.HTMLBlob(code, out.Bytes())
}

// pagePath returns the path of the page to render: the requested page, or the page of a rejected
// form.
func pagePath(c echo.Context) string {
	if isForm(c) {
		return c.FormValue("page")
	}
	return c.Path()
}

func (s *Server) checksView(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	page := web.NewChecksPage(m.Status(), pagePath(c), c.FormValue("accept"), m.Facts().Preflight, n, s.opts.Now())
	return "checks-page", &page, nil
}

func (s *Server) reportView(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	st := m.Status()
	pack, err := s.service.Pack(st.Name)
	if err != nil {
		return "", nil, err
	}
	page, err := web.NewReportPage(st, pack, n, s.opts.Now())
	return "report-page", &page, err
}

func (s *Server) planView(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	return "plan-page", new(web.NewPlanPage(m.Status(), pagePath(c), n, s.opts.Now())), nil
}

func (s *Server) drillView(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	page := web.NewDrillPage(m.Status(), n, s.opts.Now())
	return "drill-page", &page, nil
}

func (s *Server) abandonView(_ echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	return "abandon-page", new(web.NewAbandonPage(m.Status(), n, s.opts.Now())), nil
}

func (s *Server) nodesView(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	st := m.Status()
	page := web.NewNodesPage(st, pagePath(c), c.QueryParam("show"), c.QueryParam("sort"), pageNumber(c), n, s.opts.Now())
	page.AddDiagnosis(st, s.service.RecentDiagnosis, s.opts.Now())
	return "nodes-page", &page, nil
}

func (s *Server) journalView(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	st := m.Status()
	events, err := s.loadTimeline(&st)
	return "journal-page", new(web.NewJournalPage(st, events, c.QueryParam("show"), pageNumber(c), n, s.opts.Now())), err
}

func (s *Server) nodeView(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	st := m.Status()
	id, err := strconv.ParseInt(c.FormValue("id"), 10, 32)
	if err != nil {
		return "", nil, usage("id=%q is not a node ID", c.FormValue("id"))
	}
	events, err := s.loadTimeline(&st)
	if err != nil {
		return "", nil, err
	}
	page, ok := web.NewNodePage(st, int32(id), s.readNodeLog(c, m, st.Name, int32(id)), events, n, s.opts.Now())
	if !ok {
		return "", nil, &problem{Status: http.StatusNotFound, Code: "unknown-node", Exit: 2, Detail: fmt.Sprintf("%s has no node %d", st.Name, id)}
	}
	return "node-page", &page, nil
}

const (
	nodePageLogTimeout = 5 * time.Second // the page of an unreachable node must still load
	nodePageLogLines   = 20
)

func (s *Server) readNodeLog(c echo.Context, m Machine, name string, id int32) web.Log {
	var out web.Log
	out.Known, _ = m.Facts().Lines[id].Get()
	ctx, cancel := s.bounded(c.Request().Context(), nodePageLogTimeout)
	defer cancel()
	files, err := s.service.Log(ctx, name, id, nodePageLogLines)
	if err != nil {
		out.None = sanitize.Line(err.Error())
	}
	for _, f := range files {
		out.Files = append(out.Files, web.LogFile(f))
	}
	return out
}

func (s *Server) revertView(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	found, err := s.previewRevert(c, m)
	if err != nil {
		return "", nil, err
	}
	page := web.NewRevertPage(m.Status(), found.To, found.Plan, found.Why, n, s.opts.Now())
	page.Revert.CanPause = page.Revert.CanPause && permissionsOf(c, nil).Command == ""
	return "plan-page", &page, nil
}

func (s *Server) nodePlanView(c echo.Context, m Machine, n *web.Notice) (string, framed, error) {
	command := orchestrate.Command{Verb: orchestrate.Node, Kind: cmp.Or(c.FormValue("kind"), "accept")}
	if !web.HasNodePlanPage(command.Kind) {
		return "", nil, usage("kind=%q must be restart, restore or accept", command.Kind)
	}
	command.Node, command.Nodes = cluster.ParseNodes(c.FormValue("node"))
	p, why := s.preview(c, m, command)
	page := web.NewNodePlanPage(m.Status(), command.Kind, c.FormValue("node"), p, why, n, s.opts.Now())
	return "plan-page", &page, nil
}

// pageNumber returns the page parameter. It defaults to 1, so that a mistyped URL still works.
func pageNumber(c echo.Context) int {
	n, err := strconv.Atoi(c.QueryParam("page"))
	if err != nil {
		return 1
	}
	return n
}
