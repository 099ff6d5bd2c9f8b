package orchestrate_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

// Each of these inputs has harmed a real cluster. The simulator's rules fail the test if it happens here.
func TestKnownHarm_IsPreventedOrReported(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").forkEach(t, map[string]func(*fixture){
		"a revert without a journal keeps an accepted retention": func(f *fixture) {
			f.c.EditLine(2, "log.retention.hours=8760")
			f.node("accept", 2)
			f.node("restart", 2)
			f.reach(isOffered("dual-write"))
			f.end()
			f.c.LoseStore()
			f.store = simcluster.NewStore()
			f.start().offered()
			f.revert(cluster.Initial)
			f.expect("a new attempt", isOffered("initial"))
			f.runsWith(2, "log.retention.hours", "8760")
		},
		"a broker that is locked out is critical": func(f *fixture) {
			f.c.LockOut(2)
			if raised, s := f.await(time.Minute, raises(status.BrokerCutOff)); !raised || !s.Critical() {
				f.t.Error(banner(s))
			}
		},
	})
}

func TestKnownHarm_ARestartNamesWhatAHigherMinISRAffects(t *testing.T) {
	t.Parallel()
	options := simcluster.Options{Seed: 1, Topics: []simcluster.Topic{{Name: "orders", Partitions: 3, Replicas: 3}}}
	checkpointOf(t, "hybrid", options).fork(t, func(f *fixture) {
		for id := range int32(3) {
			f.c.EditLine(id+1, "min.insync.replicas=3")
		}
		f.nodes("accept", "")
		if last := f.nodes("restart", "brokers").Steps[2]; !slices.Contains(last.Impact, "orders-0") {
			f.t.Errorf("the plan does not name a partition that would reject writes: %+v", last)
		}
	})
}

func TestKnownHarm_AnOversizedConfigHoldsTheTakeover(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "load").fork(t, func(f *fixture) {
		f.approve("ann", time.Time{})
		f.c.SetOversizedConfig("orders")
		f.expect("the gate", fails(gates.MetadataFits))
		if time.Sleep(5 * time.Minute); f.c.End().Holder != cluster.Broker {
			f.t.Fatal("Kafka has begun the metadata migration")
		}
		f.c.Restore()
		f.reach(isOffered("hybrid"))
	})
}

func TestKnownHarm_AKRaftOnlyTopicConfigHoldsARevert(t *testing.T) {
	t.Parallel()
	for _, offered := range []string{"hybrid", "dual-write"} {
		t.Run(offered, func(t *testing.T) {
			checkpointAt(t, offered).fork(t, func(f *fixture) {
				f.c.SetTopic("orders", "remote.log.copy.disable", "true")
				f.expect("the warning", func(s status.Status) bool { return s.Revert.Discouraged() })
				starts := f.c.Starts()
				f.revert(cluster.Initial)
				f.expect("the gate", fails(gates.ZooKeeperConfigs))
				if time.Sleep(time.Minute); !maps.Equal(starts, f.c.Starts()) || f.c.End().Holder != cluster.Controller {
					f.t.Fatal("the revert has stopped a node")
				}
				f.c.SetTopic("orders", "remote.log.copy.disable", "false")
				f.expect("a new attempt", isOffered("initial"))
			})
		})
	}
}
