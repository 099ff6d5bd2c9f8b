package orchestrate_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/rehearse/simcluster"
)

// managers say which controller stays off after a reboot.
type managers struct {
	mu     sync.Mutex
	off    int32
	silent bool
	asked  int // times
}

func (a *managers) staysOff(_ context.Context, nodes []config.Node) map[int32]string {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.asked++
	out := map[int32]string{}
	for _, n := range nodes {
		if a.silent {
			break
		}
		out[n.ID] = ""
		if n.ID == a.off {
			out[n.ID] = "type: systemctl enable kafka"
		}
	}
	return out
}

func (a *managers) change(off int32, silent bool) (asked int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.off, a.silent = off, silent
	return a.asked
}

// Controllers that an earlier release had provisioned were never enabled, and
// nobody was told before the second reboot took the majority away.
func TestWhoStaysOffAfterARebootIsNamedInEveryPhase(t *testing.T) {
	nightly(t)
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		a := &managers{}
		begin := func() *run {
			return open(t, c.Migration(), c, &book{Store: s}, func(d *orchestrate.Deps) { d.StaysOff = a.staysOff })
		}
		r := begin()
		defer func() { r.end() }()
		named := func() bool { return strings.Contains(r.m.Status().Next, "systemctl enable kafka") }
		if ok, last := r.until(status.NeedsApproval, time.Hour); !ok || a.change(0, false) > 0 {
			t.Fatalf("%s; asked %d times before there are controllers", last.Detail, a.change(0, false))
		}
		if finished, last := r.follow(2 * time.Hour); !finished {
			t.Fatalf("not finished: %s", last.Detail)
		}
		time.Sleep(time.Minute)
		if asked := a.change(0, false); asked != 5 {
			t.Errorf("asked %d times, want once after each of five plans", asked)
		}
		r.end()
		a.change(c.Migration().Inventory().Controllers[0].ID, true)
		r = begin()
		time.Sleep(time.Minute)
		a.change(c.Migration().Inventory().Controllers[0].ID, false)
		time.Sleep(2 * time.Hour)
		if !named() {
			t.Errorf("another life, whose first question was not answered: %q", r.m.Status().Next)
		}
		a.change(0, false)
		time.Sleep(10 * time.Minute)
		if named() {
			t.Errorf("somebody typed it: %q", r.m.Status().Next)
		}
		before := a.change(0, false)
		time.Sleep(12 * time.Hour)
		if more := a.change(0, false) - before; more > 0 {
			t.Errorf("asked %d times more when all is well", more)
		}
	})
}
