package lab_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
	"migrator/internal/server/client"
)

// Broker 3 returns during a revert that was approved without it, and broker 4 appears. That one
// was formatted for KRaft, and has never had a ZooKeeper-mode file.
func TestRevert_IncludesAReturnedAndANewBroker(t *testing.T) {
	nightly(t)
	t.Parallel()
	m, apps := startMembers(t)
	m.drive(8*time.Minute, offers("dual-write"))
	m.declareLost(3)
	m.approveRevert()
	m.startsAll([]int32{3})
	m.asksForAnotherRevert(3)
	m.list(1, 2, 3, 4)
	m.startAsDocumented(4)

	write, verify := m.leaderAcks()
	m.whileReverting = func(s status.Status) {
		if s.Step == nil || s.Step.Section != plan.HandoverSection {
			return // any leader change can lose a record with acks=1
		}
		if stranded := s.BrokersIn(cluster.KRaft); len(stranded) > 0 {
			t.Fatalf("brokers %v are in KRaft mode during the step %s", stranded, s.Step.ID)
		}
		write()
	}
	m.goesBack(cluster.Initial, map[int32]string{1: m.templates[1], 2: m.templates[2], 3: m.templates[3]})
	m.untilModes(cluster.ZK, 4)
	verify()
	m.keptEverything(apps)
}

func TestOverrides_EndBeforeARevertThatABrokerMisses(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	originals, overridden := op.files(c.BrokerIDs()), []string{gates.ISRFull, gates.ISRWithout, gates.NoOtherDown}
	op.advance(op.drive(6*time.Minute, offers("hybrid")))
	op.untilModes(cluster.KRaft, 1)
	op.rests()
	op.stopsAll([]int32{3})
	op.awaitSessionExpiry(3)
	op.must("resume", op.name)
	for _, gate := range overridden {
		op.showsGate(gate, "fail", "")
		before := len(op.status().Overrides)
		err := op.client.Advance(t.Context(), op.name, client.Command{Accept: gate, Reason: "one restart", Digest: "wrong"})
		if refusal, refused := errors.AsType[*client.Refusal](err); !refused || refusal.Exit != 2 || len(op.status().Overrides) != before {
			t.Fatalf("an override with a digest returned %v, with the overrides %+v", err, op.status().Overrides)
		}
		op.must("gate", "override", op.name, "--gate", gate, "--reason", "one restart")
	}
	t.Log(op.must("gate", "list", op.name))
	op.untilModes(cluster.KRaft, 2)
	op.startsAll([]int32{3})
	if s := op.drive(4*time.Minute, func(s status.Status) bool { return len(s.Overrides) == 0 }); s.Plan == nil || s.Plan.Name != "hybrid" {
		t.Errorf("the overrides outlasted their fault: %s", s.Detail)
	}
	op.drive(4*time.Minute, offers("dual-write"))

	op.approveRevert()
	op.rests()
	op.killNode("3")
	op.showsGate(gates.ISRFull, "fail", "")
	starts := op.starts(c.BrokerIDs())
	op.must("resume", op.name)
	op.polls(10)
	for _, gate := range overridden {
		op.showsGate(gate, "fail", "")
	}
	op.startedSince(starts, 0)

	op.declareLost(3)
	op.whileReverting = op.attendBesideLostBroker
	op.goesBack(cluster.Initial, map[int32]string{1: originals[1], 2: originals[2]})
	op.startsAll([]int32{3})
	op.asksForAnotherRevert(3)
	op.whileReverting = nil
	op.goesBack(cluster.Initial, originals)
	op.untilModes(cluster.ZK, 3)
	if s := op.status(); s.Canary == nil || s.Canary.Lost != 0 {
		t.Errorf("canary %+v", s.Canary)
	}
}

func (op *operator) declareLost(id int32) {
	op.t.Helper()
	if op.brokerRuns(id) {
		op.killNode(fmt.Sprint(id))
	}
	op.until("the broker is declared lost", time.Minute, func() bool {
		exit, _, _ := op.run("node", "declare-lost", op.name, "--node", fmt.Sprint(id), "--reason", "its host has failed")
		return exit == 0
	})
}

func (op *operator) asksForAnotherRevert(id int32) {
	op.t.Helper()
	defer func() { _, shown, _ := op.ask("status", op.name); op.t.Log(shown) }()
	op.until("the status asks for another revert", time.Minute, func() bool {
		s := op.status()
		advised := s.Story.Act != nil && s.Story.Act.Verb == "revert"
		return advised && s.Blocked != nil && slices.Contains(s.Problems[0].Nodes, id)
	})
}

// leaderAcks returns a function that writes to every partition of a new topic with acks=1, and
// one that requires all acknowledged records to be there.
func (op *operator) leaderAcks() (write, verify func()) {
	const topic, partitions = "leader-acks", 8
	makeTopic(op.t.Context(), op.t, adminOf(op.t, op.c), partitions, 3, nil, topic)
	client, err := kgo.NewClient(kgo.SeedBrokers(op.c.Bootstrap()[:2]...), kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite(), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		op.t.Fatal(err)
	}
	op.t.Cleanup(client.Close)
	sent, acked := 0, map[string]bool{}
	write = func() {
		ctx, cancel := context.WithTimeout(op.t.Context(), 5*time.Second)
		defer cancel()
		for p := range int32(partitions) {
			sent++
			if value := fmt.Sprint(sent); client.ProduceSync(ctx, &kgo.Record{Topic: topic, Partition: p, Value: []byte(value)}).FirstErr() == nil {
				acked[value] = true
			}
		}
	}
	return write, func() {
		total := len(acked)
		ctx, cancel := context.WithTimeout(op.t.Context(), time.Minute)
		defer cancel()
		client.AddConsumeTopics(topic)
		for len(acked) > 0 && ctx.Err() == nil {
			client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { delete(acked, string(r.Value)) })
		}
		if op.t.Logf("figure: %d of %d records with acks=1 were lost", len(acked), total); total == 0 || len(acked) > 0 {
			op.t.Error("want acknowledged records, and none lost")
		}
	}
}
