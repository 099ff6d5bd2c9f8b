package service

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/server/notify"
)

const (
	afterRestart = " takes effect only after a restart of the service"
	rejectedNote = "The last reload of migrations.yaml was rejected; the service log has the errors."
)

var errStopping = errors.New("the service is stopping")

// Changes are the differences that a reload has found.
type Changes struct {
	Added []string
	// Pending are the changes that take effect only after a restart.
	Pending []string
}

type reloadRequest struct {
	file   *config.File // nil: it was rejected
	answer chan reloaded
}

type reloaded struct {
	Changes
	err error
}

// Reload adds clusters, and replaces the receivers, the change windows and max_rolling
// at once. A migration applies its other changes between two steps. After an error, nothing has changed.
func (s *Service) Reload(file config.File) (Changes, error) {
	for _, m := range file.Migrations {
		_ = secrets.Fill(context.Background(), m) // a secret that cannot be read counts as unchanged
	}
	return s.request(&file)
}

// ReloadRejected holds every scheduled plan until the next reload succeeds: the rejected file
// may have had a freeze date for any of them.
func (s *Service) ReloadRejected() {
	_, _ = s.request(nil) // it fails only if the service is stopping
}

func (s *Service) holdForRejectedFile() {
	for _, r := range s.all() {
		r.hold, r.proposal.Others = "the last reload of migrations.yaml was rejected", []string{rejectedNote}
		r.configure()
	}
}

func (s *Service) request(file *config.File) (Changes, error) {
	r := reloadRequest{file, make(chan reloaded, 1)}
	select {
	case s.reloads <- r:
		answer := <-r.answer
		return answer.Changes, answer.err
	case <-s.ended:
		return Changes{}, errStopping
	}
}

func (s *Service) reload(l *runState, file *config.File) reloaded {
	if file == nil {
		s.holdForRejectedFile()
		return reloaded{}
	}
	var c Changes
	present := map[string]config.Migration{}
	for _, m := range s.quorums.clusters {
		present[m.Name] = m
	}
	for _, r := range s.all() {
		present[r.cfg.Name] = r.cfg
	}
	var migrations, quorums []config.Migration
	for _, m := range slices.Concat(file.Migrations, file.Quorums) {
		old, exists := present[m.Name]
		delete(present, m.Name)
		switch {
		case exists && (!slices.Equal(old.After, m.After) || (old.QuorumOnly || m.QuorumOnly) && len(old.Changes(m)) > 0):
			c.Pending = append(c.Pending, "the changes to "+m.Name)
		case exists:
		case m.QuorumOnly:
			quorums, c.Added = append(quorums, m), append(c.Added, m.Name)
		default:
			migrations, c.Added = append(migrations, m), append(c.Added, m.Name)
		}
	}
	for name := range present {
		c.Pending = append(c.Pending, "the removal of "+name)
	}
	var shared []string
	if was, now := s.opts.File.Service, file.Service; was.URL != now.URL || was.Login.NeedsRestart(now.Login) || !slices.Equal(was.TrustedProxies, now.TrustedProxies) {
		const keys = "service.url, service.login or service.trusted_proxies"
		c.Pending, shared = append(c.Pending, keys), []string{"The change to " + keys + afterRestart + "."}
	}
	slices.Sort(c.Pending)

	existing := s.all()
	added, err := s.add(*file, migrations)
	if err != nil {
		return reloaded{err: err}
	}
	for _, r := range added {
		s.start(l, r)
	}
	l.unmanaged.Stop()
	l.unmanaged.File = *file
	s.quorums.add(quorums)
	l.helpers = append(l.helpers, s.quorums.watch(l.ctx, quorums))
	for _, r := range existing {
		r.hold, r.proposal = "", orchestrate.Proposal{Others: shared}
		if i := slices.IndexFunc(file.Migrations, func(m config.Migration) bool { return m.Name == r.cfg.Name }); i >= 0 {
			s.update(l, r, file.WithDefaultPage(file.Migrations[i]))
		} else {
			r.needsRestart("the removal of this migration from migrations.yaml")
		}
		r.configure()
	}
	return reloaded{Changes: c}
}

// configure passes what the reloads have found to the machine.
func (r *running) configure() {
	hold := r.hold
	if hold == "" && r.proposal.Next != nil {
		hold = "migrations.yaml has changes to this cluster that are not in effect yet"
	}
	r.machine.Reconfigure(r.windows, hold)
	r.machine.Propose(r.proposal)
}

// needsRestart holds the migration's unattended plans for a change that a reload cannot apply.
func (r *running) needsRestart(change string) {
	r.hold = change + afterRestart
	r.proposal.Others = append(slices.Clip(r.proposal.Others), humanize.Capitalize(r.hold)+".")
}

func (s *Service) update(l *runState, r *running, m config.Migration) {
	if !slices.Equal(r.cfg.After, m.After) {
		r.needsRestart("the change to `after` in migrations.yaml")
	}
	m.After, r.windows = r.cfg.After, m.Windows
	if changes := r.cfg.Changes(m); len(changes) > 0 {
		r.proposal.Next, r.proposal.Changes = &m, strings.Join(changes, ", ")
	}
	if reflect.DeepEqual(r.receivers, m.Notify) {
		return
	}
	r.stopNotifier() // it has saved what it sent, so the next one does not repeat that
	r.receivers = m.Notify
	r.teller.Store(notify.New(m, s.dataDir, s.log))
	r.startNotifier(l.ctx)
}
