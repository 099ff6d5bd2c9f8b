package orchestrate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// revertsWithoutTheLastReplica begins a revert while broker 1, the last in-sync replica, is down.
func (h *healing) revertsWithoutTheLastReplica(fault func()) {
	h.c.Lag(2, true)
	h.c.Lag(3, true)
	h.c.Crash(1, false)
	fault()
	time.Sleep(time.Minute)
	if err := turnBack(h.t.Context(), h.m, "simulated", cluster.Load); err != nil {
		h.t.Fatal(err)
	}
}

func (h *healing) leavesBroker1Down(starts int) {
	h.t.Helper()
	time.Sleep(time.Minute)
	if h.c.Starts()[1] != starts {
		h.t.Fatal("the empty broker was started")
	}
	if lead, _ := h.m.Status().Lead(); !strings.Contains(lead.Action, "elect a surviving replica") || !slices.Contains(lead.Explains, status.PartitionsOffline) {
		h.t.Errorf("the first problem is %+v", lead)
	}
}

func TestEmptied_ARevertDoesNotStartTheLastInSyncReplica(t *testing.T) {
	withFourBrokers(t, func(h *healing) {
		starts := h.c.Starts()[1]
		h.revertsWithoutTheLastReplica(func() { h.c.WipeDisk(1) })
		h.leavesBroker1Down(starts)
	})
}

func TestEmptied_ARetryWaitsUntilTheDataIsBack(t *testing.T) {
	withFourBrokers(t, func(h *healing) {
		h.revertsWithoutTheLastReplica(func() { h.c.DieAfterStart(1, 1, 100*time.Millisecond, "Input/output error") })
		h.reach(func(s status.Status) bool { return s.Blocked != nil })
		remount := h.c.WipeDisk(1)
		starts := h.c.Starts()[1]
		h.do(h.t, orchestrate.Command{Verb: orchestrate.Retry}) // before the next poll
		h.leavesBroker1Down(starts)

		h.life.Kill()
		h.end()
		h.run = begin(h.t, h.c, h.store, afterEntry, nil)
		h.leavesBroker1Down(starts)

		h.do(h.t, orchestrate.Command{Verb: orchestrate.Pause})
		remount()
		if time.Sleep(time.Minute); h.c.Starts()[1] != starts {
			h.t.Fatal("the broker was started during the pause")
		}
		h.do(h.t, orchestrate.Command{Verb: orchestrate.Resume})
		h.c.Lag(2, false)
		h.c.Lag(3, false)
		h.reach(offers("hybrid"))
	})
}
