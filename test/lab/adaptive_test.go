package lab_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

func TestAdaptive_TwelveBrokersAgainstOneAtATime(t *testing.T) {
	nightly(t)
	t.Parallel()
	var adaptive, single time.Duration
	t.Run("adaptive", func(t *testing.T) {
		op, c := twelveBrokers(t, "{batch: adaptive, max_nodes: 4}")
		originals := op.files(c.BrokerIDs())
		_, shown, errs := runMigrator(t.Context(), t, "plan", op.name, "--config", op.config)
		if t.Log(shown, errs); strings.Count(shown, "roll.batch") != 3 {
			t.Error("the plan does not compare the three choices")
		}
		adaptive = op.timeLoadAndHybrid(c)
		if !slices.ContainsFunc(op.evidence().Steps, func(s evidence.Step) bool { return s.Kind == plan.Roll && len(s.Batch) > 1 }) {
			t.Error("no brokers restarted together")
		}
		op.approveRevert()
		op.drive(5*time.Minute, func(s status.Status) bool { return s.Step != nil && len(s.Step.Batch) > 1 && s.Step.StoppedNode() })
		op.kill()
		op.start()
		op.drive(15*time.Minute, reverted)
		op.isPlainZooKeeper(originals)
		_, history, _ := op.ask("migration", "history", op.name, "--all")
		t.Log(history)
	})
	t.Run("node", func(t *testing.T) {
		op, c := twelveBrokers(t, "{batch: node}")
		single = op.timeLoadAndHybrid(c)
	})
	t.Logf("figure: adaptive is %.2f times faster", single.Seconds()/adaptive.Seconds())
}

// twelveBrokers returns a cluster of three racks, for which the plan load is offered.
func twelveBrokers(t *testing.T, roll string) (*operator, *lab.Cluster) {
	c := startCluster(t, lab.Options{Brokers: 12, BrokersPerRack: 4, ExtraBroker: []string{"auto.leader.rebalance.enable=false"}})
	admin := adminAt(t, c.Bootstrap()...)
	poll(t.Context(), t, "all brokers are live", func() bool {
		brokers, err := admin.ListBrokers(t.Context())
		return err == nil && len(brokers) == 12
	})
	for i := range 2 {
		makeTopic(t.Context(), t, admin, 132, 3, nil, fmt.Sprint("orders-", i))
	}
	options := quick()
	options.Name = "payments"
	op := newOperatorOf(t, c, options.Name, c.MigrationsYAML(options)+"    roll: "+roll+"\n")
	op.drive(5*time.Minute, offers("load"))
	op.until("the canary has a latency for every broker", time.Minute, func() bool {
		return !slices.ContainsFunc(op.status().Nodes, func(n status.Node) bool { return n.Role == cluster.Broker && n.CanaryLatencyMS == 0 })
	})
	return op, c
}

func (op *operator) timeLoadAndHybrid(c *lab.Cluster) time.Duration {
	begun, starts := time.Now(), op.starts(c.BrokerIDs())
	s := op.drive(15*time.Minute, op.withoutAlarms(offers("dual-write")))
	took := time.Since(begun)
	op.startedSince(starts, 2)
	for _, e := range op.events(0) {
		if done := e.Body.StepDone; done != nil && done.Load != nil {
			op.t.Logf("batch: %+v", *done.Load)
		}
	}
	op.t.Logf("figure: load and hybrid took %s; the longest produce wait was %.0f ms", took.Round(time.Second), s.Canary.LongestStallMS)
	if s.Canary.Lost > 0 {
		op.t.Errorf("%d records were lost", s.Canary.Lost)
	}
	return took
}
