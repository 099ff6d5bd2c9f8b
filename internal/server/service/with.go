package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/fleet"
	"migrator/internal/engine/orchestrate"
)

// Connect makes a migration's observer, executor and canary. record reads its
// journal; the rest of the answer is filled in by the service.
type Connect func(m config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps

// OpenWith is Open with other ways to the clusters than those of
// migrations.yaml, for a cluster that is not real.
func OpenWith(o Options, connect Connect) (*Service, error) {
	store, err := journal.OpenShared(o.DataDir, known)
	if err != nil {
		return nil, err
	}
	s := &Service{log: o.Log, store: store, dataDir: o.DataDir, claimed: map[string]string{}, quorums: &quorums{}, diagnoses: make(chan struct{}, maxDiagnoses), serverLog: o.ServerLog,
		opts: o, connect: connect, fleet: &fleet.Fleet{}, reloads: make(chan reloadRequest), ended: make(chan struct{})}
	s.lifetime, s.end = context.WithCancel(context.Background())
	s.quorums.newChecker = s.newChecker
	s.quorums.add(o.File.Quorums)
	if o.Mirror != "" {
		s.mirror = mirror.Start(o.Mirror, o.DataDir, store)
	}
	if _, err := s.add(o.File, o.File.Migrations); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	if o.Rejected {
		s.holdForRejectedFile()
	}
	return s, nil
}

func (s *Service) openConnected(m config.Migration, member *fleet.Member, predecessor *orchestrate.Machine) (*running, error) {
	b := book{s.store, m.Name}
	deps := s.connect(m, b.Read, s.store.Blobs())
	deps.Journal, deps.Series, deps.Blobs, deps.Log, deps.Now, deps.Failpoint = b, seriesStore{s.store, m.Name}, s.store.Blobs(), cmp.Or(deps.Log, s.log), time.Now, s.opts.Failpoint
	deps.Claim, deps.Mirror = func(id string) error { return s.claim(id, m.Name) }, s.mirrorBehind
	deps.Predecessor, deps.Fleet, deps.Grants = predecessor, member, s.opts.Grants
	machine, err := orchestrate.NewOrBroken(m, deps)
	if err != nil {
		return nil, fmt.Errorf("migration %s: %w", m.Name, err)
	}
	return &running{cfg: m, member: member, machine: machine}, nil
}
