package orchestrate_test

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

const raisedRetention = "604800000"

func (f *fixture) raiseRetentionInZooKeeper() {
	if !f.c.SetTopicInZooKeeper("orders", "retention.ms", raisedRetention) {
		f.t.Error("there is no dual write")
	}
}

// raiseRetentionDuringPlan approves the offered plan, and waits for its first stop.
func (f *fixture) raiseRetentionDuringPlan() {
	earlier := f.stops("roll")
	f.approve("ann", time.Time{})
	f.expect("a restart", func(status.Status) bool { return f.stops("roll") > earlier })
	f.raiseRetentionInZooKeeper()
}

// holdsFailover expects the active controller to stay, and the repair to be the first action.
func (f *fixture) holdsFailover(active int32) {
	f.t.Helper()
	f.expect("the gate", fails(gates.FailoverSafe))
	time.Sleep(3 * time.Minute)
	if s := f.m.Status(); activeController(f.c) != active || !offersRepair(s) || s.Commands()[0].Verb != "repair" {
		f.t.Fatalf("controller %d was active, and %d is: %s", active, activeController(f.c), banner(s))
	}
}

// keepsRetention approves the repair, and expects the failover and the end of its plan.
func (f *fixture) keepsRetention(active int32, end func(status.Status) bool) {
	f.t.Helper()
	f.holdsFailover(active)
	f.must(repairTopicIDs(f.try))
	f.expect("the failover", func(status.Status) bool { return activeController(f.c) != active })
	f.expect("the end of the plan", end)
	if inLog, _ := f.c.TopicConfig("orders", "retention.ms"); inLog != raisedRetention || f.entries(record.KindRepair) != 2 {
		f.t.Errorf("retention.ms is %q after %d repair entries", inLog, f.entries(record.KindRepair))
	}
}

func TestDirectChange_HoldsEveryFailover(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "dual-write").forkEach(t, map[string]func(*fixture){
		"adopt": func(f *fixture) {
			active := activeController(f.c)
			f.byHand(omittedByHand, f.raiseRetentionInZooKeeper)
			s := f.expect("the offers", func(s status.Status) bool { return isOffered(plan.Adoption)(s) && offersRepair(s) })
			if s.Commands()[0].Verb != "repair" {
				f.t.Errorf("the first action is not the repair: %s", banner(s))
			}
			f.approve("ann", time.Time{})
			f.keepsRetention(active, isOffered("dual-write"))
		},
		"a restart right after the change": func(f *fixture) {
			active := activeController(f.c)
			f.offered()
			f.raiseRetentionInZooKeeper()
			f.node("restart", active)
			f.keepsRetention(active, isOffered("dual-write"))
		},
		"a drill, across a restart of the service": func(f *fixture) {
			active := activeController(f.c)
			f.offered()
			f.raiseRetentionInZooKeeper()
			f.do(orchestrate.Command{Verb: orchestrate.Drill, Kind: "crash"})
			f.restart()
			f.keepsRetention(active, isOffered("dual-write"))
		},
		"an override discards the change": func(f *fixture) {
			active := activeController(f.c)
			f.offered()
			f.raiseRetentionInZooKeeper()
			f.node("restart", active)
			f.holdsFailover(active)
			f.c.Order(func(o *simcluster.Orders) { o.DiscardsDirectChanges = true })
			f.override(gates.FailoverSafe)
			f.expect("the next plan", isOffered("dual-write"))
			if inLog, inZooKeeper := f.c.TopicConfig("orders", "retention.ms"); inLog != "" || inZooKeeper != "" {
				f.t.Errorf("retention.ms is %q and %q", inLog, inZooKeeper)
			}
		},
		"the znode changes after the review": func(f *fixture) {
			f.raiseRetentionInZooKeeper()
			f.expect("the repair", offersRepair)
			shown := f.refusal(orchestrate.Command{Verb: orchestrate.Repair}).Plan
			if !strings.Contains(shown.Steps[0].Sentence, "retention.ms="+raisedRetention) {
				f.t.Errorf("the plan lacks the value: %+v", shown.Steps)
			}
			f.c.SetTopicInZooKeeper("orders", "retention.ms", "1000")
			err := f.try(orchestrate.Command{Verb: orchestrate.Repair, Digest: shown.Digest})
			if inLog, _ := f.c.TopicConfig("orders", "retention.ms"); err == nil || inLog != "" {
				f.t.Errorf("retention.ms is %q: %v", inLog, err)
			}
		},
	})
}

func TestDirectChange_DuringFinalize(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "finalize").forkEach(t, map[string]func(*fixture){
		"the active controller waits": func(f *fixture) {
			active := activeController(f.c)
			f.raiseRetentionDuringPlan()
			f.keepsRetention(active, hasRunStatus(status.Finished))
		},
		"a revert enables migration on the followers meanwhile": func(f *fixture) {
			f.raiseRetentionDuringPlan()
			f.expect("the gate", fails(gates.FailoverSafe))
			f.revert(cluster.Load)
			f.expect("the phase load", func(s status.Status) bool { return *s.Phase == cluster.Load })
			if _, inZooKeeper := f.c.TopicConfig("orders", "retention.ms"); inZooKeeper != raisedRetention {
				f.t.Errorf("retention.ms is %q in ZooKeeper", inZooKeeper)
			}
		},
	})
}

func TestDirectChange_HoldsTheNextBrokerOfHybrid(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").fork(t, func(f *fixture) {
		f.raiseRetentionDuringPlan()
		f.expect("the gate", fails(gates.FailoverSafe))
		time.Sleep(3 * time.Minute)
		if s := f.m.Status(); len(s.BrokersIn(cluster.KRaft)) != 1 || !offersRepair(s) || s.Commands()[0].Verb != "repair" {
			f.t.Fatalf("brokers %v are in KRaft mode: %s", s.BrokersIn(cluster.KRaft), banner(s))
		}
		f.must(repairTopicIDs(f.try))
		f.expect("the next plan", isOffered("dual-write"))
		if inLog, _ := f.c.TopicConfig("orders", "retention.ms"); inLog != raisedRetention {
			f.t.Errorf("retention.ms is %q", inLog)
		}
	})
}
