package config_test

import "testing"

func TestRoll_RejectsContradictions(t *testing.T) {
	for keys, want := range map[string]string{
		"roll: {batch: adaptive, leaders: after-roll}":     "roll.leaders",
		"roll: {warm_up: 1m, leaders: after-roll}":         "roll.leaders",
		"roll: {warm_up: -1m}":                             "roll.warm_up",
		"roll: {batch: adaptive}\n    canary: {off: true}": "needs the canary",
	} {
		refused(t, changed(t, "    zookeeper:", "    "+keys+"\n    zookeeper:"), want)
	}
}
