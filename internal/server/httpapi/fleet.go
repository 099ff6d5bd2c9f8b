package httpapi

import (
	"net/http"
	"strconv"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/internal/preflight/readiness"
	"migrator/web"
)

const (
	fleetPath  = "/api/v1/fleet"
	reviewPage = "/review"
)

type waveQuery struct {
	Wave int `query:"wave" minimum:"0" description:"the wave; 0 or none means all clusters"`
}

func (s *Server) fleetOperations() []operation {
	form := []int{http.StatusUnprocessableEntity}
	out := []operation{
		{http.MethodGet, fleetPath, "get the waves, the clusters that hold others, and the calendar of the next seven days", s.fleet, struct{}{}, waves.Fleet{}, "", "getFleet", []int{304}},
		{http.MethodGet, fleetPath + "/plans", "review the plans that need approval, grouped by their changes", s.fleetPlans, waveQuery{}, waves.Review{}, "", "getFleetPlans", []int{304, 400}},
		{http.MethodPost, fleetPath + "/advance", "approve several plans, each by its digest; check `failed` in the response", requireOperator(s.approveFleet), fleetApproval{}, waves.Results{}, "", "advanceFleet", form},
		{http.MethodPost, fleetPath + "/pause", "pause a wave or all clusters; check `failed` in the response", requireOperator(s.commandFleet(orchestrate.Pause)), fleetSelection{}, waves.Results{}, "", "pauseFleet", form},
		{http.MethodPost, fleetPath + "/resume", "resume a wave or all clusters, except those that were paused individually", requireOperator(s.commandFleet(orchestrate.Resume)), fleetSelection{}, waves.Results{}, "", "resumeFleet", form},
		{http.MethodPost, fleetPath + "/withdraw", "cancel the approvals of waiting plans in a wave or all clusters; check `failed` in the response", requireOperator(s.commandFleet(orchestrate.Withdraw)), fleetSelection{}, waves.Results{}, "", "withdrawFleet", form},
		{http.MethodGet, fleetPath + "/readiness", "get the readiness report from the latest polls", func(c echo.Context) error { return answer(c, s.readiness()) }, struct{}{}, readiness.Report{}, "", "getReadiness", []int{304}},
	}
	return append(out, s.readinessDownloads()...)
}

func (s *Server) fleet(c echo.Context) error {
	all := s.statuses()
	return answer(c, waves.Fleet{Waves: waves.List(all), Calendar: waves.Calendar(all, s.opts.Now()), Holders: waves.Holders(all)})
}

func (s *Server) fleetPlans(c echo.Context) error {
	_, clusters, err := s.requestedWave(c)
	if err != nil {
		return err
	}
	return answer(c, waves.NewReview(clusters))
}

func (s *Server) reviewPage(c echo.Context) error {
	page, err := s.review(c)
	if err != nil {
		return err
	}
	return s.drawPage(c, http.StatusOK, "review-page", page, nil)
}

// answerFleetForm shows the cluster list. A rejected approval gets its review again, with the submitted values.
func (s *Server) answerFleetForm(c echo.Context, code int, notice *web.Notice, results *waves.Results) error {
	if code == http.StatusOK || c.Path() != fleetPath+"/advance" {
		list := s.clusterList(c)
		list.Answer(notice, results)
		return s.drawPage(c, code, "all-page", list, nil)
	}
	page, err := s.review(c)
	if err != nil {
		return err
	}
	page.Answer(notice, results)
	return s.drawPage(c, code, "review-page", page, nil)
}

func (s *Server) review(c echo.Context) (*web.ReviewPage, error) {
	wave, clusters, err := s.requestedWave(c)
	if err != nil {
		return nil, err
	}
	denied := map[string]string{}
	for _, cluster := range clusters {
		denied[cluster.Name] = permissionsOf(c, &cluster).Approve
	}
	return new(web.NewReviewPage(wave, waves.NewReview(clusters), denied)), nil
}

// requestedWave reads the wave from the query or the form.
func (s *Server) requestedWave(c echo.Context) (int, []status.Status, error) {
	wave, err := waveNumber(c)
	if err != nil {
		return 0, nil, err
	}
	clusters, err := s.clustersOf(wave)
	return wave, clusters, err
}

// waveNumber rejects an empty value, so that an unset variable never selects every cluster.
func waveNumber(c echo.Context) (int, error) {
	text := c.FormValue("wave")
	if !c.Request().Form.Has("wave") {
		return 0, nil
	}
	wave, err := strconv.Atoi(text)
	if err != nil {
		return 0, usage("wave=%.20q is not a number: specify a wave such as 2, or omit it for all clusters", text)
	}
	return wave, nil
}

func (s *Server) clustersOf(wave int) ([]status.Status, error) {
	clusters, err := waves.Select(s.statuses(), wave)
	if err != nil {
		return nil, usage("%v", err)
	}
	return clusters, nil
}
