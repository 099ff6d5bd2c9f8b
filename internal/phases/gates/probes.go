package gates

import (
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/facts"
)

// probeStall allows for a coordinator that moves and loads its state, and for a second attempt.
const probeStall = 2 * time.Minute

func (l *look) checkViolations(c facts.Canary) {
	for _, p := range c.ProbeStates {
		if p.Violation != "" {
			l.bad("", "%s", p.Violation)
		}
		if p.Skipped != "" {
			l.note("%s are not checked: %s", p.Name, p.Skipped)
		}
	}
}

// checkProbesWork fails only for a feature that has worked before, and can be overridden.
func (l *look) checkProbesWork(c facts.Canary, writeLimit time.Duration) {
	for _, p := range c.ProbeStates {
		if failing := l.v.Now.Sub(p.Failing); !p.Failing.IsZero() && failing > max(writeLimit, probeStall) {
			if len(l.problems) == 0 {
				l.todo = advice{"Applications that use " + p.Name + " are probably affected too.", "Check the coordinator's server log and the partitions of __transaction_state and __consumer_offsets."}
			}
			l.bad(p.Name, "%s have been failing for %s: %s", p.Name, humanize.Duration(failing), p.Error)
		}
	}
}
