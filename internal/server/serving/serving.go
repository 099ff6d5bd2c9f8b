// Package serving is the life of the service's process: its loops and its HTTP
// side beside each other, and an end that brings open batches back first.
package serving

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/server/httpapi"
	"migrator/internal/server/service"
)

// Options are how the service is reached.
type Options struct {
	Listen    string // host:port
	Token     config.Secret
	Users     []config.User
	Pages     config.Service
	Log       *slog.Logger
	Simulator httpapi.Simulator // nil outside the demo
	Listening func(url string)  // called once the API can be asked
	// Configuration replaces Users and Pages. Each of the Hangups reloads it. Both may be nil.
	Configuration *Configuration
	Hangups       <-chan os.Signal
}

// ErrCutShort ends the process while nodes may be down by our hand.
var ErrCutShort = errors.New("terminated by a second signal: the outcome of the running action is unknown and will be checked at the next start")

// Run serves until the loops end, the HTTP side fails, or signals ask for an
// end: the first lets open batches come back, a second one cuts short. It
// closes the service.
func Run(ctx context.Context, svc *service.Service, o Options) error {
	api := httpapi.Options{Listen: o.Listen, Token: o.Token, Users: o.Users, Pages: o.Pages, DataDir: svc.DataDir(), Log: o.Log, Messages: svc.Messages, Quorums: svc.Quorums, Snapshot: svc.Snapshot, Simulator: o.Simulator}
	if c := o.Configuration; c != nil {
		api.Pages = c.File.Service
		api.Users, api.Pages.Login, api.AuthRequired = c.Grants().Users, c.Grants().Login, c.Grants().Required
	}
	server, err := httpapi.New(httpapi.Of(svc), api)
	if err == nil {
		err = server.Listen()
	}
	if err != nil {
		return errors.Join(err, svc.Close())
	}
	server.Reloaded(o.Configuration == nil || !o.Configuration.Rejected)
	o.Listening(server.URL())
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go reloadOnSignal(ctx, svc, server, o)
	return newServing(ctx, svc, server, o.Log).wait()
}

// serving is a service under way with its two goroutines.
type serving struct {
	svc    *service.Service
	log    *slog.Logger
	drain  chan struct{}
	cancel context.CancelFunc // of both, at once
	loops  chan error
	http   chan error
	quit   context.CancelFunc // of the HTTP side
}

func newServing(ctx context.Context, svc *service.Service, server *httpapi.Server, log *slog.Logger) *serving {
	ctx, cancel := context.WithCancel(ctx)
	answering, quit := context.WithCancel(ctx)
	s := &serving{svc: svc, log: log, drain: make(chan struct{}), cancel: cancel, loops: make(chan error, 1), http: make(chan error, 1), quit: quit}
	go func() { s.loops <- svc.Run(ctx, s.drain) }()
	go func() { s.http <- server.Serve(answering) }()
	return s
}

// wait ends with the loops, with a failed HTTP side, or by signals.
func (s *serving) wait() error {
	defer s.cancel()
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	defer signal.Stop(signals)
	told := time.NewTicker(2 * time.Second)
	defer told.Stop()
	draining := false
	for {
		select {
		case err := <-s.loops:
			s.quit()
			return errors.Join(err, <-s.http, s.svc.Close())
		case err := <-s.http:
			s.cancel()
			return errors.Join(err, <-s.loops, s.svc.Close())
		case sig := <-signals:
			if draining {
				return ErrCutShort
			}
			draining = true
			close(s.drain)
			s.log.Info("stopping after the nodes of the current batch are back and the current section is complete; send a second signal to exit immediately", "signal", sig.String())
		case <-told.C:
			if draining {
				s.sayWaiting()
			}
		}
	}
}

// sayWaiting names what still holds the end up.
func (s *serving) sayWaiting() {
	for _, name := range s.svc.Names() {
		m, ok := s.svc.Machine(name)
		if !ok {
			continue
		}
		if st := m.Status(); (st.RunStatus == status.Executing || st.RunStatus == status.Reverting) && st.Step != nil {
			s.log.Info("stopping: waiting", "cluster", name, "step", st.Step.ID, "for", st.Detail)
		}
	}
}
