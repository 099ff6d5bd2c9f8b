package service

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/server/notify"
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
	s := &Service{log: o.Log, store: store, dataDir: o.DataDir, claimed: map[string]string{}, quorums: newQuorums(o.File.Quorums), serverLog: o.ServerLog}
	for _, m := range o.File.Migrations {
		b := book{s.store, m.Name}
		deps := connect(m, b.Read, s.store.Blobs())
		deps.Journal, deps.Series, deps.Blobs, deps.Log, deps.Now, deps.Failpoint = b, seriesStore{s.store, m.Name}, s.store.Blobs(), cmp.Or(deps.Log, o.Log), time.Now, o.Failpoint
		deps.Claim = func(id string) error { return s.claim(id, m.Name) }
		machine, err := orchestrate.NewOrBroken(m, deps)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("migration %s: %w", m.Name, err), s.Close())
		}
		s.machines = append(s.machines, &running{cfg: m, machine: machine, teller: notify.New(o.File.WithDefaultPage(m), o.DataDir, o.Log)})
	}
	return s, nil
}
