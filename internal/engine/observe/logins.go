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
	loginsSoon   = 30 * time.Second
	loginsSource = "login check on the controller hosts"
)

type loginChecks = recheck[map[int32]facts.LoginCheck]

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
	checks, _ := s.Logins.Get()
	failing := slices.ContainsFunc(slices.Collect(maps.Values(checks)), func(c facts.LoginCheck) bool { return len(c.Faults) > 0 || c.NotRun != "" })
	seen, every := *s, o.logins.interval(s.Logins, failing, loginsSoon, now)
	o.logins.refresh(ctx, o, loginsSource, every, startcheck.LoginsLimit, func(ctx context.Context) (map[int32]facts.LoginCheck, error) {
		return o.checker.Check(ctx, o.m, seen)
	})
}
