package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/datadir/mirror"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/server/notify"
)

// Run runs every machine until ctx ends. drain asks them to bring open batches
// to a safe end first; Run returns when all have.
func (s *Service) Run(ctx context.Context, drain <-chan struct{}) error {
	defer close(s.ended)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l := &life{ctx: ctx, results: make(chan result), fitness: fitness{started: time.Now()}, unlisted: map[string]work{},
		unmanaged: notify.Unmanaged{File: s.opts.File, DataDir: s.dataDir, Log: s.log}}
	defer l.unmanaged.Stop()
	checks := time.NewTicker(checkInterval)
	defer checks.Stop()
	defer s.stopHelpers(l)
	for _, r := range s.all() {
		s.start(l, r)
	}
	l.helpers = append(l.helpers, s.quorums.watch(ctx, s.opts.File.Quorums))
	var takenOver <-chan struct{}
	if s.mirror != nil {
		takenOver, l.fitness.offers = s.mirror.TakenOver(), s.mirror.Offers()
	}
	var errs []error
	// A service that only watches quorums has no machine whose end would be its own.
	for done, ending := ctx.Done(), false; l.active > 0 || !ending && len(s.all()) == 0; {
		select {
		case r := <-l.results:
			if errors.Is(r.err, orchestrate.ErrReplace) {
				if r.err = s.replace(l, r.of); r.err != nil {
					cancel() // a restart or a standby is better than a migration that nothing runs
				}
			}
			errs, l.active = append(errs, r.err), l.active-1
		case <-done:
			done, ending = nil, true
		case <-drain:
			drain, ending = nil, true
			s.drain()
		case <-checks.C:
			if err := s.check(l); err != nil {
				errs = append(errs, err)
				checks.Stop()
				cancel()
			}
		case <-takenOver: // the other service continues the open batches
			errs, takenOver = append(errs, fmt.Errorf("%w %s: start this service again to make it the standby", mirror.ErrTakenOver, s.opts.Mirror)), nil
			cancel()
		case r := <-s.reloads:
			if ending {
				r.answer <- reloaded{err: errStopping}
			} else {
				r.answer <- s.reload(l, r.file)
			}
		}
	}
	return errors.Join(errs...)
}

const checkInterval = 2 * time.Second

// check looks for work that this service cannot do. An error ends the service.
func (s *Service) check(l *life) error {
	if time.Since(l.fitness.started) >= alertAfter { // a renamed migration has claimed its cluster by then
		l.unmanaged.Report(l.ctx, s.unlisted(l.unlisted))
	}
	if s.mirror == nil {
		return nil
	}
	return l.fitness.check(s.store, s.mirror)
}

func (s *Service) drain() {
	for _, r := range s.all() {
		r.machine.Drain()
	}
	if s.mirror != nil {
		s.mirror.SetStable(true) // an ordered stop is no crash
	}
}

// life is the state of one Run.
type life struct {
	ctx     context.Context
	results chan result // of the machines
	active  int
	helpers []func() // each stops a goroutine and waits for it

	fitness   fitness
	unlisted  map[string]work
	unmanaged notify.Unmanaged
}

type result struct {
	of  *running
	err error
}

func (r *running) stopHelpers() {
	r.stopFill()
	r.stopNotifier()
}

func (s *Service) stopHelpers(l *life) {
	for _, r := range s.all() {
		r.stopHelpers()
	}
	for _, stop := range l.helpers {
		stop()
	}
}

func (s *Service) start(l *life, r *running) {
	r.startNotifier(l.ctx)
	r.stopFill = s.fill(l.ctx, r)
	l.active++
	go func() {
		if err := r.machine.Run(l.ctx); err != nil && !errors.Is(err, context.Canceled) {
			l.results <- result{r, fmt.Errorf("migration %s: %w", r.cfg.Name, err)}
		} else {
			l.results <- result{of: r}
		}
	}()
}
