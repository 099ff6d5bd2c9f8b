package httpapi

import (
	"cmp"
	"context"
	"errors"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

type revertQuery struct {
	nameParams
	To string `query:"to" enum:"initial,load,software" description:"the revert target; by default, software if that revert is possible, otherwise initial"`
}

// revertResponse is a preview of the current revert plan, which has not been started.
type revertResponse struct {
	To   cluster.Phase `json:"to"`
	Plan *status.Plan  `json:"plan"` // null if no revert is currently possible
	Why  string        `json:"why"`  // the reason if Plan is null
}

func (s *Server) revertPlan(c echo.Context, m Machine, _ string) error {
	preview, err := s.previewRevert(c, m)
	if err != nil {
		return err
	}
	return answer(c, preview)
}

// previewRevert sends a revert command without a digest. The resulting refusal contains the plan.
func (s *Server) previewRevert(c echo.Context, m Machine) (revertResponse, error) {
	out := revertResponse{To: cluster.Phase(cmp.Or(c.FormValue("to"), string(cluster.Initial)))}
	if c.FormValue("to") == "" && m.Status().Revert.Software != "" {
		out.To = plan.FormerSoftware
	}
	if out.To != cluster.Initial && out.To != cluster.Load && out.To != plan.FormerSoftware {
		return out, usage("to=%q must be initial, load or software", out.To)
	}
	// A preview would wait for the restarting node, and delay the page with the button that pauses.
	if m.Status().RevertAwaitsStep() {
		out.Why = "A step is in progress, and the revert plan depends on its result."
		return out, nil
	}
	out.Plan, out.Why = s.preview(c, m, orchestrate.Command{Verb: orchestrate.Revert, To: out.To})
	return out, nil
}

// preview returns the plan with which a command without a digest is refused, or why there is none.
func (s *Server) preview(c echo.Context, m Machine, command orchestrate.Command) (p *status.Plan, why string) {
	ctx, cancel := s.bounded(c.Request().Context(), pageLimit)
	defer cancel()
	err := m.Do(ctx, command)
	var refusal *orchestrate.Refusal
	switch {
	case errors.As(err, &refusal) && refusal.Plan != nil:
		p = refusal.Plan
	case errors.Is(err, context.DeadlineExceeded):
		why = "Some of the required cluster state could not be read in time. Try again in a moment."
	case err != nil:
		why = problemOf(err).Detail
	}
	return p, why
}
