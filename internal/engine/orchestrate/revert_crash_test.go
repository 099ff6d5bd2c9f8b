package orchestrate_test

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
)

func TestRevert_RestartsABrokerThatCrashedJustBeforeTheApproval(t *testing.T) {
	withFourBrokers(t, func(h *healing) {
		h.c.Crash(2, false)
		time.Sleep(2 * time.Second) // its session has not expired
		if err := turnBack(h.t.Context(), h.m, "simulated", cluster.Load); err != nil {
			h.t.Fatal(err)
		}
		h.reach(offers("hybrid"))
	})
}
