package orchestrate_test

import (
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// The simulator's rules fail a test in which an election or a stop gives such a broker leaders.
func TestTieredStorage_ABrokerGetsNoLeadersWithoutItsRemoteLogMetadata(t *testing.T) {
	t.Parallel()
	o := simcluster.Options{Seed: 1, Tiered: true, Roll: config.Roll{Batch: "node", Leaders: config.AfterBatch},
		Topics: []simcluster.Topic{{Name: "orders", Partitions: 3, Replicas: 3, MinISR: 2}}}
	checkpointOf(t, "hybrid", o).forkEach(t, map[string]func(*fixture){
		"forward and back": func(f *fixture) {
			f.reachUnblocked(isOffered("dual-write"))
			f.revertToInitial()
		},
		"its manager never starts": func(f *fixture) {
			f.c.FailRemoteLogManager(1)
			f.approve("anna", time.Time{})
			if s := f.blocked(time.Hour); len(s.BrokersIn(cluster.KRaft)) != 1 || !gateReads(s, gates.RemoteLogsLoaded, "fail") {
				f.t.Fatalf("%+v", s.Blocked)
			}
			time.Sleep(15 * time.Minute) // the service's own rebalancing is due
			f.node("restart", 1)
			f.reach(isOffered("dual-write"))
		},
	})
}
