package status

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
)

func TestHowLongThereWasNoController(t *testing.T) {
	tests := []struct {
		name    string
		window  *record.Window
		leads   bool
		open    bool
		seconds *float64
		says    string
	}{
		{name: "none", window: nil},
		{name: "open", window: &record.Window{Begun: moment}, open: true, seconds: ptr(60.0), says: "no active controller for 1m0s"},
		{name: "it says what ends it", window: &record.Window{Begun: moment}, open: true, seconds: ptr(60.0), says: "elections are stopped until a broker is the controller"},
		{name: "over by a write", window: &record.Window{Begun: moment, Ended: moment.Add(9 * time.Second), Written: true}, seconds: ptr(9.0), says: "a metadata write was accepted"},
		{name: "over without a write", window: &record.Window{Begun: moment, Ended: moment.Add(9 * time.Second)}, seconds: ptr(9.0), says: "no metadata write was attempted)"},
		{name: "a person started a controller: no time is made up", window: &record.Window{Begun: moment}, leads: true, says: "the time of its election is unknown"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			in := resting()
			in.State.Window = tt.window
			if !tt.leads {
				in.Snapshot.Quorum = map[int32]facts.Fact[facts.Quorum]{}
			}
			w := Build(in).Window
			if tt.window == nil {
				if w != nil {
					t.Errorf("window %+v", w)
				}
				return
			}
			if w.Open != tt.open || (w.Seconds == nil) != (tt.seconds == nil) || w.Seconds != nil && *w.Seconds != *tt.seconds || !strings.Contains(w.Text, tt.says) {
				t.Errorf("window %+v, want open %t, seconds %v and %q", w, tt.open, tt.seconds, tt.says)
			}
		})
	}
}
