package orchestrate

import (
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// stopClock journals what was counted since the last entry of the soak clock.
func (m *Machine) stopClock() {
	if s := m.state.Soak; m.state.Run != nil && s != nil && m.clock.Elapsed > s.Elapsed {
		m.append(record.KindSoakClock, service, m.clock.Entry(record.KindSoakClock))
	}
}

// account advances the clock by one snapshot. A drill stands still on it.
func (m *Machine) account(s facts.Snapshot, now time.Time) {
	if step, ok := m.state.OpenStep(); ok && step.Kind == plan.DrillStep {
		m.clock = phases.AfterDrill(m.clock, s)
		return
	}
	clock, write := phases.Account(m.clock, m.state, m.judgement, s, maxGap(m.cfg.Gates), now)
	m.clock = clock
	if write != "" {
		m.append(write, service, clock.Entry(write))
	}
}

// maxGap is the longest span between two snapshots that still counts as watched.
func maxGap(g config.Gates) time.Duration { return 3*g.PollInterval + 5*time.Second }
