package config_test

import "testing"

func TestRoll_RejectsContradictions(t *testing.T) {
	const noElection = ": migrations[0].roll.leaders: batch: adaptive and warm_up need an election after each batch: remove this key"
	for keys, want := range map[string]string{
		"roll: {batch: adaptive, leaders: after-roll}":     "3:38" + noElection,
		"roll: {warm_up: 1m, leaders: after-roll}":         "3:34" + noElection,
		"roll: {warm_up: -1m}":                             "3:21: migrations[0].roll.warm_up: must not be negative",
		"roll: {batch: adaptive}\n    canary: {off: true}": "3:19: migrations[0].roll.batch: adaptive needs the canary to measure latency: enable the canary, or use node or rack",
	} {
		assertProblems(t, editMinimal(t, "    zookeeper:", "    "+keys+"\n    zookeeper:"), want)
	}
}
