package phases

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// An election that does not move the leaders is repeated a limited number of times.
func TestElection_RepeatsForMissedPartitions(t *testing.T) {
	b := begin(t).at(cluster.Initial)
	b = b.approved(built(t, cluster.Load, provisioned()).Plan).closed("roll-broker-1", "roll-broker-3", "roll-broker-2", "copy").opened("elect").done("elect-preferred")
	step, _ := b.s.OpenStep()
	in := look(cluster.Initial)
	later := b.s.Run.LastEffect.Add(electionInterval)
	in.Judgement = refuses(in.Judgement, gates.StepKey("elect", "done"), gates.PreferredLed, gates.Fail)
	for _, tt := range []struct {
		name  string
		at    time.Time
		tries int
		want  Verb
	}{
		{"right after the first election", b.s.Run.LastEffect, 1, Wait},
		{"a minute later", later, 1, Act},
		{"after the maximum number of elections", later, maxLeaderElections, Wait},
	} {
		st := b.s.Run.Actions["elect-preferred"]
		st.Tries = tt.tries
		b.s.Run.Actions["elect-preferred"] = st
		if got := await(b.s, step, in, tt.at); got.Verb != tt.want {
			t.Errorf("%s: %s (%s), want %s", tt.name, got.Verb, got.Why, tt.want)
		}
	}
}
