package httpapi

import (
	"fmt"
	"io"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/history/evidence"
	"migrator/internal/history/report"
	"migrator/internal/server/service"
)

// Of serves a service of this process.
func Of(s *service.Service) Service { return served{s} }

type served struct{ *service.Service }

func (s served) Machine(name string) (Machine, bool) {
	m, ok := s.Service.Machine(name)
	if !ok {
		return nil, false // never a nil *Machine in a Machine that is not nil
	}
	return m, true
}

func (s served) Pack(name string) (evidence.Pack, error) {
	pack, _, err := s.pack(name)
	return pack, err
}

func (s served) Evidence(name string, w io.Writer) error {
	pack, found, err := s.pack(name)
	if err != nil {
		return err
	}
	files, err := evidence.Files(pack, found, s.Blob, report.Render)
	if err != nil {
		return fmt.Errorf("evidence of %s: %w", name, err)
	}
	return evidence.WriteTar(w, files)
}

// pack comes with the entries that it was made of.
func (s served) pack(name string) (evidence.Pack, []journal.Entry, error) {
	cfg, ok := s.Config(name)
	m, served := s.Machine(name)
	if !ok || !served {
		return evidence.Pack{}, nil, unknownName(name)
	}
	now := m.Status()
	found, err := s.Journal(name, 0)
	if err != nil {
		return evidence.Pack{}, nil, err
	}
	pack, err := evidence.Build(found, cfg, now.Ended...)
	if err != nil {
		return evidence.Pack{}, nil, fmt.Errorf("evidence of %s: %w", name, err)
	}
	pack.Observe(m.Series(), now.Partitions, now.Canary, time.Now())
	return pack, found, nil
}
