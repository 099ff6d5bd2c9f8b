package execute

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestDrain_WaitsWhileTheBacklogShrinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for percent, want := range map[time.Duration]time.Duration{90: shortBacklog, 100: time.Minute} {
			backlog := time.Minute
			err := untilShort(func() error {
				time.Sleep(backlog)
				backlog = backlog * percent / 100
				return nil
			})
			if err != nil || backlog > want {
				t.Errorf("at %d%% utilization, the election begins behind %s: %v", percent, backlog, err)
			}
		}
	})
}
