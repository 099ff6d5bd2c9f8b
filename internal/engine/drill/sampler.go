package drill

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"migrator/internal/base/panics"
)

const (
	sampleEvery    = 100 * time.Millisecond
	probeDeadline  = 2 * time.Second
	writeDeadline  = 10 * time.Second
	beforeDeadline = 10 * time.Second
	// mostWrites are on their way at once. A broker hands writes to the controller one
	// after the other and keeps each for a minute, whoever has given up meanwhile: what
	// piles up there keeps a new controller busy, and other people's changes waiting.
	mostWrites = 3
)

// sampler asks every 100 ms, each probe in a goroutine and with a deadline of
// its own: a hanging one must not hide the answer to a later one.
type sampler struct {
	seen   chan observation
	probes sync.WaitGroup
	cancel context.CancelFunc
	led    atomic.Bool // a new controller was seen: only from there on writes count, and are made
	writes atomic.Int32
}

// startSampler begins to sample. Fold what is seen until stop has returned or no longer care.
func startSampler(ctx context.Context, write probe, probes ...probe) *sampler {
	running, cancel := context.WithCancel(ctx)
	s := &sampler{seen: make(chan observation, 64), cancel: cancel}
	s.probes.Go(func() {
		defer panics.Contain(ctx)
		tick := time.NewTicker(sampleEvery)
		defer tick.Stop()
		for {
			for _, ask := range probes {
				s.probes.Go(func() {
					defer panics.Contain(ctx)
					s.ask(running, ask, probeDeadline)
				})
			}
			if s.led.Load() && s.writes.Load() < mostWrites {
				s.writes.Add(1)
				s.probes.Go(func() {
					defer panics.Contain(ctx)
					defer s.writes.Add(-1)
					s.ask(running, write, writeDeadline)
				})
			}
			select {
			case <-running.Done():
				return
			case <-tick.C:
			}
		}
	})
	return s
}

// fold takes one answer into the failover that is watched.
func (s *sampler) fold(f *failover, o observation) {
	f.see(o)
	s.led.Store(!f.leaderAt.IsZero())
}

// stop ends the sampler and waits for its probes.
func (s *sampler) stop() {
	s.cancel()
	s.probes.Wait()
}

func timed(ctx context.Context, ask probe, deadline time.Duration) observation {
	one, cancel := context.WithTimeout(ctx, deadline)
	defer cancel()
	begun := time.Now()
	o := ask(one)
	o.begun, o.ended = begun, time.Now()
	return o
}

func (s *sampler) ask(ctx context.Context, ask probe, deadline time.Duration) {
	select {
	case s.seen <- timed(ctx, ask, deadline):
	case <-ctx.Done():
	}
}

type probe func(ctx context.Context) observation

func askLeader(p Probes, excluding int32) probe {
	return func(ctx context.Context) observation {
		id, epoch, err := p.Leader(ctx, excluding)
		if err != nil {
			return observation{err: fmt.Errorf("query the other controllers for the leader: %w", err)}
		}
		return observation{leader: &leaderView{id, epoch}}
	}
}

func askWrite(p Probes) probe {
	return func(ctx context.Context) observation {
		if err := p.WriteMetadata(ctx); err != nil {
			return observation{err: fmt.Errorf("write metadata: %w", err)}
		}
		return observation{written: true}
	}
}

func askStores(p Probes) probe {
	return func(ctx context.Context) observation {
		var s storesView
		var err error
		if s.holder, err = p.Holder(ctx); err != nil {
			return observation{err: fmt.Errorf("read /controller: %w", err)}
		}
		if s.zkEpoch, err = p.ZKEpoch(ctx); err != nil {
			return observation{err: fmt.Errorf("read /controller_epoch: %w", err)}
		}
		if s.migration, err = p.Migration(ctx); err != nil {
			return observation{err: fmt.Errorf("read /migration: %w", err)}
		}
		return observation{stores: &s}
	}
}
