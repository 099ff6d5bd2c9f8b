package config

import (
	"testing"
	"time"
)

func TestGates_DefaultsFollowTheSize(t *testing.T) {
	derived := Gates{MaxFactAge: 15 * time.Second, StepTimeout: 10 * time.Minute, DerivesFactAge: true, DerivesStepTimeout: true}
	configured := Gates{MaxFactAge: 15 * time.Second, StepTimeout: 10 * time.Minute}
	for name, c := range map[string]struct {
		gates             Gates
		size              Size
		age, timeout, gap time.Duration
	}{
		"small":      {derived, Size{Partitions: 20_000, TopicConfigs: 100}, 15 * time.Second, 10 * time.Minute, 1500 * time.Millisecond},
		"large":      {derived, Size{Partitions: 200_000, TopicConfigs: 12_000}, 25 * time.Second, 30 * time.Minute, 15 * time.Second},
		"too large":  {derived, Size{Partitions: 2_000_000}, time.Minute, 10 * time.Minute, 36 * time.Second},
		"configured": {configured, Size{Partitions: 200_000, TopicConfigs: 12_000}, 15 * time.Second, 10 * time.Minute, 9 * time.Second},
	} {
		g := c.gates.For(c.size)
		if gap := c.gates.PollGap(c.size.Partitions); g.MaxFactAge != c.age || g.StepTimeout != c.timeout || gap != c.gap {
			t.Errorf("%s: max_fact_age %s, step_timeout %s, polls every %s", name, g.MaxFactAge, g.StepTimeout, gap)
		}
	}
}
