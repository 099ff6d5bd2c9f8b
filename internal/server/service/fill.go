package service

import (
	"context"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

// fillAgain is the pause between two tries to read what settings need.
const fillAgain = 10 * time.Second

// fill reads the secrets of settings beside the machines: with a vault down, a
// plan that needs them cannot be made, and everything else goes on. The answer
// ends it and waits for it.
func (s *Service) fill(ctx context.Context, r *running) (end func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		defer panics.Contain(r.machine.Supervise(ctx))
		s.fillOne(ctx, r.cfg)
	})
	return func() {
		cancel()
		wg.Wait()
	}
}

func (s *Service) fillOne(ctx context.Context, m config.Migration) {
	told := ""
	for range sleep.Poll(ctx, fillAgain) {
		err := secrets.Fill(ctx, m)
		if err == nil || ctx.Err() != nil {
			return
		}
		if err.Error() != told {
			told = err.Error()
			s.log.Warn("cannot read the secrets in `settings`; plans that need them cannot be built; retrying", "cluster", m.Name, "error", told)
		}
	}
}
