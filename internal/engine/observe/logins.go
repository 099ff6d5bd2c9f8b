package observe

import (
	"context"
	"maps"
	"slices"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/remote/startcheck"
)

// Each check starts a JVM on every controller host, and a failed one counts toward an account lockout.
const (
	loginsEvery  = 10 * time.Minute
	loginsSoon   = 30 * time.Second
	loginsSource = "login check on the controller hosts"
)

type loginChecks struct {
	kept[map[int32]facts.LoginCheck]
	lastGood time.Time // the interval grows with the time since then
}

// checkLogins begins a check when one is due, and takes the last finished one.
func (o *Observer) checkLogins(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.Logins || ctx.Err() != nil {
		o.logins = nil // the next controllers may have other files
		return
	}
	now := o.deps.Now()
	if o.logins == nil {
		o.logins = &loginChecks{lastGood: now}
	}
	s.Logins = o.logins.answer(loginsSource, now)
	seen, every := *s, loginsEvery
	checks, known := s.Logins.Get()
	failing := slices.ContainsFunc(slices.Collect(maps.Values(checks)), func(c facts.LoginCheck) bool { return len(c.Faults) > 0 || c.NotRun != "" })
	if failing {
		every = min(max(loginsSoon, now.Sub(o.logins.lastGood)/4), loginsEvery)
	} else if known {
		o.logins.lastGood = now
	}
	o.logins.refresh(ctx, o, loginsSource, every, startcheck.LoginsLimit, func(ctx context.Context) (map[int32]facts.LoginCheck, error) {
		return o.checker.Check(ctx, o.m, seen)
	})
}
