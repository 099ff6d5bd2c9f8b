package httpapi

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/web"
)

type fleetSelection struct {
	Wave  int    `json:"wave" description:"the wave; 0 or none means all clusters"`
	Actor string `json:"actor" description:"the operator's name, if the service has no individual users"`
}

type fleetApproval struct {
	Plans []waves.Approval `json:"plans" required:"true" description:"a list of {name, digest, confirm}; confirm repeats the name for an irreversible plan"`
	At    time.Time        `json:"at" description:"when the plans are to start, in RFC 3339"`
	Actor string           `json:"actor" description:"the operator's name, if the service has no individual users"`
}

// addressed is a command for one cluster.
type addressed struct {
	name string
	orchestrate.Command
}

// commandFleet sends pause, resume or withdraw to a wave or all clusters.
func (s *Server) commandFleet(verb orchestrate.Verb) echo.HandlerFunc {
	return func(c echo.Context) error {
		wave, err := waveNumber(c)
		selection := fleetSelection{wave, c.FormValue("actor")}
		if err == nil && !isForm(c) {
			err = decodeBody(c, &selection)
		}
		if err != nil {
			return err
		}
		clusters, err := s.clustersOf(selection.Wave)
		if err != nil {
			return err
		}
		var commands []addressed
		for _, cluster := range clusters {
			if appliesTo(verb, cluster) {
				commands = append(commands, addressed{cluster.Name, orchestrate.Command{Verb: verb}})
			}
		}
		return s.dispatch(c, selection.Actor, commands)
	}
}

func appliesTo(verb orchestrate.Verb, s status.Status) bool {
	switch verb {
	case orchestrate.Resume:
		return s.Pause != nil
	case orchestrate.Withdraw:
		return waves.Withdrawable(s)
	default:
		return s.RunStatus != status.Finished
	}
}

func (s *Server) approveFleet(c echo.Context) error {
	approval, err := readFleetApproval(c)
	if err != nil {
		return err
	}
	if len(approval.Plans) == 0 {
		return usage("no plan is selected; nothing was approved. Specify the name and the digest of each reviewed plan")
	}
	var commands []addressed
	for _, p := range approval.Plans {
		switch _, known := s.service.Machine(p.Name); {
		case !known:
			return usage("%v; nothing was approved", unknownName(p.Name))
		case p.Digest == "":
			return usage("the approval for %s has no digest; nothing was approved", p.Name)
		case slices.ContainsFunc(commands, func(a addressed) bool { return a.name == p.Name }):
			return usage("%s is listed more than once; nothing was approved", p.Name)
		}
		commands = append(commands, addressed{p.Name, orchestrate.Command{Verb: orchestrate.Advance, Digest: p.Digest, Confirm: p.Confirm, At: approval.At}})
	}
	return s.dispatch(c, approval.Actor, commands)
}

func readFleetApproval(c echo.Context) (out fleetApproval, err error) {
	if !isForm(c) {
		err = decodeBody(c, &out)
		return out, err
	}
	form := c.Request().PostForm
	for _, field := range slices.Sorted(maps.Keys(form)) {
		if name, ok := strings.CutPrefix(field, "digest."); ok {
			out.Plans = append(out.Plans, waves.Approval{Name: name, Digest: form.Get(field), Confirm: strings.TrimSpace(form.Get("confirm." + name))})
		}
	}
	out.Actor = form.Get("actor")
	out.At, err = formTime(c)
	return out, err
}

// dispatch sends all commands at once, so that a stuck migration delays no other. Each
// migration applies its own rules. A closed browser tab does not cancel half of a pause.
func (s *Server) dispatch(c echo.Context, claimedActor string, commands []addressed) error {
	ctx, cancel := s.bounded(context.WithoutCancel(c.Request().Context()), commandLimit)
	defer cancel()
	each := make([]waves.Result, len(commands))
	var wg sync.WaitGroup
	for i, a := range commands {
		a.Fleet, a.Actor, a.From, a.Role, a.Grant = true, actor(c, order{Actor: claimedActor}), from(c), callerOf(c).role, callerOf(c).grant
		wg.Go(func() { each[i] = s.deliver(ctx, a) })
	}
	wg.Wait()
	switch results := waves.Collect(each); {
	case !isForm(c):
		return c.JSON(http.StatusOK, results)
	case results.Failed > 0:
		return s.drawPage(c, http.StatusUnprocessableEntity, "results-page", new(web.NewResultsPage(results)), nil)
	}
	return s.redirect(c, http.StatusSeeOther, "/all")
}

func (s *Server) deliver(ctx context.Context, a addressed) waves.Result {
	m, ok := s.service.Machine(a.name)
	if !ok {
		return failure(a.name, unknownName(a.name))
	}
	if why, found := waves.Objection(m.Status()); a.Verb == orchestrate.Advance && found {
		return failure(a.name, &problem{Code: "unhealthy", Detail: why + " Review this cluster individually."})
	}
	if err := m.Do(ctx, a.Command); err != nil {
		return failure(a.name, problemOf(err))
	}
	now := m.Status()
	out := waves.Result{Name: a.name, Outcome: waves.Started, Detail: now.Headline}
	switch {
	case a.Verb == orchestrate.Pause:
		out.Outcome = waves.Paused
	case a.Verb == orchestrate.Resume:
		out.Outcome = waves.Resumed
	case a.Verb == orchestrate.Withdraw:
		out.Outcome = waves.Withdrawn
	case now.Approvals.Half(a.Digest):
		out.Outcome, out.Detail = waves.Pending, now.Approvals.Text()
	case now.Scheduled != nil:
		out.Outcome = waves.Scheduled
	}
	return out
}

func failure(name string, p *problem) waves.Result {
	out := waves.Result{Name: name, Outcome: waves.Rejected, Code: p.Code, Detail: p.Detail}
	if p.Code == "no-answer" {
		out.Outcome = waves.Unknown
	}
	return out
}
