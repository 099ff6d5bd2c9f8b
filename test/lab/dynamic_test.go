package lab_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

const oldRecords = 300

// A dynamic config gives all brokers unlimited retention, while their properties files specify
// seven days. num.replica.fetchers was raised in two steps. A KRaft broker rejects that as a single
// change and discards all other dynamic configs with it.
func TestRetention_OldRecordsSurviveMigration(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := keepsOldRecords(t)
	c := k.c
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "10s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	originals := op.files(c.BrokerIDs())
	op.drive(8*time.Minute, complete(cluster.DualWrite))
	k.holdsAll("in KRaft mode")
	op.goesBack(cluster.Initial, originals)
	k.holdsAll("after the revert")
	op.drive(10*time.Minute, finished)
	k.holdsAll("after the migration")
	for _, id := range c.BrokerIDs() {
		if value, ok := op.property(id, "log.retention.ms"); !ok || value != "-1" {
			t.Errorf("broker %d's properties file has log.retention.ms=%q", id, value)
		}
		raw, err := os.ReadFile(c.LogPath(id, "server.log"))
		if err != nil || strings.Contains(string(raw), "configs could not be applied") {
			t.Errorf("broker %d discarded its dynamic configs, or its server log cannot be read: %v", id, err)
		}
	}
}

// keepsOldRecords starts a cluster with old records that only a dynamic config protects from
// deletion.
func keepsOldRecords(t *testing.T) *retentionChecker {
	t.Helper()
	c := startCluster(t, lab.Options{ExtraBroker: []string{"log.retention.hours=168", "num.replica.fetchers=1", "log.initial.task.delay.ms=500", "log.retention.check.interval.ms=2000"}})
	k := &retentionChecker{t: t, c: c, admin: adminOf(t, c)}
	k.set("log.retention.ms", "-1")
	k.set("num.replica.fetchers", "2")
	k.set("num.replica.fetchers", "4")
	k.produce("old", nil, oldRecords)
	k.holdsAll("before the migration")
	return k
}

// retentionChecker verifies that 30-day-old records are retained.
type retentionChecker struct {
	t             *testing.T
	c             *lab.Cluster
	admin         *kadm.Client
	expiredTopics int // number of short-retention topics created so far
}

func (k *retentionChecker) context() (context.Context, context.CancelFunc) {
	return within(k.t.Context(), 2*time.Minute)
}

// set changes a cluster-wide dynamic config and waits until every broker has applied it.
func (k *retentionChecker) set(key, value string) {
	k.t.Helper()
	ctx, cancel := k.context()
	defer cancel()
	responses, err := k.admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Op: kadm.SetConfig, Name: key, Value: &value}})
	if err == nil {
		err = firstOf(responses)
	}
	if err != nil {
		k.t.Fatal(err)
	}
	poll(ctx, k.t, fmt.Sprintf("%s=%s on every broker", key, value), func() bool {
		configs, err := k.admin.DescribeBrokerConfigs(ctx, k.c.BrokerIDs()...)
		if err != nil || len(configs) != len(k.c.BrokerIDs()) {
			return false
		}
		for _, broker := range configs {
			has := false
			for _, s := range broker.Configs {
				has = has || s.Key == key && s.MaybeValue() == value
			}
			if !has {
				return false
			}
		}
		return true
	})
}

// produce writes 30-day-old records to a new topic in which every broker leads a partition.
func (k *retentionChecker) produce(topic string, configs map[string]*string, count int) {
	k.t.Helper()
	ctx, cancel := k.context()
	defer cancel()
	makeTopic(ctx, k.t, k.admin, 3, 3, configs, topic)
	client, err := kgo.NewClient(kgo.SeedBrokers(k.c.Bootstrap()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		k.t.Fatal(err)
	}
	defer client.Close()
	records := make([]*kgo.Record, count)
	for i := range records {
		records[i] = &kgo.Record{Topic: topic, Partition: int32(i % 3), Value: fmt.Append(nil, i), Timestamp: time.Now().AddDate(0, 0, -30)}
	}
	if err := client.ProduceSync(ctx, records...).FirstErr(); err != nil {
		k.t.Fatal(err)
	}
}

// holdsAll waits until every broker has completed a retention pass, and then verifies that all old
// records remain.
func (k *retentionChecker) holdsAll(when string) {
	k.t.Helper()
	ctx, cancel := k.context()
	defer cancel()
	for range 2 { // the first pass may have started earlier or may still be processing another log
		k.expiredTopics++
		topic, soon := fmt.Sprintf("expired-%d", k.expiredTopics), "1000"
		k.produce(topic, map[string]*string{"retention.ms": &soon}, 3)
		poll(ctx, k.t, "retention "+when, func() bool { return k.countRecords(ctx, topic) == 0 })
	}
	if n := k.countRecords(ctx, "old"); n != oldRecords {
		k.t.Fatalf("%s: %d of %d records remain", when, n, oldRecords)
	}
}

// countRecords returns the number of records in a topic, or -1 if the offsets are unavailable.
func (k *retentionChecker) countRecords(ctx context.Context, topic string) int64 {
	from, err := k.admin.ListStartOffsets(ctx, topic)
	if err != nil || from.Error() != nil {
		return -1
	}
	to, err := k.admin.ListEndOffsets(ctx, topic)
	if err != nil || to.Error() != nil {
		return -1
	}
	n := int64(0)
	to.Each(func(o kadm.ListedOffset) {
		first, _ := from.Lookup(topic, o.Partition)
		n += o.Offset - first.Offset
	})
	return n
}
