package observe

import (
	"time"

	"migrator/internal/kafka/facts"
)

// recheckEvery is the interval of an expensive check that finds no problem.
const recheckEvery = 10 * time.Minute

// recheck is a check that is repeated soon after a problem, because an operator may be fixing it.
type recheck[T any] struct {
	kept[T]
	lastGood time.Time
}

// interval backs off from soon while the problem lasts.
func (c *recheck[T]) interval(last facts.Fact[T], failing bool, soon time.Duration, now time.Time) time.Duration {
	if failing {
		return min(max(soon, now.Sub(c.lastGood)/4), recheckEvery)
	}
	if last.Known() {
		c.lastGood = now
	}
	return recheckEvery
}
