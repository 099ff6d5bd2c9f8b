package orchestrate

import (
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// stopClock journals the soak time that has accumulated since the last clock entry.
func (j *recorder) stopClock() {
	if s := j.state.Soak; j.state.Run != nil && s != nil && j.clock.Elapsed > s.Elapsed {
		j.append(record.KindSoakClock, service, j.clock.Entry(record.KindSoakClock))
	}
}

// account advances the soak clock by one snapshot. The clock is paused during a drill.
func (j *recorder) account(s facts.Snapshot, judgement gates.Judgement, pollGap, timeout time.Duration, now time.Time) {
	if required, changed := phases.RequiredSoak(j.state, j.cfg); changed {
		j.clock.Required, j.clock.Interruption = required, ""
		j.append(record.KindSoak, service, j.clock.Entry(record.KindSoak))
	}
	if step, ok := j.state.OpenStep(); ok && step.Kind == plan.DrillStep {
		j.clock = phases.AfterDrill(j.clock, s)
		return
	}
	clock, write := phases.Account(j.clock, j.state, judgement, s, maxGap(j.cfg.Gates, pollGap), timeout, now)
	j.clock = clock
	if write != "" {
		j.append(write, service, clock.Entry(write))
	}
}

// maxGap returns the longest interval between two snapshots that still counts as monitored.
func maxGap(g config.Gates, pollGap time.Duration) time.Duration {
	return max(3*g.PollInterval, pollGap) + 5*time.Second
}
