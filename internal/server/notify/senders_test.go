package notify

import (
	"maps"
	"slices"
	"testing"

	"migrator/internal/config"
)

func TestSenders_CoverEveryReceiverKind(t *testing.T) {
	got, want := slices.Sorted(maps.Keys(senders)), slices.Sorted(slices.Values(config.ReceiverKinds()))
	if !slices.Equal(got, want) {
		t.Errorf("senders exist for %v, want %v", got, want)
	}
}
