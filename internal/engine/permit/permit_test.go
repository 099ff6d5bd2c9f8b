package permit

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestCheck(t *testing.T) {
	const lifetime = 15 * time.Second
	for name, c := range map[string]struct {
		permit  func() *Permit
		allowed bool
	}{
		"fresh":   {func() *Permit { return Grant(lifetime, func(context.Context) error { return nil }) }, true},
		"no lock": {func() *Permit { return Grant(lifetime, nil) }, true},
		"none":    {func() *Permit { return nil }, false},
		"expired": {func() *Permit {
			defer time.Sleep(lifetime + time.Second)
			return Grant(lifetime, nil)
		}, false},
		"revoked": {func() *Permit {
			p := Grant(lifetime, nil)
			p.Revoke("paused")
			return p
		}, false},
		"revoked after its batch has begun": {func() *Permit {
			p := Grant(lifetime, nil)
			if p.Check(context.Background()) == nil {
				p.Revoke("paused")
			}
			return p
		}, true},
		"revoked after its preparation": {func() *Permit {
			p := Grant(lifetime, nil)
			if p.Prepare(context.Background()) == nil {
				p.Revoke("paused")
			}
			return p
		}, false},
		"prepared in time":      {func() *Permit { return prepared(Grant(lifetime, nil), 1) }, true},
		"renewed a second time": {func() *Permit { return prepared(Grant(lifetime, nil), 2) }, false},
		"lock lost": {func() *Permit {
			return Grant(lifetime, func(context.Context) error { return errors.New("another holder") })
		}, false},
		"frozen during the confirmation": {func() *Permit {
			return Grant(lifetime, func(context.Context) error { time.Sleep(time.Minute); return nil })
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if err := c.permit().Check(t.Context()); (err == nil) != c.allowed || err != nil && !errors.Is(err, ErrDenied) {
					t.Errorf("Check = %v, want allowed: %t", err, c.allowed)
				}
			})
		})
	}
}

// prepared lets ten seconds pass before and after each preparation.
func prepared(p *Permit, times int) *Permit {
	for time.Sleep(10 * time.Second); times > 0; times-- {
		_ = p.Prepare(context.Background()) // Check shows its failure
		time.Sleep(10 * time.Second)
	}
	return p
}
