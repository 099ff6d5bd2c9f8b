package configdef

import (
	"slices"
	"strings"
	"testing"
)

// A difference that a new table adds blocks until it is classified.
func TestChangesSince_OnlyQuotasAndTLSVersionsBlock(t *testing.T) {
	var blocking []string
	for line := range strings.Lines(olderTable) {
		for _, c := range ChangesSince(line[:3] + ".0") {
			if c.Effect == Blocking {
				blocking = append(blocking, c.Key)
			}
		}
	}
	slices.Sort(blocking)
	if want := []string{"quota.consumer.default", "quota.producer.default", TLSVersions}; !slices.Equal(slices.Compact(blocking), want) {
		t.Errorf("blocking: %v", blocking)
	}
}
