package phases

import (
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// RequiredSoak returns how long the soak must last, and whether the journal has another value.
// The configuration can extend a running soak, but cannot shorten it below the approved time.
func RequiredSoak(s record.State, m config.Migration) (required time.Duration, changed bool) {
	k := s.Soak
	if k == nil {
		return 0, false
	}
	configured := m.Soak(k.Phase)
	awaitsFinalize := s.Run == nil && s.Phase == cluster.DualWrite && k.Phase == s.Phase
	switch {
	case s.Soaking():
		required = max(s.Run.Plan.Limits.Soak, configured)
	case awaitsFinalize && k.Elapsed < max(configured, k.Required): // see record.State.Did
		required = configured
	default:
		required = k.Required
	}
	return required, required != k.Required
}

// Target is the soak time of the running plan p, including an extension.
func (c Clock) Target(p plan.Plan) time.Duration {
	if c.Phase != p.Phase {
		return p.Limits.Soak
	}
	return max(p.Limits.Soak, c.Required)
}
