package observe

import (
	"context"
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

// checkLogins begins a check when one is due, and takes the last finished one.
func (o *Observer) checkLogins(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.Logins || ctx.Err() != nil {
		o.logins = nil // the next controllers may have other files
		return
	}
	if o.logins == nil {
		o.logins = new(kept[map[int32]facts.LoginCheck])
	}
	seen, every := *s, loginsEvery
	s.Logins = o.logins.answer(loginsSource, o.deps.Now())
	checks, _ := s.Logins.Get()
	for _, check := range checks {
		if len(check.Faults) > 0 || check.NotRun != "" {
			every = loginsSoon
		}
	}
	o.logins.refresh(ctx, o, loginsSource, every, startcheck.LoginsLimit, func(ctx context.Context) (map[int32]facts.LoginCheck, error) {
		return startcheck.ControllerLogins(ctx, o.m, seen)
	})
}
