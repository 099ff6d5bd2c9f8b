package orchestrate

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestKeepLines_KeepsTheFactsThatMarkingDiscards(t *testing.T) {
	lines := func(dead ...string) facts.Fact[facts.Lines] {
		return facts.Known(facts.Lines{DeadChannels: dead}, "log", time.Unix(1, 0))
	}
	previous := facts.Snapshot{Lines: map[int32]facts.Fact[facts.Lines]{1: lines("alter-partition"), 2: lines("alter-partition")}}
	next := facts.Snapshot{Lines: map[int32]facts.Fact[facts.Lines]{1: lines(), 2: lines()}}
	(&logMarker{marking: []int32{1}}).keepLines(&next, previous)
	for id, want := range map[int32]int{1: 1, 2: 0} {
		if got, _ := next.Lines[id].Get(); len(got.DeadChannels) != want {
			t.Errorf("broker %d has dead channels %v, want %d", id, got.DeadChannels, want)
		}
	}
}
