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

// Run runs every state machine until ctx is done. A signal on drain makes them finish their open
// batches safely, and Run returns when all have stopped.
func (s *Service) Run(ctx context.Context, drain <-chan struct{}) error {
	defer close(s.ended)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	state := &runState{ctx: ctx, results: make(chan result), fitness: fitness{started: time.Now()}, unlisted: map[string]work{},
		unmanaged: notify.Unmanaged{File: s.opts.File, DataDir: s.dataDir, Log: s.log}}
	defer state.unmanaged.Stop()
	checks := time.NewTicker(checkInterval)
	defer checks.Stop()
	defer s.stopHelpers(state)
	for _, r := range s.all() {
		s.start(state, r)
	}
	state.helpers = append(state.helpers, s.quorums.watch(ctx, s.opts.File.Quorums))
	var takenOver <-chan struct{}
	if s.mirror != nil {
		takenOver, state.fitness.offers = s.mirror.TakenOver(), s.mirror.Offers()
	}
	var errs []error
	// A service that only watches quorums has no state machines, and runs until it is stopped.
	for done, stopping := ctx.Done(), false; state.active > 0 || !stopping && len(s.all()) == 0; {
		select {
		case r := <-state.results:
			if errors.Is(r.err, orchestrate.ErrReplace) {
				if r.err = s.replace(state, r.migration); r.err != nil {
					cancel() // a restart or a standby takeover is better than an unmanaged migration
				}
			}
			errs, state.active = append(errs, r.err), state.active-1
		case <-done:
			done, stopping = nil, true
		case <-drain:
			drain, stopping = nil, true
			s.drain()
		case <-checks.C:
			if err := s.check(state); err != nil {
				errs = append(errs, err)
				checks.Stop()
				cancel()
			}
		case <-takenOver: // the other service continues the open batches
			errs, takenOver = append(errs, fmt.Errorf("%w %s: start this service again to make it the standby", mirror.ErrTakenOver, s.opts.Mirror)), nil
			cancel()
		case r := <-s.reloads:
			if stopping {
				r.answer <- reloaded{err: errStopping}
			} else {
				r.answer <- s.reload(state, r.file)
			}
		}
	}
	return errors.Join(errs...)
}

const checkInterval = 2 * time.Second

// check looks for work that this service cannot do. An error ends the service.
func (s *Service) check(state *runState) error {
	if time.Since(state.fitness.started) >= alertAfter { // a renamed migration has claimed its cluster by then
		state.unmanaged.Report(state.ctx, s.unlisted(state.unlisted))
	}
	if s.mirror == nil {
		return nil
	}
	return state.fitness.check(s.store, s.mirror)
}

func (s *Service) drain() {
	for _, r := range s.all() {
		r.machine.Drain()
	}
	if s.mirror != nil {
		s.mirror.SetStable(true) // a graceful shutdown does not count as a crash
	}
}

// runState is the state of one Run.
type runState struct {
	ctx     context.Context
	results chan result // one result from each state machine
	active  int
	helpers []func() // each stops a goroutine and waits for it

	fitness   fitness
	unlisted  map[string]work
	unmanaged notify.Unmanaged
}

type result struct {
	migration *running
	err       error
}

func (r *running) stopHelpers() {
	r.stopFill()
	r.stopNotifier()
}

func (s *Service) stopHelpers(state *runState) {
	for _, r := range s.all() {
		r.stopHelpers()
	}
	for _, stop := range state.helpers {
		stop()
	}
}

func (s *Service) start(state *runState, r *running) {
	r.startNotifier(state.ctx)
	r.stopFill = s.fill(state.ctx, r)
	state.active++
	go func() {
		if err := r.machine.Run(state.ctx); err != nil && !errors.Is(err, context.Canceled) {
			state.results <- result{r, fmt.Errorf("migration %s: %w", r.cfg.Name, err)}
		} else {
			state.results <- result{migration: r}
		}
	}()
}
