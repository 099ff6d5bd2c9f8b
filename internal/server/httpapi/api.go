// Package httpapi serves the JSON API, the event stream, the page and the
// metrics. It shows the read model of package status and computes no answer of
// its own; every command goes to the machine that decides.
package httpapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/labstack/echo/v4"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/history/series"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/quorum"
	"migrator/internal/recovery/diagnosis"
	"migrator/internal/remote/noderead"
	"migrator/internal/server/notify"
	"migrator/web"
)

// Machine is one migration under way.
type Machine interface {
	Shown
	Do(ctx context.Context, c orchestrate.Command) error
	// Subscribe says when there is a newer status, beginning with the present one.
	Subscribe() (news <-chan struct{}, giveBack func())
	// Audit compares both stores now.
	Audit(ctx context.Context) gates.Audit
}

// Shown is what of a migration can be read at any time.
type Shown interface {
	Status() status.Status
	Facts() facts.Snapshot
	Series() series.Curves
	// PlannedFile is a file that a person is to write in the open step, by its SHA-256.
	PlannedFile(sha string) ([]byte, bool)
}

// Service is what is served.
type Service interface {
	// Names lists the migrations in the order they are shown.
	Names() []string
	Machine(name string) (Machine, bool)
	Config(name string) (config.Migration, bool)
	Journal(name string, after uint64) ([]journal.Entry, error)
	// Log reads the newest lines of a node's logs.
	Log(ctx context.Context, name string, node int32, most int) ([]noderead.LastLines, error)
	// Diagnose checks a cluster's quorum now. It returns false for an unknown name.
	Diagnose(ctx context.Context, name string) (diagnosis.Result, bool)
	// RecentDiagnosis is for a page, which cannot wait for a check. It returns nil until one has finished.
	RecentDiagnosis(name string) *quorum.Report
	// Pack is what a migration's journal proves so far.
	Pack(name string) (evidence.Pack, error)
	// Evidence writes the evidence pack of a migration as a tar stream.
	Evidence(name string, w io.Writer) error
}

// Options are what a server is started with.
type Options struct {
	Listen string         // host:port; port 0 takes a free one
	Token  config.Secret  // without it and Users, only local accounts are admitted, on loopback
	Users  []config.User  // people with tokens of their own
	Pages  config.Service // where people log in on the page
	Log    *slog.Logger
	Now    func() time.Time // nil is time.Now
	// AuthRequired keeps authentication on although every user has been revoked.
	AuthRequired bool
	// DataDir keeps sessions across restarts; empty: they are kept in memory.
	DataDir string
	// Messages says how those to people fared, for the metrics; nil: nobody is told.
	Messages func() []notify.Count
	// Quorums reports on the clusters without `zookeeper`; nil: there are none.
	Quorums func() []quorum.Report
	// Snapshot archives the data directory; nil: there is none.
	Snapshot func() (mirror.Snapshot, error)
	// Simulator is nil outside the demo.
	Simulator Simulator
}

// ExposedError is a listen address that others could reach without a token.
type ExposedError struct{ Listen string }

func (e *ExposedError) Error() string {
	return fmt.Sprintf("refusing to listen on %s without authentication: set MIGRATOR_TOKEN, set service.users in migrations.yaml, or listen on 127.0.0.1", e.Listen)
}

const (
	headerLimit   = 10 * time.Second // to read a request's header
	shutdownLimit = 5 * time.Second  // for requests under way at the end
)

// Server is the HTTP side of the service.
type Server struct {
	service  Service
	opts     Options
	local    bool // listens on loopback only
	page     *web.Page
	door     atomic.Pointer[authenticator]
	sessions *sessions
	prints   responseCache
	activity activityCache
	reviewed reviewedPlans
	echo     *echo.Echo
	started  time.Time
	stop     chan struct{} // closed when streams must end
	socket   net.Listener

	reloadFailed atomic.Bool

	public     publicURL
	routeRoots map[string]bool // first path segment of every route
}

// New makes a server; nothing is listened on yet. Errors: *ExposedError, a
// listen address that makes no sense.
func New(s Service, o Options) (*Server, error) {
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if o.Messages == nil {
		o.Messages = func() []notify.Count { return nil }
	}
	if o.Snapshot == nil {
		o.Snapshot = func() (mirror.Snapshot, error) {
			return mirror.Snapshot{}, errors.New("this service has no data directory")
		}
	}
	if o.Quorums == nil {
		o.Quorums = func() []quorum.Report { return nil }
	}
	host, _, err := net.SplitHostPort(o.Listen)
	if err != nil {
		return nil, fmt.Errorf("listen address %q: %w", o.Listen, err)
	}
	local := loopback(host)
	door := newAuthenticator(o.Token, config.Grants{Users: o.Users, Login: o.Pages.Login, Required: o.AuthRequired}, o.Now, o.Log)
	if !local && door.open() && o.Pages.Login == nil {
		return nil, &ExposedError{o.Listen}
	}
	public, err := parsePublicURL(o.Pages.URL)
	if err != nil {
		return nil, err
	}
	if public.remote() && door.open() && o.Pages.Login == nil {
		o.Log.Warn("the reverse proxy's clients all count as its account; set service.users, service.login or MIGRATOR_TOKEN", "url", o.Pages.URL)
	}
	page, err := web.New()
	if err != nil {
		return nil, err
	}
	page.SetPrefix(public.prefix)
	srv := &Server{service: s, opts: o, local: local, public: public, page: page, sessions: newSessions(o, public), prints: responseCache{of: map[cachedEdition]*cachedResponse{}}, started: o.Now(), stop: make(chan struct{})}
	srv.door.Store(door)
	srv.activity.of, srv.activity.timelines = map[string]activity{}, map[string]cachedTimeline{}
	srv.echo = srv.routes()
	return srv, nil
}

// Handler answers requests; for tests without a socket.
func (s *Server) Handler() http.Handler { return s.echo }

// Listen binds the address, so that Addr is known and a used port is an error
// before anything runs.
func (s *Server) Listen() error {
	socket, err := net.Listen("tcp", s.opts.Listen)
	if err != nil {
		return fmt.Errorf("listen on %s: %w", s.opts.Listen, err)
	}
	s.socket = socket
	return nil
}

// URL is where the server answers, once it listens.
func (s *Server) URL() string {
	if s.socket == nil {
		return ""
	}
	return "http://" + s.socket.Addr().String()
}

// Serve answers until ctx ends; then streams end and requests under way get a
// short time. Call it once, after Listen.
func (s *Server) Serve(ctx context.Context) error {
	if s.socket == nil {
		return errors.New("serve: no listener is open")
	}
	server := &http.Server{Handler: s.echo, ConnContext: withPeer, ReadHeaderTimeout: headerLimit,
		ErrorLog: slog.NewLogLogger(s.opts.Log.Handler(), slog.LevelDebug)}
	server.RegisterOnShutdown(func() { close(s.stop) })
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(s.socket) }()
	select {
	case err := <-ended:
		return fmt.Errorf("serve %s: %w", s.opts.Listen, err)
	case <-ctx.Done():
	}
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownLimit)
	defer cancel()
	err := server.Shutdown(closing)
	if errors.Is(err, context.DeadlineExceeded) {
		err = server.Close()
	}
	<-ended
	return err
}
