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

// revertResponse is what going back would take now. Nothing was begun.
type revertResponse struct {
	To   cluster.Phase `json:"to"`
	Plan *status.Plan  `json:"plan"` // null: there is none now
	Why  string        `json:"why"`  // there is none
}

func (s *Server) revertPlan(c echo.Context) error {
	m, _, err := s.machine(c)
	if err != nil {
		return err
	}
	found, err := s.wayBack(c, m)
	if err != nil {
		return err
	}
	return answer(c, found)
}

// wayBack asks as the command does that names no digest yet: the refusal carries the plan.
func (s *Server) wayBack(c echo.Context, m Machine) (revertResponse, error) {
	out := revertResponse{To: cluster.Phase(cmp.Or(c.FormValue("to"), string(cluster.Initial)))}
	if c.FormValue("to") == "" && m.Status().Revert.Software != "" {
		out.To = plan.FormerSoftware
	}
	if out.To != cluster.Initial && out.To != cluster.Load && out.To != plan.FormerSoftware {
		return out, usage("to=%q must be initial, load or software", out.To)
	}
	ctx, cancel := s.bounded(c.Request().Context(), pageLimit)
	defer cancel()
	err := m.Do(ctx, orchestrate.Command{Verb: orchestrate.Revert, To: out.To})
	var refusal *orchestrate.Refusal
	switch {
	case errors.As(err, &refusal) && refusal.Plan != nil:
		out.Plan = refusal.Plan
	case errors.Is(err, context.DeadlineExceeded):
		out.Why = "Some of the required cluster state could not be read in time. Try again in a moment."
	case err != nil:
		out.Why = problemOf(err).Detail
	}
	return out, nil
}
