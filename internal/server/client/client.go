// Package client asks a migrator service over HTTP, for the command line and
// the rehearsal.
package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"migrator/internal/base/limit"
	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/gates"
	"migrator/internal/remote/noderead"
	"migrator/internal/server/statusdoc"
)

// Refusal is a command or question that the service answered with no. Exit is
// what a command line ends with.
type Refusal struct {
	Code    string
	Exit    int
	Message string
	Plan    *status.Plan // the one to read, where its digest was missing or stale
	Paused  bool         // the revert has not started, but the migration is paused for it
}

// UnknownName is the code of a refusal for a migration that the service does not have.
const UnknownName = "unknown-name"

func (r *Refusal) Error() string { return r.Message }

// UnreachableError is a service that gave no answer.
type UnreachableError struct {
	Server string
	Cause  error
}

func (e *UnreachableError) Error() string {
	cause := e.Cause
	if named := (*url.Error)(nil); errors.As(cause, &named) {
		cause = named.Err // the address has been said
	}
	return fmt.Sprintf("cannot connect to the migrator service at %s (%v).\n  To start it:           %s\n  If it runs elsewhere:  --server URL, or MIGRATOR_SERVER=URL\n  Without a service:     migrator preflight, migrator plan", e.Server, cause, starts())
}

// Unwrap gives the cause.
func (e *UnreachableError) Unwrap() error { return e.Cause }

const (
	replyLimit = 3 * time.Minute // an approval waits for a fresh snapshot and good polls

	maxRedirects = 10
)

// Client asks one service.
type Client struct {
	server string
	token  config.Secret
	http   *http.Client

	warnings io.Writer // see WarnTo
	warned   sync.Once

	// Waiting is called before each query or command, and its result afterward. Streams and downloads are not included.
	Waiting func() (done func())
}

// New describes a client; it connects when it is asked something.
func New(server string, token config.Secret) *Client {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.Proxy = nil // a service beside the cluster is never asked through the web's proxy
	transport.ResponseHeaderTimeout = replyLimit
	return &Client{server: strings.TrimSuffix(server, "/"), token: token, warnings: io.Discard,
		Waiting: func() func() { return func() {} },
		http:    &http.Client{Transport: transport, CheckRedirect: checkRedirect}}
}

// checkRedirect stops at a redirect that turns a command into a GET. The page at its
// end, such as a proxy's login form, would otherwise count as the command's success.
func checkRedirect(next *http.Request, via []*http.Request) error {
	if next.Method != via[0].Method || len(via) >= maxRedirects {
		return fmt.Errorf("the request was redirected to %s://%s%s and not executed; use the URL in service.url", next.URL.Scheme, next.URL.Host, next.URL.EscapedPath())
	}
	return nil
}

// Command is an order with its particulars.
type Command struct {
	Digest    string           `json:"digest"`
	Basis     string           `json:"basis,omitempty"`
	Confirm   string           `json:"confirm"`
	Accept    string           `json:"accept"`
	Skip      string           `json:"skip,omitempty"`
	At        time.Time        `json:"at,omitzero"`
	Reason    string           `json:"reason"`
	Kind      string           `json:"kind"`
	Node      *int32           `json:"node,omitempty"`
	Nodes     string           `json:"nodes,omitempty"`
	Actor     string           `json:"actor"`
	To        string           `json:"to"`
	Rehearsal *gates.Rehearsal `json:"rehearsal"`
}

// List gives every migration's status.
func (c *Client) List(ctx context.Context) ([]status.Status, error) {
	var out statusdoc.List
	err := c.get(ctx, "/api/v1/migrations", &out)
	return lists.Map(out.Migrations, statusdoc.Status.Whole), err
}

// Status gives one migration's status.
func (c *Client) Status(ctx context.Context, name string) (status.Status, error) {
	var out statusdoc.Status
	err := c.get(ctx, one(name), &out)
	return out.Whole(), err
}

// Journal gives the entries after a sequence number.
func (c *Client) Journal(ctx context.Context, name string, after uint64) ([]journal.Entry, error) {
	var out struct {
		Entries []journal.Entry `json:"entries"`
	}
	err := c.get(ctx, one(name)+"/journal?after="+strconv.FormatUint(after, 10), &out)
	return out.Entries, err
}

// Log gives the newest lines of a node's logs.
func (c *Client) Log(ctx context.Context, name string, node int32, lines int) ([]noderead.LastLines, error) {
	var out struct {
		Files []noderead.LastLines `json:"files"`
	}
	err := c.get(ctx, fmt.Sprintf("%s/nodes/%d/log?lines=%d", one(name), node, lines), &out)
	return out.Files, err
}

// Evidence writes the evidence pack into a folder.
func (c *Client) Evidence(ctx context.Context, name, dir string) error {
	answer, err := c.send(ctx, http.MethodGet, one(name)+"/evidence", nil)
	if err != nil {
		return err
	}
	return errors.Join(evidence.ReadTar(answer.Body, dir), answer.Body.Close())
}

// File gives a planned file by the path that an errand names.
func (c *Client) File(ctx context.Context, path string) ([]byte, error) {
	answer, err := c.send(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	data, err := limit.Response.ReadAll(answer.Body)
	return data, errors.Join(err, answer.Body.Close())
}

// Advance approves the plan whose digest is named, or accepts a gate.
func (c *Client) Advance(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "advance", order)
}

// Pause pauses after the present step.
func (c *Client) Pause(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "pause", order)
}

// Resume goes on after a pause.
func (c *Client) Resume(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "resume", order)
}

// Node adds, replaces or removes a broker. Without a digest, the refusal has the plan.
func (c *Client) Node(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "node", order)
}

// Abandon ends the running plan at a step that has changed nothing.
func (c *Client) Abandon(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "abandon", order)
}

// Retire requests the plan that decommissions ZooKeeper.
func (c *Client) Retire(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "retire", order)
}

// Withdraw cancels a scheduled plan, the first of two approvals, or an override.
func (c *Client) Withdraw(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "withdraw", order)
}

// Repair writes lost topic IDs back to ZooKeeper.
func (c *Client) Repair(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "repair", order)
}

// Retry tries a blocked step again.
func (c *Client) Retry(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "retry", order)
}

// Drill runs one failover drill now.
func (c *Client) Drill(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "drill", order)
}

// Audit compares ZooKeeper with the metadata log now.
func (c *Client) Audit(ctx context.Context, name string) (out gates.Audit, err error) {
	err = c.call(ctx, http.MethodPost, one(name)+"/audit", &out)
	return out, err
}

// Snapshot has the service write an archive of its data directory.
func (c *Client) Snapshot(ctx context.Context) (out mirror.Snapshot, err error) {
	defer c.Waiting()()
	err = c.call(ctx, http.MethodPost, "/api/v1/snapshot", &out)
	return out, err
}

// Revert starts the way back whose digest is named; without one the refusal
// carries its plan.
func (c *Client) Revert(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "revert", order)
}

// Rehearsal registers a green rehearsal.
func (c *Client) Rehearsal(ctx context.Context, name string, order Command) error {
	return c.command(ctx, name, "rehearsal", order)
}

func one(name string) string { return "/api/v1/migrations/" + url.PathEscape(name) }

func (c *Client) command(ctx context.Context, name, verb string, order Command) error {
	answer, err := c.post(ctx, one(name)+"/"+verb, order)
	if err != nil {
		return err
	}
	return answer.Body.Close()
}

func (c *Client) post(ctx context.Context, path string, command any) (*http.Response, error) {
	body, err := json.Marshal(command)
	if err != nil {
		return nil, fmt.Errorf("encode the command: %w", err)
	}
	defer c.Waiting()()
	return c.send(ctx, http.MethodPost, path, body)
}

func (c *Client) get(ctx context.Context, path string, into any) error {
	defer c.Waiting()()
	return c.call(ctx, http.MethodGet, path, into)
}

// call sends a request without a body, and decodes the response.
func (c *Client) call(ctx context.Context, method, path string, into any) error {
	answer, err := c.send(ctx, method, path, nil)
	if err != nil {
		return err
	}
	return c.decode(answer, into)
}

func (c *Client) decode(answer *http.Response, into any) error {
	defer answer.Body.Close()
	if err := json.NewDecoder(limit.Response.Reader(answer.Body)).Decode(into); err != nil {
		return fmt.Errorf("read the response from %s: %w", c.server, err)
	}
	return nil
}

// send answers only with a success; everything else is an error with its kind.
func (c *Client) send(ctx context.Context, method, path string, body []byte) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, c.server+path, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("request to %s: %w", c.server, err)
	}
	request.Header.Set("Content-Type", "application/json")
	if !c.token.Empty() {
		request.Header.Set("Authorization", "Bearer "+c.token.Reveal())
	}
	answer, err := c.http.Do(request)
	if err != nil {
		return nil, c.noAnswer(ctx, err)
	}
	if answer.StatusCode >= 200 && answer.StatusCode < 300 {
		c.checkRelease(answer)
		return answer, nil
	}
	return nil, errors.Join(c.refusal(answer), answer.Body.Close())
}

// noAnswer: our own end is no fault of the service.
func (c *Client) noAnswer(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return &UnreachableError{Server: c.server, Cause: err}
}

func (c *Client) refusal(answer *http.Response) error {
	text, err := limit.Response.ReadAll(answer.Body)
	if err != nil {
		return &UnreachableError{Server: c.server, Cause: err}
	}
	var p struct {
		Detail string       `json:"detail"`
		Code   string       `json:"code"`
		Exit   int          `json:"exit"`
		Plan   *status.Plan `json:"plan"`
		Paused bool         `json:"paused"`
		Field  string       `json:"field"`
	}
	if json.Unmarshal(text, &p) != nil || p.Code == "" {
		return &UnreachableError{Server: c.server, Cause: fmt.Errorf("the server is not a migrator service: HTTP %s", answer.Status)}
	}
	c.checkRelease(answer)
	if p.Code == routingCode {
		p.Detail = c.describeMissingRoute(answer)
	}
	if p.Field != "" { // each has a flag of the same name
		p.Detail += " (--" + p.Field + ")"
	}
	return &Refusal{Code: p.Code, Exit: p.Exit, Message: p.Detail, Plan: p.Plan, Paused: p.Paused}
}

// unit is where the package puts the service's systemd unit.
const unit = "/usr/lib/systemd/system/migrator.service"

// UnitInstalled reports whether a package has installed the service on this host.
func UnitInstalled() bool {
	_, err := os.Stat(unit)
	return err == nil
}

// starts is the command that starts a service on this machine. One started by hand beside
// an installed one would begin with an empty data folder.
func starts() string {
	if UnitInstalled() {
		return "sudo systemctl start migrator; if it does not stay up, read sudo journalctl -u migrator"
	}
	return "migrator serve --data DIR"
}
