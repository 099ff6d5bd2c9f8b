package lab_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/engine/status"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
)

const metadataPartitionsKey = "rlmm.config.remote.log.metadata.topic.num.partitions"

// withTieredStorage gives the brokers Kafka's test plugin, which stores segments in a local directory.
func withTieredStorage(t *testing.T, o lab.Options) lab.Options {
	dir := t.TempDir()
	runScript(t, `mvn -q -B dependency:copy -Dartifact="org.apache.kafka:kafka-storage:$1:jar:test" -DoutputDirectory="$2"`, lab.DefaultVersion, dir)
	o.ExtraBroker = append(o.ExtraBroker, "remote.log.storage.system.enable=true", "remote.log.metadata.manager.listener.name=PLAINTEXT",
		"remote.log.storage.manager.class.name=org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
		"remote.log.storage.manager.class.path="+filepath.Join(dir, "kafka-storage-"+lab.DefaultVersion+"-test.jar"),
		"rsm.config.dir="+filepath.Join(dir, "remote"), metadataPartitionsKey+"=1", "remote.log.manager.task.interval.ms=5000",
		"log.retention.check.interval.ms=2000", "log.initial.task.delay.ms=1000")
	return o
}

// fillTieredTopic returns when the first records exist only in remote storage.
func (op *operator) fillTieredTopic(topic string, records int) {
	t, admin := op.t, adminOf(op.t, op.c)
	configs := map[string]*string{"remote.storage.enable": new("true"), "segment.bytes": new("1048576"), "local.retention.ms": new("1000")}
	_, createErr := admin.CreateTopic(t.Context(), linePartitions, 3, configs, topic)
	client, err := kgo.NewClient(kgo.SeedBrokers(op.c.Bootstrap()...), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.UnknownTopicRetries(-1))
	if err = errors.Join(createErr, err); err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var batch []*kgo.Record
	for i := range records * linePartitions {
		value := fmt.Appendf(nil, "%01000d", i/linePartitions)
		batch = append(batch, &kgo.Record{Topic: topic, Partition: int32(i % linePartitions), Value: value})
	}
	if err := client.ProduceSync(t.Context(), batch...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	op.until("the first segments are only in remote storage", 3*time.Minute, func() bool {
		first, err := filepath.Glob(filepath.Join(op.c.DataDir(1), topic+"-*", strings.Repeat("0", 20)+".log"))
		return err == nil && len(first) == 0
	})
}

func (op *operator) readsTieredTopic(topic string, records int) {
	for partition, read := range readNumbers(op.t, op.c, topic) {
		if len(read) != records {
			op.t.Errorf("%s-%d has %d of its %d records", topic, partition, len(read), records)
		}
	}
}

func TestTieredStorage_ABrokerWhoseManagerFailsGetsNoLeaders(t *testing.T) {
	nightly(t)
	const topic, records = "tiered", 3000
	c := startCluster(t, withTieredStorage(t, lab.Options{}))
	o := quick()
	o.Name, o.CanaryInterval, o.StepTimeout = "payments", "500ms", "1m"
	op := newOperatorOf(t, c, o.Name, c.MigrationsYAML(o)+"    roll: {leaders: after-batch}\n")
	op.fillTieredTopic(topic, records)
	op.drive(5*time.Minute, offers("load"))

	// The manager gives up if its topic has another number of partitions than it expects.
	admin := adminOf(t, c)
	if grown, err := admin.UpdatePartitions(t.Context(), 2, "__remote_log_metadata"); errors.Join(err, grown.Error()) != nil {
		t.Fatal(err, grown.Error())
	}
	s := op.drive(10*time.Minute, func(s status.Status) bool { return s.Blocked != nil || offers("hybrid")(s) })
	t.Log(op.run("status", op.name))
	fails := func(g status.Gate) bool { return g.Name == gates.RemoteLogsLoaded && g.Verdict == "fail" }
	if s.Blocked == nil || !slices.ContainsFunc(s.Gates, fails) {
		t.Fatalf("the plan is not blocked by %s: %+v", gates.RemoteLogsLoaded, s.Blocked)
	}
	if !mentionsAll(s.Blocked.What, topic+"-0", topic+"-1", topic+"-2") {
		t.Errorf("the block does not name every partition: %s", s.Blocked.What)
	}
	topics, err := admin.ListTopics(t.Context(), topic)
	if err != nil {
		t.Fatal(err)
	}
	topics.EachPartition(func(p kadm.PartitionDetail) {
		if slices.Contains(s.Step.Batch, p.Leader) {
			t.Errorf("broker %d leads %s-%d", p.Leader, topic, p.Partition)
		}
	})
	op.readsTieredTopic(topic, records)
}
