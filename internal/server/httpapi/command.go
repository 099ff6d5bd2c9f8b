package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/digests"
	"migrator/internal/phases/gates"
	"migrator/internal/server/statusdoc"
	"migrator/web"
)

const (
	// commandLimit covers an approval that waits for its fresh snapshot and good polls.
	commandLimit = 2 * time.Minute
	// publishLimit is how long the read model may lag behind an accepted command.
	publishLimit = 15 * time.Second
	// retryWatch is how long a retry is watched that was begun: most that do not help
	// end in the same reason at once.
	retryWatch = 3 * time.Second
	// pageLimit is how long somebody waits for a page that asks the migration's loop.
	pageLimit = 20 * time.Second
)

func verbs() []orchestrate.Verb {
	return []orchestrate.Verb{orchestrate.Advance, orchestrate.Pause, orchestrate.Resume, orchestrate.Retry, orchestrate.Drill,
		orchestrate.Revert, orchestrate.Abandon, orchestrate.Node, orchestrate.Repair, orchestrate.Withdraw, orchestrate.Rehearsal,
		orchestrate.Retire}
}

// approves reports whether a verb can be the first of two approvals.
func approves(verb orchestrate.Verb) bool {
	return verb == orchestrate.Advance || verb == orchestrate.Revert
}

// order is the body of a command, as JSON or as a form of the page.
type order struct {
	Digest    string           `json:"digest" description:"advance, revert, node, repair: the digest of the reviewed plan, or at least its first 8 characters"`
	Confirm   string           `json:"confirm" description:"the migration's name, required for an irreversible plan or a revert; a revert with it pauses a plan in progress, even without a digest"`
	Accept    string           `json:"accept" description:"advance: an availability gate to override, or a lost broker such as broker-3; withdraw: the gate whose overrides end"`
	Reason    string           `json:"reason" description:"the reason for an override, or for abandoning a plan"`
	Skip      string           `json:"skip" description:"advance: an optional upgrade plan to skip"`
	At        time.Time        `json:"at" description:"advance: when the plan is to start, in RFC 3339"`
	Kind      string           `json:"kind" description:"drill: clean or crash; node: add, replace, remove, restart or accept"`
	Node      *int32           `json:"node" description:"node: the node's ID"`
	Nodes     string           `json:"nodes" description:"node restart, in place of node: brokers, controllers or all"`
	Actor     string           `json:"actor" description:"the operator's name, if the service has no individual users"`
	To        string           `json:"to" description:"revert: load, initial or software; pause: the revert to offer at the next safe point"`
	Rehearsal *gates.Rehearsal `json:"rehearsal" description:"rehearsal: the summary of a successful rehearsal's evidence; migrator migration rehearsal add fills it in"`
	Basis     string           `json:"basis" description:"from the command's row in the status, or from a previewed plan; rejects an outdated command"`

	page string // the page whose form this is
}

func (s *Server) command(verb orchestrate.Verb) migrationHandler {
	return func(c echo.Context, m Machine, name string) error {
		o, err := readOrder(c)
		if err != nil {
			return err
		}
		if err := typed(verb, name, o); err != nil {
			return err
		}
		ctx, cancel := s.bounded(c.Request().Context(), commandLimit)
		defer cancel()
		before := m.Status()
		err = m.Do(ctx, orchestrate.Command{Verb: verb, Basis: o.Basis,
			Actor: actor(c, o), From: from(c), Role: callerOf(c).role, Grant: callerOf(c).grant,
			Digest: o.Digest, Confirm: o.Confirm, Accept: o.Accept, Skip: o.Skip, Reason: o.Reason,
			Kind: o.Kind, Node: o.Node, Nodes: o.Nodes, To: cluster.Phase(o.To), Rehearsal: o.Rehearsal, At: o.At})
		if err != nil {
			return err
		}
		var now status.Status
		if verb == orchestrate.Retry {
			now = s.tried(ctx, m, before)
		} else {
			now = s.settled(ctx, m, verb, o)
		}
		if verb == orchestrate.Pause && o.page == "/back" { // the plan appears there at the safe point
			return s.redirect(c, http.StatusSeeOther, web.RevertURL(name, cluster.Phase(o.To)))
		}
		if isForm(c) {
			return s.redirect(c, http.StatusSeeOther, o.next()+"?name="+url.QueryEscape(name))
		}
		if approves(verb) && (now.Approvals.Half(o.Digest) || now.Scheduled != nil && digests.Match(o.Digest, now.Scheduled.Digest)) {
			return c.JSON(http.StatusAccepted, statusdoc.Of(now)) // taken, and nothing started yet
		}
		return c.JSON(http.StatusOK, statusdoc.Of(now))
	}
}

// typed requires more than a click for a drill or an abandonment. A command line has been typed already.
func typed(verb orchestrate.Verb, name string, o order) error {
	switch {
	case o.page == "":
	case verb == orchestrate.Drill && o.Confirm != name:
		detail := fmt.Sprintf("type %s to confirm stopping its active controller; nothing was changed", name)
		return &problem{Status: http.StatusUnprocessableEntity, Code: "confirm", Exit: 3, Field: "confirm", Detail: detail}
	case verb == orchestrate.Abandon && strings.TrimSpace(o.Reason) == "":
		return &problem{Status: http.StatusBadRequest, Code: "no-reason", Exit: 2, Field: "reason", Detail: "say why you abandon the plan"}
	}
	return nil
}

// next is the page after a form: the live one shows what was begun, and the checks
// what was accepted.
func (o order) next() string {
	if o.Accept != "" && o.page == "/checks" {
		return o.page
	}
	return "/"
}

// bounded ends with the request, the limit, or the server.
func (s *Server) bounded(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	go func() {
		select {
		case <-s.stop:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// settled waits until the read model shows what the command did: after an
// approval nobody must read needs-approval, paused or blocked any more.
func (s *Server) settled(ctx context.Context, m Machine, verb orchestrate.Verb, o order) status.Status {
	ctx, cancel := context.WithTimeout(ctx, publishLimit)
	defer cancel()
	now, _ := await(ctx, m, func(now status.Status) bool { return shows(now, verb, o) })
	return now
}

// tried waits until a retry is blocked anew, or goes on.
func (s *Server) tried(ctx context.Context, m Machine, before status.Status) status.Status {
	ctx, cancel := context.WithTimeout(ctx, publishLimit)
	defer cancel()
	anew := func(now status.Status) bool {
		return now.Blocked != nil && (before.Blocked == nil || !now.Blocked.At.Equal(before.Blocked.At))
	}
	now, _ := await(ctx, m, func(now status.Status) bool { return now.Blocked == nil || anew(now) })
	if now.Blocked != nil {
		return now
	}
	ctx, stop := context.WithTimeout(ctx, retryWatch)
	defer stop()
	now, _ = await(ctx, m, anew)
	return now
}

func shows(s status.Status, verb orchestrate.Verb, o order) bool {
	now := s.RunStatus
	if s.Approvals.Half(o.Digest) {
		return true
	}
	switch verb {
	case orchestrate.Advance, orchestrate.Drill, orchestrate.Revert:
		onlyAccepted := verb == orchestrate.Advance && o.Digest == ""
		return onlyAccepted || now != status.NeedsApproval && now != status.Paused && now != status.Blocked
	case orchestrate.Resume:
		return now != status.Paused
	default:
		return true
	}
}

// migrationHandler serves a route that has the name of a migration in its path.
type migrationHandler func(c echo.Context, m Machine, name string) error

// named looks up that migration, and rejects an unknown name.
func (s *Server) named(next migrationHandler) echo.HandlerFunc {
	return func(c echo.Context) error {
		name := c.Param("name")
		m, ok := s.service.Machine(name)
		if !ok {
			return unknownName(name)
		}
		return next(c, m, name)
	}
}

func isForm(c echo.Context) bool {
	kind, _, err := mime.ParseMediaType(c.Request().Header.Get("Content-Type"))
	return err == nil && kind == "application/x-www-form-urlencoded"
}

// formFields maps each field of a command's form to its destination. Validation and parsing share
// this table, so that a field that is read cannot be rejected as unknown.
func (o *order) formFields() map[string]*string {
	return map[string]*string{"accept": &o.Accept, "actor": &o.Actor, "confirm": &o.Confirm, "digest": &o.Digest, "kind": &o.Kind, "node": &o.Nodes,
		"page": &o.page, "reason": &o.Reason, "skip": &o.Skip, "basis": &o.Basis, "to": &o.To,
		"at": new(string), // formTime parses it
		"id": new(string), // the node whose page shows a rejection
	}
}

// readOrder takes an empty body as an order without particulars.
func readOrder(c echo.Context) (o order, err error) {
	if isForm(c) {
		for name, field := range o.formFields() {
			*field = c.FormValue(name)
		}
		o.Node, o.Nodes = cluster.ParseNodes(o.Nodes)
		o.At, err = formTime(c)
		return o, err
	}
	err = decodeBody(c, &o)
	return o, err
}

// maxActor bounds what the journal keeps of who asked.
const maxActor = 120

// actor is who the journal names: the owner of the token; where nobody has one
// of their own what the client says, else the user of HTTP Basic, else where the
// request came from.
func actor(c echo.Context, o order) string {
	if who := callerOf(c); who.name != "" {
		return who.name
	}
	name := o.Actor
	if user, _, ok := c.Request().BasicAuth(); ok && name == "" {
		name = user
	}
	if name = cmp.Or(name, callerOf(c).account); name == "" && isForm(c) {
		name = "dashboard at " + c.RealIP()
	}
	if name == "" {
		name = "API at " + c.RealIP()
	}
	return strings.ToValidUTF8(name[:min(len(name), maxActor)], "")
}

// from is the address that the journal keeps beside the name of a known person.
func from(c echo.Context) string {
	if callerOf(c).name == "" {
		return ""
	}
	return c.RealIP()
}
