package service

import (
	"errors"
	"reflect"
	"slices"

	"migrator/internal/config"
	"migrator/internal/server/notify"
)

var errStopping = errors.New("the service is stopping")

// Changes are what a reload has found.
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

// Reload adds clusters, and replaces the receivers, the approvers, the change windows and max_rolling
// of a service that is running. No machine is interrupted. After an error, nothing has changed.
func (s *Service) Reload(file config.File) (Changes, error) { return s.request(&file) }

// ReloadRejected holds every scheduled plan until the next reload succeeds: the rejected file
// may have had a freeze date for any of them.
func (s *Service) ReloadRejected() {
	_, _ = s.request(nil) // it fails only if the service is stopping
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

func (s *Service) reload(l *life, file *config.File) reloaded {
	if file == nil {
		for _, r := range s.all() {
			r.machine.Reconfigure(r.windows, "the last reload of migrations.yaml was rejected")
		}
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
		case exists && !old.SameCluster(m):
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
	if was, now := s.opts.File.Service, file.Service; was.URL != now.URL || !reflect.DeepEqual(was.Login, now.Login) || !slices.Equal(was.TrustedProxies, now.TrustedProxies) {
		c.Pending = append(c.Pending, "service.url, service.login or service.trusted_proxies")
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
		if i := slices.IndexFunc(file.Migrations, func(m config.Migration) bool { return m.Name == r.cfg.Name }); i >= 0 {
			s.update(l, r, file.WithDefaultPage(file.Migrations[i]))
		} else {
			r.machine.Reconfigure(r.windows, "this cluster was removed from migrations.yaml, which takes effect only after a restart of the service")
		}
	}
	return reloaded{Changes: c}
}

func (s *Service) update(l *life, r *running, m config.Migration) {
	unapplied := ""
	if !r.cfg.SameCluster(m) {
		unapplied = "migrations.yaml has changes to this cluster that take effect only after a restart of the service"
	}
	r.windows = m.Windows
	r.machine.Reconfigure(r.windows, unapplied)
	r.machine.SetApprovers(m.Approvers)
	if reflect.DeepEqual(r.receivers, m.Notify) {
		return
	}
	r.stopNotifier() // it has saved what it sent, so the next one does not repeat that
	r.receivers = m.Notify
	r.teller.Store(notify.New(m, s.dataDir, s.log))
	r.startNotifier(l.ctx)
}
