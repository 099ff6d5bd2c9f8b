package service

import (
	"context"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sleep"
	"migrator/internal/server/notify"
)

// startNotifier sends the migration's notifications until stopNotifier is called.
func (r *running) startNotifier(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	r.stopNotifier = func() {
		cancel()
		wg.Wait()
	}
	if r.teller.Load().Disabled() {
		return // a subscription would cause every status to be built
	}
	wg.Go(func() {
		// Restart the notifier after a panic, so that it can report the panic.
		for range sleep.Poll(ctx, notifierRestart) {
			r.notify(ctx)
		}
	})
}

const notifierRestart = 5 * time.Second

// notify runs the migration's notifier until ctx ends or the notifier panics.
func (r *running) notify(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ctx = panics.WithHandler(ctx, func(value any, stack []byte) {
		r.machine.Abandon(value, stack)
		cancel()
	})
	defer panics.Contain(ctx)
	updates, unsubscribe := r.machine.Subscribe()
	defer unsubscribe()
	r.teller.Load().Run(ctx, updates, r.machine.Status)
}

// Messages returns the delivery counters of every receiver.
func (s *Service) Messages() []notify.Count {
	var out []notify.Count
	for _, r := range s.all() {
		out = append(out, r.teller.Load().Counts()...)
	}
	return out
}
