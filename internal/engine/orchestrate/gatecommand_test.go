package orchestrate_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// A change window that closes in the middle of a roll holds the next batch, and only that.
func TestTheOperatorsOwnCommandHoldsABatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		exit, said := 1, "the window is closed"
		var asked []int32
		d := dies(t, func(c *simcluster.Cluster) {
			c.SetGateCommand(func(batch []int32) (int, string) {
				asked = append(asked, batch...)
				if batch[0] != 2 {
					return 0, "go on"
				}
				return exit, said
			})
		})
		defer d.r.end()
		d.stands(gates.OwnCommand, "the window is closed")
		time.Sleep(time.Minute)
		if d.performed("stop-2") != 0 {
			t.Error("broker 2 was stopped against the operator's own command")
		}
		exit = 2 // it cannot tell
		time.Sleep(time.Minute)
		if d.performed("stop-2") != 0 {
			t.Error("broker 2 was stopped although the command did not say yes")
		}
		exit = 0
		if ok, last := d.r.follow(30 * time.Minute); !ok || len(d.c.Violations()) > 0 {
			t.Errorf("finished %t: %q; rules broken: %v", ok, last.Headline, d.c.Violations())
		}
		if !slices.Contains(asked, 3001) {
			t.Errorf("asked about %v, and not about a controller", asked)
		}
	})
}
