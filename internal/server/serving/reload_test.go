package serving

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/httpapi"
	"migrator/internal/server/service"
)

func TestReloadOnSignal_ReportsInTheLogAndTheMetrics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := simcluster.New(simcluster.Options{Name: "payments", Seed: 1})
		svc, err := service.OpenWith(service.Options{DataDir: t.TempDir(), Log: slog.New(slog.DiscardHandler)},
			func(_ config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
				life := sim.Live(simcluster.RecordFunc(record), blobs)
				return orchestrate.Deps{Observer: life, Executor: life, Canary: life}
			})
		if err != nil {
			t.Fatal(err)
		}
		server, err := httpapi.New(httpapi.Of(svc), httpapi.Options{Listen: "127.0.0.1:0"})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- svc.Run(ctx, nil) }()
		synctest.Wait()

		for _, tt := range []struct {
			err           error
			logged, gauge string
		}{
			{nil, `msg="configuration reloaded" added=payments`, "1"},
			{errors.New("invalid"), "the previous one is still in use", "0"},
		} {
			var log strings.Builder
			hangups := make(chan os.Signal)
			c := &Configuration{Log: slog.New(slog.NewTextHandler(&log, nil)), Load: func() (config.File, []config.User, error) {
				return config.File{Migrations: []config.Migration{sim.Migration()}}, nil, tt.err
			}}
			c.Accept(config.File{}, nil)
			go reloadOnSignal(ctx, svc, server, Options{Hangups: hangups, Configuration: c})
			hangups <- syscall.SIGHUP
			synctest.Wait()
			if !strings.Contains(log.String(), tt.logged) {
				t.Errorf("the log lacks %q:\n%s", tt.logged, &log)
			}
			w := httptest.NewRecorder()
			server.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://127.0.0.1/metrics", nil))
			for _, want := range []string{`migration="payments"`, "\nmigrator_config_last_reload_successful " + tt.gauge + "\n"} {
				if !strings.Contains(w.Body.String(), want) {
					t.Errorf("the metrics lack %q", want)
				}
			}
		}
		cancel()
		if err := errors.Join(<-ended, svc.Close()); err != nil {
			t.Error(err)
		}
	})
}
