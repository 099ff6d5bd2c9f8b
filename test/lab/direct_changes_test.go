package lab_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// A tool raises the retention of a topic and of all brokers, and deletes a topic's size limit.
func TestAdopt_KeepsConfigsThatOnlyZooKeeperHas(t *testing.T) {
	h := beginByHand(t, manualSetup{controllers: 1, protocol: "SASL_PLAINTEXT", version: "3.9"})
	_, err := h.admin.CreateTopic(t.Context(), 1, 2, map[string]*string{"retention.ms": new("1000"), "retention.bytes": new("1")}, "ledger")
	h.check(err)
	h.startControllers(0)
	h.enterMigration()
	h.awaitDualWrite()
	h.awaitFullISRs()
	op := h.serve()
	op.until("adopt is offered", 2*time.Minute, func() bool { return op.status().RunStatus == status.NeedsApproval })
	conn := connectZooKeeper(t, h.c)
	setInZooKeeper(t, conn, "topics/ledger", `"retention.ms":"604800000"`)
	setInZooKeeper(t, conn, "brokers/<default>", `"log.retention.ms":"999000000"`)

	starts := op.starts(h.c.ControllerIDs())
	op.advance(op.status())
	op.until("the restart waits", time.Minute, func() bool {
		return gateMentions(op.status(), gates.FailoverSafe, "fail", "ledger", "999000000")
	})
	op.polls(3)
	op.startedSince(starts, 0)
	s := op.status()
	if t.Log(op.must("status", op.name)); len(s.Commands()) == 0 || s.Commands()[0].Verb != "repair" {
		t.Fatalf("the first action is not the repair: %+v", s.Story)
	}
	op.reviewAndApprove("604800000", "migration", "repair", op.name)
	op.drive(3*time.Minute, func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name != plan.Adoption })
	op.startedSince(starts, 1)

	want := map[string]string{"ledger retention.ms": "604800000", "ledger retention.bytes": "-1", "protected retention.ms": "999000000"}
	described, err := h.admin.DescribeTopicConfigs(t.Context(), "ledger", "protected")
	h.check(err)
	for _, topic := range described {
		for _, config := range topic.Configs {
			if want[topic.Name+" "+config.Key] == config.MaybeValue() {
				delete(want, topic.Name+" "+config.Key)
			}
		}
	}
	if exit, audit := op.compareMetadata(); len(want) > 0 || exit != 0 || *op.status().Phase != cluster.Load {
		t.Errorf("the brokers do not use %v; differences: %q", want, audit.Differences)
	}
}

// A broker that restarts in KRaft mode would delete the records with the retention in the metadata log.
func TestHybrid_KeepsRecordsOfARetentionThatOnlyZooKeeperHas(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{ExtraBroker: []string{"log.initial.task.delay.ms=500", "log.retention.check.interval.ms=1000"}})
	admin := adminOf(t, c)
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	produce := func(topic string) {
		var records []*kgo.Record
		for i := range int32(300) {
			records = append(records, &kgo.Record{Topic: topic, Partition: i % 3})
		}
		if err := client.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	intactPartitions := func(topic string) (intact int) {
		starts, err := admin.ListStartOffsets(t.Context(), topic)
		if err != nil || starts.Error() != nil {
			return -1
		}
		starts.Each(func(o kadm.ListedOffset) { intact += 1 - min(int(o.Offset), 1) })
		return intact
	}
	makeTopic(t.Context(), t, admin, 3, 1, map[string]*string{"retention.ms": new("1000")}, "ledger")
	makeTopic(t.Context(), t, admin, 3, 1, map[string]*string{"retention.ms": new("1000")}, "scratch")
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	op.advance(op.drive(6*time.Minute, offers("hybrid")))
	op.untilModes(cluster.KRaft, 1)
	op.rests()
	inZooKeeperMode := len(op.inMode(cluster.ZKMigrating))

	setInZooKeeper(t, connectZooKeeper(t, c), "topics/ledger", `"retention.ms":"604800000"`)
	op.must("resume", op.name)
	op.until("the restart waits", time.Minute, func() bool { return gateMentions(op.status(), gates.FailoverSafe, "fail", "ledger") })
	produce("ledger")
	op.reviewAndApprove("604800000", "migration", "repair", op.name)
	op.drive(6*time.Minute, offers("dual-write"))
	produce("scratch")
	op.until("each broker has applied the retention", time.Minute, func() bool { return intactPartitions("scratch") == 0 })
	if intact := intactPartitions("ledger"); inZooKeeperMode == 0 || intact < inZooKeeperMode {
		t.Errorf("%d partitions have their records, although %d brokers were in a ZooKeeper mode", intact, inZooKeeperMode)
	}
}

// setInZooKeeper replaces an entity's configs, and notifies the brokers.
func setInZooKeeper(t *testing.T, conn *zk.Conn, entity, configs string) {
	t.Helper()
	data, acl := fmt.Appendf(nil, `{"version":1,"config":{%s}}`, configs), zk.WorldACL(zk.PermAll)
	_, err := conn.Set("/config/"+entity, data, -1)
	if errors.Is(err, zk.ErrNoNode) {
		_, err = conn.Create("/config/"+entity, data, 0, acl)
	}
	notification := fmt.Appendf(nil, `{"version":2,"entity_path":%q}`, entity)
	_, unsent := conn.Create("/config/changes/config_change_", notification, zk.FlagSequence, acl)
	if err := errors.Join(err, unsent); err != nil {
		t.Fatal(err)
	}
}
