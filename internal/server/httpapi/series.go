package httpapi

import (
	"github.com/labstack/echo/v4"

	"migrator/internal/history/series"
	"migrator/web"
)

type curves struct {
	Name string `json:"name"`
	series.Curves
}

func (s *Server) series(c echo.Context, m Machine, name string) error {
	return answer(c, curves{name, m.Series()})
}

// timeline is the view that charts the time series. It has no form, so it never shows a notice.
func (s *Server) timeline(c echo.Context, m Machine, _ *web.Notice) (string, framed, error) {
	timeRange, err := web.ParseTimeRange(c.QueryParams())
	if err != nil {
		return "", nil, usage("%v", err)
	}
	st := m.Status()
	events, err := s.loadTimeline(&st)
	if err != nil { // the charts do not depend on the journal, and the status reports its failure
		s.opts.Log.Debug("read the events of the timeline", "cluster", st.Name, "error", err.Error())
	}
	return "timeline-page", new(web.NewTimelinePage(st, c.Path(), m.Series(), events, timeRange, s.opts.Now())), nil
}
