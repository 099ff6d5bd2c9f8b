package orchestrate_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// A change window that closes in the middle of a roll holds the next batch, and only that.
func TestTheOperatorsOwnCommandHoldsABatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const said = "the window is closed"
		var exit atomic.Int32
		var askedAboutController atomic.Bool
		exit.Store(1)
		d := dies(t, func(c *simcluster.Cluster) {
			c.SetGateCommand(func(batch []int32) (int, string) {
				if slices.Contains(batch, 3001) {
					askedAboutController.Store(true)
				}
				if batch[0] != 2 {
					return 0, "go on"
				}
				return int(exit.Load()), said
			})
		})
		defer d.r.end()
		d.stands(gates.OwnCommand, "the window is closed")
		time.Sleep(time.Minute)
		if d.performed("stop-2") != 0 {
			t.Error("broker 2 was stopped against the operator's own command")
		}
		exit.Store(2) // it cannot tell
		time.Sleep(time.Minute)
		if d.performed("stop-2") != 0 {
			t.Error("broker 2 was stopped although the command did not say yes")
		}
		exit.Store(0)
		if ok, last := d.r.follow(30 * time.Minute); !ok || len(d.c.Violations()) > 0 {
			t.Errorf("finished %t: %q; rules broken: %v", ok, last.Detail, d.c.Violations())
		}
		if !askedAboutController.Load() {
			t.Error("the command was never asked about a controller")
		}
	})
}
