// Package resilience checks that the service survives: unknown facts, panics and
// unreadable journals. It runs the real service on simulated clusters.
package resilience

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/httpapi"
	"migrator/internal/server/service"
)

// running is a service and its HTTP handler.
type running struct {
	*service.Service
	t       *testing.T
	handler http.Handler
	stop    func()
}

// setup describes a service. wrap may put a fault between a migration and its cluster.
type setup struct {
	dir      string
	clusters []*simcluster.Cluster
	receiver config.Receiver
	wrap     func(name string, deps *orchestrate.Deps)
}

func start(t *testing.T, s setup) *running {
	t.Helper()
	var file config.File
	byName := map[string]*simcluster.Cluster{}
	for _, c := range s.clusters {
		m := c.Migration()
		m.Notify.Receivers = []config.Receiver{s.receiver}
		file.Migrations, byName[m.Name] = append(file.Migrations, m), c
	}
	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError}))
	svc, err := service.OpenWith(service.Options{File: file, DataDir: s.dir, Log: log},
		func(m config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
			life := byName[m.Name].Live(simcluster.RecordFunc(record), blobs)
			deps := orchestrate.Deps{Observer: life, Executor: life, Canary: life}
			if s.wrap != nil {
				s.wrap(m.Name, &deps)
			}
			return deps
		})
	if err != nil {
		t.Fatal(err)
	}
	server, err := httpapi.New(httpapi.Of(svc), httpapi.Options{Listen: "127.0.0.1:0", Log: log, Messages: svc.Messages})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- svc.Run(ctx, nil) }()
	r := &running{Service: svc, t: t, handler: server.Handler()}
	r.stop = sync.OnceFunc(func() {
		select {
		case err := <-ended:
			t.Errorf("the service ended by itself: %v", err)
			cancel()
		default:
			cancel()
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
		if err := svc.Close(); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(r.stop)
	return r
}

func (r *running) status(name string) status.Status {
	m, _ := r.Machine(name)
	return m.Status()
}

func (r *running) do(name string, c orchestrate.Command) error {
	m, _ := r.Machine(name)
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
	defer cancel()
	c.Actor, c.Confirm = "ann", name
	return m.Do(ctx, c)
}

// await returns the first status that is as wanted. It approves every plan on the way.
func (r *running) await(name string, limit time.Duration, wanted func(status.Status) bool) status.Status {
	r.t.Helper()
	m, _ := r.Machine(name)
	news, unsubscribe := m.Subscribe()
	defer unsubscribe()
	for timeout := time.After(limit); ; {
		s := m.Status()
		if wanted(s) {
			return s
		}
		if s.RunStatus == status.NeedsApproval {
			_ = r.do(name, orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}) // a refused plan is offered again
		}
		select {
		case <-news:
		case <-timeout:
			r.t.Fatalf("%s is still %s after %s: %s", name, s.RunStatus, limit, s.Story.Headline)
		}
	}
}

func (r *running) get(path string) *httptest.ResponseRecorder {
	w, req := httptest.NewRecorder(), httptest.NewRequestWithContext(r.t.Context(), http.MethodGet, path, nil)
	req.Host = "127.0.0.1"
	r.handler.ServeHTTP(w, req)
	return w
}

// renderAll requests the status, every page and the metrics.
func (r *running) renderAll(name string) {
	r.t.Helper()
	paths := []string{"/api/v1/migrations/" + name, "/api/v1/migrations/" + name + "/facts", "/api/v1/migrations/" + name + "/series", "/metrics", "/all", "/review", "/readiness"}
	for _, page := range []string{"/", "/fragment", "/checks", "/nodes", "/plan", "/drill", "/preflight", "/timeline"} {
		paths = append(paths, page+"?name="+name)
	}
	r.render(paths...)
}

func (r *running) render(paths ...string) {
	r.t.Helper()
	for _, path := range paths {
		if w := r.get(path); w.Code >= http.StatusInternalServerError {
			r.t.Fatalf("GET %s: HTTP %d %.300s", path, w.Code, w.Body)
		}
	}
}

func broken(s status.Status) bool {
	return len(s.Conditions()) > 0 && s.Conditions()[0].ID == status.MigrationBroken
}
