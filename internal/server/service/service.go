// Package service wires what `serve` and the rehearsal run: one journal, one
// machine per migration, each with its observer, executor and canary.
package service

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/driverlock"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/fleet"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/preflight"
	"migrator/internal/preflight/survey"
	"migrator/internal/quorum"
	"migrator/internal/remote"
	"migrator/internal/server/notify"
)

// Options are what a service is started with.
type Options struct {
	File      config.File
	DataDir   string
	Mirror    string // a directory on another volume; empty: none
	Log       *slog.Logger
	Failpoint func(orchestrate.Boundary, plan.Action) // nil outside tests
	// Rejected means that File is outdated, because the current one is invalid. See ReloadRejected.
	Rejected bool
	// Grants returns the valid credentials; nil: approvals are never revoked.
	Grants func() *config.Grants
	// Reread returns the last valid configuration to a standby; nil: File never changes.
	Reread func() config.File
	// Hangups each make a standby call Reread.
	Hangups <-chan os.Signal
	// ServerLog replaces the log files of simulated nodes.
	ServerLog func(name string, id int32, most int) []string
	// QuorumHealth replaces the check of simulated controllers.
	QuorumHealth func(name string) quorum.Health
}

// Service holds the store and a machine for each migration.
type Service struct {
	log       *slog.Logger
	store     *journal.Store
	dataDir   string
	opts      Options // as at the start
	connect   Connect // nil for real clusters
	fleet     *fleet.Fleet
	mirror    *mirror.Writer // nil without one
	reloads   chan reloadRequest
	ended     chan struct{} // closed when Run returns
	snapshots sync.Mutex
	mu        sync.Mutex
	machines  []*running
	quorums   *quorums
	claims    sync.Mutex
	claimed   map[string]string // cluster id -> migration

	diagnoses chan struct{}   // a semaphore
	lifetime  context.Context // ends at Close
	end       context.CancelFunc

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
	driver   *driverlock.Lock
	teller   atomic.Pointer[notify.Notifier]
	quorum   viewedQuorum

	// These belong to Run.
	receivers    config.Notify
	windows      *config.Windows
	member       *fleet.Member
	proposal     orchestrate.Proposal
	hold         string // why no plan starts unattended, apart from the proposal
	stopNotifier func()
	stopFill     func()
}

// Open opens the store and replays every migration's journal. Nothing runs yet.
// With a mirror, call Standby first.
func Open(o Options) (*Service, error) { return OpenWith(o, nil) }

// add opens the migrations and lists them. After an error, it has added none.
func (s *Service) add(file config.File, migrations []config.Migration) ([]*running, error) {
	var added []*running
	members := fleet.Members(migrations, s.fleet)
	for i, m := range migrations {
		r, err := s.open(m, members[i], nil)
		if err != nil {
			for _, r := range added {
				err = errors.Join(err, r.close())
			}
			s.claims.Lock()
			defer s.claims.Unlock()
			maps.DeleteFunc(s.claimed, func(_, name string) bool {
				return slices.ContainsFunc(migrations, func(m config.Migration) bool { return m.Name == name })
			})
			return nil, err
		}
		m = file.WithDefaultPage(m)
		r.receivers, r.windows = m.Notify, m.Windows
		r.teller.Store(notify.New(m, s.dataDir, s.log))
		added = append(added, r)
	}
	s.fleet.Join(members, file.Service.MaxRolling)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.machines = slices.Concat(s.machines, added)
	return added, nil
}

// all returns the migrations. A reload replaces the slice and never changes it.
func (s *Service) all() []*running {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.machines
}

func known(kind string) bool { return slices.Contains(record.Kinds(), record.Kind(kind)) }

func (s *Service) open(m config.Migration, member *fleet.Member, predecessor *orchestrate.Machine) (*running, error) {
	if s.connect != nil {
		return s.openConnected(m, member, predecessor)
	}
	o := s.opts
	r := &running{cfg: m, member: member, canary: newWorkload(m), driver: driverlock.New(m, s.store)}
	var err error
	backup := func(ctx context.Context, plan string) (string, error) { return keepZnodes(ctx, m, o.DataDir, plan) }
	if r.executor, err = execute.New(m, s.store.Blobs(), execute.Deps{Client: r.canary, ZNodes: r.driver.Session, Backup: backup}); err != nil {
		return nil, fmt.Errorf("migration %s: %w", m.Name, err)
	}
	r.observer, err = observe.New(m, observe.Deps{Canary: r.canary.Stats, Preflight: new(preflight.Watch).Look, Log: o.Log,
		Monitoring: survey.ProbeMetrics, SetRequestLogging: func(ctx context.Context, on bool, brokers []int32) error {
			return r.executor.SetRequestLogging(ctx, r.machine.WatchedLogLevels(), on, brokers)
		}})
	if err != nil {
		r.executor.Close()
		return nil, fmt.Errorf("migration %s: %w", m.Name, err)
	}
	r.machine, err = orchestrate.NewOrBroken(m, orchestrate.Deps{Observer: r.observer, Executor: r.executor, Journal: book{s.store, m.Name},
		Blobs: s.store.Blobs(), Canary: r.canary, Log: o.Log, Now: time.Now, Failpoint: o.Failpoint, TryAgain: remote.TryAgain, StaysOff: survey.StaysOff,
		NewFindings: func(recorded, edited facts.Snapshot) []gates.EditRisk {
			return preflight.NewFindings(m, recorded, edited)
		},
		Series:      seriesStore{s.store, m.Name},
		Claim:       func(id string) error { return s.claim(id, m.Name) },
		Grants:      o.Grants,
		Lock:        r.driver,
		Fleet:       member,
		Predecessor: predecessor,
		Mirror:      s.mirrorBehind,
		KeepZnodes:  backup})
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

// Close lets go of everything; call it after Run has returned.
func (s *Service) Close() error {
	s.end()
	var errs []error
	for _, r := range s.all() {
		errs = append(errs, r.close())
	}
	if s.mirror != nil {
		s.mirror.Close()
	}
	return errors.Join(append(errs, s.store.Close())...)
}

func (r *running) close() error {
	if r.observer == nil {
		return nil // connected by somebody else
	}
	r.driver.Close()
	defer r.executor.Close() // the observer uses it to turn the request loggers off
	return r.observer.Close()
}

// Names lists the migrations in file order.
func (s *Service) Names() []string {
	var out []string
	for _, r := range s.all() {
		out = append(out, r.cfg.Name)
	}
	return out
}

// Machine finds a migration's machine.
func (s *Service) Machine(name string) (*orchestrate.Machine, bool) {
	for _, r := range s.all() {
		if r.cfg.Name == name {
			return r.machine, true
		}
	}
	return nil, false
}

// Config finds a migration's configuration.
func (s *Service) Config(name string) (config.Migration, bool) {
	for _, r := range s.all() {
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
