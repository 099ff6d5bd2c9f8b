package monitoring

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/client"
	migrations "migrator/internal/server/service"
	"migrator/internal/server/serving"
)

const (
	name  = "payments"
	token = "a-token-for-prometheus-0123456789"

	// limit ends a wait for something that never happens. It does not measure speed.
	limit = 3 * time.Minute
)

// liveService is the real service, with a simulated cluster behind it.
type liveService struct {
	t      *testing.T
	sim    *simcluster.Cluster
	url    string
	client *client.Client
	stop   func()
}

func startService(t *testing.T, receivers ...config.Receiver) *liveService {
	t.Helper()
	if testing.Short() {
		t.Skip("runs a migration in real time")
	}
	t.Parallel()
	s := &liveService{t: t, sim: simcluster.New(simcluster.Options{Name: name, Seed: 1, Speed: 20, Soak: time.Second})}
	m := s.sim.Migration()
	m.Gates.PollInterval, m.Gates.GoodPolls, m.Notify.Receivers = 100*time.Millisecond, 1, receivers
	log := slog.New(slog.DiscardHandler)
	svc, err := migrations.OpenWith(migrations.Options{File: config.File{Migrations: []config.Migration{m}}, DataDir: t.TempDir(), Log: log},
		func(_ config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
			life := s.sim.Live(simcluster.RecordFunc(record), blobs)
			return orchestrate.Deps{Observer: life, Executor: life, Canary: life}
		})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	listening, ended := make(chan string, 1), make(chan struct{})
	go func() {
		defer close(ended)
		err = serving.Run(ctx, svc, serving.Options{Listen: "127.0.0.1:0", Token: config.NewSecret(token), Log: log, Listening: func(url string) { listening <- url }})
	}()
	s.stop = func() {
		cancel()
		<-ended
	}
	t.Cleanup(s.stop)
	select {
	case s.url = <-listening:
	case <-ended:
		t.Fatal(err)
	}
	s.client = client.New(s.url, config.NewSecret(token))
	return s
}

func (s *liveService) waitFor(what string, done func(status.Status) bool) (last status.Status) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), limit)
	defer cancel()
	for {
		var err error
		if last, err = s.client.Status(ctx, name); err == nil && done(last) {
			return last
		}
		select {
		case <-ctx.Done():
			s.t.Fatalf("timed out waiting for %s: %v, %+v", what, err, last.Story)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// advanceTo approves plans until the named plan is offered.
func (s *liveService) advanceTo(plan string) {
	s.t.Helper()
	for approved := ""; ; {
		offer := s.waitFor("the next plan", func(st status.Status) bool {
			return st.RunStatus == status.NeedsApproval && st.Plan != nil && st.Plan.Digest != approved
		}).Plan
		if offer.Name == plan {
			return
		}
		if err := s.client.Advance(s.t.Context(), name, client.Command{Digest: offer.Digest, Actor: "test"}); err != nil {
			s.t.Fatalf("approve %s: %v", offer.Name, err)
		}
		approved = offer.Digest
	}
}
