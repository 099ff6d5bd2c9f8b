// Package permit carries the decision that a disruptive effect is safe to the code that
// performs it. The executor checks the permit immediately before the effect, so a delay
// between the two cannot turn an old decision into an outage.
package permit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// ErrDenied means that the effect was not attempted. Only a new decision can allow it.
var ErrDenied = errors.New("not permitted")

// Permit allows disruptive effects for a short time. A nil Permit allows none.
type Permit struct {
	granted  time.Time
	prepared atomic.Pointer[time.Time]
	lifetime time.Duration
	confirm  func(context.Context) error
	revoked  atomic.Pointer[string]
	used     atomic.Bool
}

// Grant returns a permit for checks that have just passed. confirm proves that this process
// still holds the driver lock; it is nil where there is no lock.
func Grant(lifetime time.Duration, confirm func(context.Context) error) *Permit {
	return &Permit{granted: time.Now(), lifetime: lifetime, confirm: confirm}
}

// Revoke fails every later check, unless one has passed: the nodes of a batch share a permit,
// and a batch that has begun is completed.
func (p *Permit) Revoke(why string) {
	if p != nil && !p.used.Load() {
		p.revoked.CompareAndSwap(nil, &why)
	}
}

// Check returns nil if the effect may begin now, and otherwise an error that wraps ErrDenied.
func (p *Permit) Check(ctx context.Context) error {
	err := p.verify(ctx)
	if err == nil {
		p.used.Store(true)
	}
	return err
}

// Prepare is Check for a preparation that is undone if the effect does not follow. The permit can
// still be revoked, and its lifetime begins again, once, so that the preparation is not in vain.
func (p *Permit) Prepare(ctx context.Context) error {
	err := p.verify(ctx)
	if err == nil {
		p.prepared.CompareAndSwap(nil, new(time.Now()))
	}
	return err
}

func (p *Permit) verify(ctx context.Context) error {
	if err := p.valid(); err != nil {
		return err
	}
	if p.confirm != nil {
		if err := p.confirm(ctx); err != nil {
			return fmt.Errorf("%w: %w", ErrDenied, err)
		}
	}
	return p.valid() // the confirmation may have taken long
}

func (p *Permit) valid() error {
	if p == nil {
		return fmt.Errorf("%w: the gates must be checked again", ErrDenied)
	}
	if why := p.revoked.Load(); why != nil {
		return fmt.Errorf("%w: %s", ErrDenied, *why)
	}
	// The monotonic clock stops while the host is suspended, and the wall clock can be set back.
	now, since := time.Now(), *cmp.Or(p.prepared.Load(), &p.granted)
	if age := max(now.Sub(since), now.Round(0).Sub(since)); age > p.lifetime {
		return fmt.Errorf("%w: the checks that allowed it are %s old (limit %s)", ErrDenied, age.Round(time.Second), p.lifetime)
	}
	return nil
}
