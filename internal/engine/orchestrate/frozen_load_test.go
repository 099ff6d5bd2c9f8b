package orchestrate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// The plan has already restarted a leader that loses a request at the takeover, so only the operator can.
func TestFrozenISR_AtTheTakeoverAsksForTheLeadersRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := simcluster.New(simcluster.Options{Seed: 1, Topics: []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: 3, MinISR: 2}}})
		r := begin(t, c, simcluster.NewStore(), afterEntry, nil)
		defer r.end()
		var restarted []int32
		r.approveUntil(t, "the last broker's step begins", func(s status.Status) bool {
			if s.Step != nil && s.Step.Kind == "roll" && !slices.Contains(restarted, s.Step.Batch[0]) {
				restarted = append(restarted, s.Step.Batch[0])
			}
			return len(restarted) == 3
		})
		leader := restarted[0]
		c.LoseISRChange(leader)
		r.approveUntil(t, "the status asks for the restart", func(s status.Status) bool {
			return strings.HasPrefix(s.Story.ToDo, fmt.Sprint("Restart broker ", leader))
		})
		c.StopByHand(leader)
		time.Sleep(30 * time.Second)
		if !c.StartByHand() {
			t.Fatalf("broker %d was not down", leader)
		}
		r.completeLoad(t)
	})
}

// If the lost change was applied, nothing shows until the next roll, which restarts that leader anyway.
func TestFrozenISR_AfterTheTakeoverNeedsNoOperator(t *testing.T) {
	for leader := int32(1); leader <= 3; leader++ {
		synctest.Test(t, func(t *testing.T) {
			c := simcluster.New(simcluster.Options{Seed: 1, Topics: []simcluster.Topic{{Name: "orders", Partitions: 6, Replicas: 3, MinISR: 2}}})
			r := begin(t, c, simcluster.NewStore(), afterEntry, nil)
			defer r.end()
			r.completeLoad(t)
			c.LoseISRChange(leader)
			r.approveUntil(t, "all brokers run in KRaft mode", func(s status.Status) bool {
				if s.Blocked != nil {
					t.Fatalf("blocked by broker %d: %+v", leader, s.Story)
				}
				return len(s.BrokersIn(cluster.KRaft)) == 3
			})
		})
	}
}
