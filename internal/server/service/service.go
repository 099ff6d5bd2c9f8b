// Package service wires what `serve` and the rehearsal run: one journal, one
// machine per migration, each with its observer, executor and canary.
package service

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/fleet"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/preflight"
	"migrator/internal/preflight/survey"
	"migrator/internal/remote"
	"migrator/internal/server/notify"
)

// Options are what a service is started with.
type Options struct {
	File      config.File
	DataDir   string
	Log       *slog.Logger
	Failpoint func(orchestrate.Boundary, plan.Action) // nil outside tests
	// ServerLog replaces the log files of simulated nodes.
	ServerLog func(name string, id int32, most int) []string
}

// Service holds the store and a machine for each migration.
type Service struct {
	log      *slog.Logger
	store    *journal.Store
	dataDir  string
	machines []*running
	quorums  *quorums
	claims   sync.Mutex
	claimed  map[string]string // cluster id -> migration

	serverLog func(name string, id int32, most int) []string
}

// DataDir returns the data directory.
func (s *Service) DataDir() string { return s.dataDir }

type running struct {
	cfg      config.Migration
	machine  *orchestrate.Machine
	observer *observe.Observer
	executor *execute.Executor
	canary   *workload
	driver   *driver
	teller   *notify.Notifier
}

// Open opens the store and replays every migration's journal. Nothing runs yet.
func Open(o Options) (*Service, error) {
	store, err := journal.OpenShared(o.DataDir, known)
	if err != nil {
		return nil, err
	}
	s := &Service{log: o.Log, store: store, dataDir: o.DataDir, claimed: map[string]string{}, quorums: newQuorums(o.File.Quorums)}
	all := fleet.New(o.File.Migrations, o.File.Service.MaxRolling)
	for _, m := range o.File.Migrations {
		r, err := s.open(m, o, all.Member(m.Name))
		if err != nil {
			return nil, errors.Join(err, s.Close())
		}
		s.machines = append(s.machines, r)
	}
	return s, nil
}

func known(kind string) bool { return slices.Contains(record.Kinds(), record.Kind(kind)) }

func (s *Service) open(m config.Migration, o Options, member *fleet.Member) (*running, error) {
	r := &running{cfg: m, canary: newWorkload(m), driver: newDriver(m, book{s.store, m.Name}), teller: notify.New(o.File.WithDefaultPage(m), o.DataDir, o.Log)}
	var err error
	backup := func(ctx context.Context, plan string) (string, error) { return keepZnodes(ctx, m, o.DataDir, plan) }
	if r.executor, err = execute.New(m, s.store.Blobs(), execute.Deps{Client: r.canary, ZNodes: r.driver.session, Backup: backup}); err != nil {
		return nil, fmt.Errorf("migration %s: %w", m.Name, err)
	}
	r.observer, err = observe.New(m, observe.Deps{Canary: r.canary.Stats, Preflight: new(preflight.Watch).Look, Log: o.Log})
	if err != nil {
		r.executor.Close()
		return nil, fmt.Errorf("migration %s: %w", m.Name, err)
	}
	r.machine, err = orchestrate.NewOrBroken(m, orchestrate.Deps{Observer: r.observer, Executor: r.executor, Journal: book{s.store, m.Name},
		Blobs: s.store.Blobs(), Canary: r.canary, Log: o.Log, Now: time.Now, Failpoint: o.Failpoint, TryAgain: remote.TryAgain, StaysOff: survey.StaysOff,
		Series:     seriesStore{s.store, m.Name},
		Claim:      func(id string) error { return s.claim(id, m.Name) },
		Lock:       r.driver,
		Fleet:      member,
		KeepZnodes: backup})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("migration %s: %w", m.Name, err), r.close())
	}
	return r, nil
}

// claim refuses two migrations of one cluster.
func (s *Service) claim(clusterID, name string) error {
	s.claims.Lock()
	defer s.claims.Unlock()
	if other, ok := s.claimed[clusterID]; ok && other != name {
		return fmt.Errorf("migrations %s and %s refer to the same cluster (ID %s): remove one from migrations.yaml", other, name, clusterID)
	}
	s.claimed[clusterID] = name
	return nil
}

// Run runs every machine until ctx ends. drain asks them to bring open batches
// to a safe end first; Run returns when all have.
func (s *Service) Run(ctx context.Context, drain <-chan struct{}) error {
	defer s.fill(ctx)()
	defer s.startNotifiers(ctx)()
	defer s.quorums.watch(ctx)()
	if len(s.machines) == 0 { // there are only quorums to watch
		select {
		case <-ctx.Done():
		case <-drain:
		}
	}
	var wg sync.WaitGroup
	errs := make([]error, len(s.machines))
	for i, r := range s.machines {
		wg.Go(func() {
			if err := r.machine.Run(ctx); err != nil && !errors.Is(err, context.Canceled) {
				errs[i] = fmt.Errorf("migration %s: %w", r.cfg.Name, err)
			}
		})
	}
	done := make(chan struct{})
	go func() { wg.Wait(); close(done) }()
	select {
	case <-done:
	case <-drain:
		for _, r := range s.machines {
			r.machine.Drain()
		}
		<-done
	}
	return errors.Join(errs...)
}

// Close lets go of everything; call it after Run has returned.
func (s *Service) Close() error {
	var errs []error
	for _, r := range s.machines {
		errs = append(errs, r.close())
	}
	return errors.Join(append(errs, s.store.Close())...)
}

func (r *running) close() error {
	if r.observer == nil {
		return nil // connected by somebody else
	}
	r.driver.Close()
	r.executor.Close()
	return r.observer.Close()
}

// Names lists the migrations in file order.
func (s *Service) Names() []string {
	var out []string
	for _, r := range s.machines {
		out = append(out, r.cfg.Name)
	}
	return out
}

// Machine finds a migration's machine.
func (s *Service) Machine(name string) (*orchestrate.Machine, bool) {
	for _, r := range s.machines {
		if r.cfg.Name == name {
			return r.machine, true
		}
	}
	return nil, false
}

// Config finds a migration's configuration.
func (s *Service) Config(name string) (config.Migration, bool) {
	for _, r := range s.machines {
		if r.cfg.Name == name {
			return r.cfg, true
		}
	}
	return config.Migration{}, false
}

// Journal reads a migration's entries after a sequence number.
func (s *Service) Journal(name string, after uint64) ([]journal.Entry, error) {
	return s.store.Read(name, after)
}

// Blob reads a file's content by its SHA-256, for the evidence pack.
func (s *Service) Blob(sha string) ([]byte, error) { return s.store.Blobs().Get(sha) }

// book is one migration's part of the journal.
type book struct {
	store *journal.Store
	name  string
}

func (b book) Append(kind, actor string, attempt int, body any, accept func(journal.Entry) error) (journal.Entry, error) {
	return b.store.AppendIf(b.name, kind, actor, attempt, body, time.Now(), accept)
}

func (b book) Read() ([]journal.Entry, error) { return b.store.Read(b.name, 0) }

func (b book) Each(after uint64, take func(journal.Entry) error) error {
	return b.store.Each(b.name, after, take)
}

func (b book) SaveCheckpoint(seq uint64, state []byte) error {
	return b.store.SaveCheckpoint(b.name, seq, state)
}

func (b book) Checkpoint() (seq uint64, state []byte) { return b.store.Checkpoint(b.name) }

// seriesStore is where one migration's series lie.
type seriesStore struct {
	store *journal.Store
	name  string
}

func (s seriesStore) Save(series []byte) error { return s.store.SaveSeries(s.name, series) }

func (s seriesStore) Load() ([]byte, error) { return s.store.LoadSeries(s.name) }
