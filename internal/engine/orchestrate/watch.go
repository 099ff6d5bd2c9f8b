package orchestrate

import (
	"context"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
)

// poller observes the cluster on its own goroutine. The loop tells it what to read.
type poller struct {
	*env
	snapshots chan facts.Snapshot
	kick      chan struct{}
	soon      bool // poll as soon as the wants are updated; belongs to the loop

	mu    sync.Mutex
	want  observe.Want
	every time.Duration
	gap   spacing
	whole time.Duration // at least this often every machine is looked at
	stale bool          // an effect ended: look at every machine
}

func (p *poller) set(w observe.Want, every time.Duration, gap spacing, whole time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.want, p.every, p.gap, p.whole = w, every, gap, whole
	if p.soon {
		p.soon = false
		p.look()
	}
}

func (p *poller) effect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stale = true
}

// next is what the coming round asks: every machine after an effect or when
// the last whole round is old, else only those of the open step. A command per
// node four times a second would cost more than the restart it watches.
func (p *poller) next(lastWhole time.Duration) (want observe.Want, whole bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	want = p.want
	whole = p.stale || want.Machines == nil || lastWhole >= p.whole
	if whole {
		want.Machines, p.stale = nil, false
	}
	return want, whole
}

func (p *poller) interval() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.every
}

func (p *poller) minGap() spacing {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.gap
}

// watch runs round after round until ctx ends. Rounds begin at the wanted
// interval, or at once when kicked (an effect just ended).
func (p *poller) watch(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	var begun, lastWhole time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-p.kick:
		case <-timer.C:
		}
		if wait := p.minGap().wait(ctx, p.deps.Observer, begun); wait > 0 {
			timer.Reset(wait)
			continue
		}
		begun = time.Now()
		want, whole := p.next(begun.Sub(lastWhole))
		if whole {
			lastWhole = begun
		}
		snap := p.round(ctx, want)
		select {
		case p.snapshots <- snap:
		case <-ctx.Done():
			return
		}
		timer.Reset(max(p.interval()-time.Since(begun), 10*time.Millisecond))
	}
}

// renewTimeout bounds how long a round waits for the driver lock.
const renewTimeout = 2 * time.Second

// round reads the cluster while it renews the driver lock. Renewing is a write, which
// the observer never does.
func (p *poller) round(ctx context.Context, want observe.Want) facts.Snapshot {
	if p.deps.Lock == nil {
		return p.deps.Observer.Round(ctx, want)
	}
	var holder facts.Fact[facts.Driver]
	var writable facts.Fact[bool]
	var renewal sync.WaitGroup
	renewal.Go(func() {
		defer panics.Contain(ctx)
		limited, cancel := context.WithTimeout(ctx, renewTimeout)
		defer cancel()
		holder, writable = p.deps.Lock.Renew(limited)
	})
	s := p.deps.Observer.Round(ctx, want)
	renewal.Wait()
	s.Driver, s.Writable = holder, writable
	return s
}

// look asks for a round right now.
func (p *poller) look() {
	select {
	case p.kick <- struct{}{}:
	default:
	}
}
