package orchestrate_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// Broker 2 cannot take the restarted broker 1 back, and is left alone in its ISRs. Only a
// restart by the operator ends that write outage.
func TestFrozenISR_BesideALostBrokerAsksForTheLeadersRestart(t *testing.T) {
	// The longer delay outlasts the step timeout and the delay of a critical condition.
	for _, delay := range []time.Duration{0, 20 * time.Minute} {
		t.Run(fmt.Sprint("answered after ", delay), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { restartFrozenLeaderAfter(t, delay) })
		})
	}
}

func restartFrozenLeaderAfter(t *testing.T, delay time.Duration) {
	c := simcluster.New(simcluster.Options{Seed: 1, Topics: []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: 3, MinISR: 2}}})
	r := newFixture(t, c, simcluster.NewStore()).start()
	defer r.end()
	r.completeLoad()
	c.Crash(3, true)
	ok, last := r.await(5*time.Minute, func(status.Status) bool { return r.accepts(nodeName(3)) == nil })
	r.require("the declaration that broker 3 is lost", ok, last)
	c.Freeze(1, 2) // the broker that is restarted first escapes
	starts := c.Starts()[1]
	r.must(turnBack(t.Context(), r.m, r.m.Status().Name, cluster.Initial))
	asks := func(s status.Status) bool { return strings.HasPrefix(s.Story.ToDo, "Restart broker 2") }
	r.forceUntil("the status asks for the restart", asks)
	if c.Starts()[1] == starts {
		t.Fatal("the status asks for a second restart while broker 1 is down")
	}
	for waited := time.Duration(0); waited < delay; waited += 10 * time.Second {
		s := r.m.Status()
		if !asks(s) || !strings.Contains(s.Story.ToDo, "unclean.leader.election.enable") || s.Story.State == status.StoryWaiting {
			t.Fatalf("after %s: %+v", waited, s.Story)
		}
		for _, condition := range s.Conditions() {
			if (condition.ID == status.UnderMinISR || condition.ID == status.CanaryCannotWrite) && !strings.HasPrefix(s.Story.ToDo, condition.Action) {
				t.Fatalf("after %s, %s advises %q, and the banner %q", waited, condition.ID, condition.Action, s.Story.ToDo)
			}
		}
		time.Sleep(10 * time.Second)
	}
	c.StopByHand(2)
	time.Sleep(30 * time.Second)
	if s := r.m.Status(); asks(s) || !c.StartByHand() {
		t.Fatalf("broker 2 should be down, and the status should say so: %+v", s.Story)
	}
	r.forceUntil("the revert ends", func(s status.Status) bool {
		return len(s.BrokersIn(cluster.ZK)) == 2 && s.Step == nil
	})
	if left := c.ChangeNoISR(); len(left) > 0 {
		t.Errorf("brokers %v still cannot change an ISR", left)
	}
}
