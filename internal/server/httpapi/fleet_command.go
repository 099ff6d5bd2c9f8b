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

	"migrator/internal/engine/commands"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status/waves"
	"migrator/web"
)

type fleetSelection struct {
	Wave  int               `json:"wave" description:"the wave; 0 or none means all clusters"`
	Actor string            `json:"actor" description:"the operator's name, if the service has no individual users"`
	Bases map[string]string `json:"bases" description:"by cluster, the basis of its row; with any, the command changes no other cluster"`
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
	unseen bool // the operator has seen the command apply only to other clusters
}

// commandFleet sends pause, resume or withdraw to a wave or all clusters.
func (s *Server) commandFleet(verb orchestrate.Verb) echo.HandlerFunc {
	return func(c echo.Context) error {
		wave, err := waveNumber(c)
		selection := fleetSelection{wave, c.FormValue("actor"), namedFields(c, "basis")}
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
		var all []addressed
		for _, cluster := range clusters {
			basis, shown := selection.Bases[cluster.Name]
			all = append(all, addressed{cluster.Name, orchestrate.Command{Verb: verb, Basis: basis}, !shown && len(selection.Bases) > 0})
		}
		return s.dispatch(c, selection.Actor, all)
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
	var approvals []addressed
	for _, p := range approval.Plans {
		switch _, known := s.service.Machine(p.Name); {
		case !known:
			return usage("%v; nothing was approved", unknownName(p.Name))
		case p.Digest == "":
			return usage("the approval for %s has no digest; nothing was approved", p.Name)
		case slices.ContainsFunc(approvals, func(a addressed) bool { return a.name == p.Name }):
			return usage("%s is listed more than once; nothing was approved", p.Name)
		}
		command := orchestrate.Command{Verb: orchestrate.Advance, Digest: p.Digest, Basis: p.Basis, Confirm: p.Confirm, At: approval.At}
		approvals = append(approvals, addressed{p.Name, command, false})
	}
	return s.dispatch(c, approval.Actor, approvals)
}

func readFleetApproval(c echo.Context) (out fleetApproval, err error) {
	if !isForm(c) {
		err = decodeBody(c, &out)
		return out, err
	}
	form := c.Request().PostForm
	digests := namedFields(c, "digest")
	for _, name := range slices.Sorted(maps.Keys(digests)) {
		confirm := strings.TrimSpace(form.Get("confirm." + name))
		out.Plans = append(out.Plans, waves.Approval{Name: name, Digest: digests[name], Basis: form.Get("basis." + name), Confirm: confirm})
	}
	out.Actor = form.Get("actor")
	out.At, err = formTime(c)
	return out, err
}

// namedFields returns the form's fields KIND.NAME by cluster.
func namedFields(c echo.Context, kind string) map[string]string {
	values := map[string]string{}
	for field := range c.Request().PostForm {
		if name, ok := strings.CutPrefix(field, kind+"."); ok {
			values[name] = c.Request().PostForm.Get(field)
		}
	}
	return values
}

// dispatch sends all commands at once, so that a stuck migration delays no other. Each
// migration applies its own rules. A closed browser tab does not cancel half of a pause.
func (s *Server) dispatch(c echo.Context, claimedActor string, all []addressed) error {
	ctx, cancel := s.bounded(context.WithoutCancel(c.Request().Context()), commandLimit)
	defer cancel()
	each := make([]waves.Result, len(all))
	var wg sync.WaitGroup
	for i, a := range all {
		a.Fleet, a.Actor, a.From, a.Role, a.Grant = true, actor(c, order{Actor: claimedActor}), from(c), callerOf(c).role, callerOf(c).grant
		wg.Go(func() { each[i] = s.deliver(ctx, a) })
	}
	wg.Wait()
	switch results := waves.Collect(each); {
	case !isForm(c):
		return c.JSON(http.StatusOK, results)
	case results.Failed > 0:
		return s.answerFleetForm(c, http.StatusUnprocessableEntity, &web.Notice{Values: c.Request().PostForm}, &results)
	default:
		return s.answerFleetForm(c, http.StatusOK, nil, &results)
	}
}

func (s *Server) deliver(ctx context.Context, a addressed) waves.Result {
	m, ok := s.service.Machine(a.name)
	if !ok {
		return failure(a.name, unknownName(a.name))
	}
	before := m.Status()
	row := before.Command(a.Row())
	if why, found := waves.Objection(before); a.Verb == orchestrate.Advance && found {
		return failure(a.name, &problem{Code: "unhealthy", Detail: why + " Review this cluster individually."})
	}
	if a.unseen && row.Possible {
		return failure(a.name, &problem{Code: "outdated", Detail: "the command did not apply to this cluster when you saw it. " + before.Armed})
	}
	err := m.Do(ctx, a.Command)
	if err != nil {
		row.Code, row.WhyNot = problemOf(err).Code, problemOf(err).Detail
	}
	switch {
	case a.Verb != orchestrate.Advance && slices.Contains([]string{commands.AlreadyDone, "finished", "nothing-pending"}, row.Code):
		return waves.Result{Name: a.name, Outcome: waves.Unchanged, Detail: row.WhyNot}
	case err != nil:
		return failure(a.name, problemOf(err))
	}
	now := m.Status()
	out := waves.Result{Name: a.name, Outcome: waves.Started, Detail: now.Story.Headline}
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
