package service

import (
	"errors"
	"slices"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

// replace continues a migration whose machine has ended for a new configuration. If that
// cannot be opened, the migration continues with the previous one.
func (s *Service) replace(l *runState, old *running) error {
	wanted := old.cfg
	if old.proposal.Next != nil { // another reload may have withdrawn it
		wanted = *old.proposal.Next
	}
	notes := old.proposal.Others
	r, err := s.reopen(old, wanted)
	if err != nil {
		old.hold = "the changes to migrations.yaml could not be applied"
		notes = append(slices.Clip(notes), "The changes to migrations.yaml could not be applied: "+sanitize.Cause(secrets.Redact(err.Error())))
		s.log.Error(old.hold, "cluster", old.cfg.Name, "error", secrets.Redact(err.Error()))
		var again error
		if r, again = s.reopen(old, old.cfg); again != nil {
			return errors.Join(err, again)
		}
	} else {
		s.log.Info("configuration applied", "cluster", old.cfg.Name, "changes", old.proposal.Changes)
	}
	old.stopHelpers()
	if err := old.close(); err != nil {
		s.log.Warn("cannot close the previous connections", "cluster", old.cfg.Name, "error", err.Error())
	}
	r.receivers, r.windows, r.hold, r.proposal.Others = old.receivers, old.windows, old.hold, notes
	r.teller.Store(old.teller.Load())
	r.configure()
	s.mu.Lock()
	s.machines = slices.Clone(s.machines)
	s.machines[slices.Index(s.machines, old)] = r
	s.mu.Unlock()
	s.start(l, r)
	return nil
}

func (s *Service) reopen(old *running, m config.Migration) (*running, error) {
	old.member.Configure(m)
	return s.open(m, old.member, old.machine)
}
