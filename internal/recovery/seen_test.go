package recovery

import "testing"

func TestSeen_RetainsHistoryCutUntilRecovery(t *testing.T) {
	var last *Seen
	for _, poll := range []struct {
		name       string
		epoch      int32
		end, cutAt int64
	}{
		{"the first poll", 3, 100, 0},
		{"an election", 4, 120, 0},
		{"a wipe", 9, 10, 120},
		{"the empty history grows past the old one", 9, 500, 120},
		{"a second wipe", 1, 5, 120},
		{"a recovery", 2_000_001, 130, 0},
		{"a recovery with an accepted loss", 4_000_001, 125, 0},
		{"the lost site has a leader with a longer log", 5, 900, 125},
	} {
		last = new(Seen{Epoch: poll.epoch, HighWatermark: poll.end, Addresses: []string{"c1:9093"}}.After(last))
		var cutAt int64
		if last.BeforeCut != nil {
			cutAt = last.BeforeCut.HighWatermark
		}
		if cutAt != poll.cutAt {
			t.Errorf("%s: history lost at offset %d, want %d", poll.name, cutAt, poll.cutAt)
		}
	}
	if other := (Seen{Addresses: []string{"staging:9093"}}).After(last); other.BeforeCut != nil {
		t.Error("another cluster with the same name is reported as having lost its history")
	}
}
