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

// TestOldRecordsOutliveTheMigration: all brokers keep records for ever by a dynamic
// setting, and their files say seven days. Their fetchers were raised in two
// steps, which a KRaft broker refuses as one, and every dynamic setting with it.
func TestOldRecordsOutliveTheMigration(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := keepsOldRecords(t)
	c := k.c
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "10s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	originals := op.files(c.BrokerIDs())
	op.drive(8*time.Minute, complete(cluster.DualWrite))
	k.holdsAll("in KRaft mode")
	op.goesBack(cluster.Initial, originals)
	k.holdsAll("after the way back")
	op.drive(10*time.Minute, finished)
	k.holdsAll("after the migration")
	for _, id := range c.BrokerIDs() {
		if value, ok := op.property(id, "log.retention.ms"); !ok || value != "-1" {
			t.Errorf("broker %d's file says log.retention.ms=%q", id, value)
		}
		raw, err := os.ReadFile(c.LogPath(id, "server.log"))
		if err != nil || strings.Contains(string(raw), "configs could not be applied") {
			t.Errorf("broker %d dropped its dynamic settings, or its log cannot be read: %v", id, err)
		}
	}
}

// keepsOldRecords starts such a cluster.
func keepsOldRecords(t *testing.T) *keeper {
	t.Helper()
	c := startCluster(t, lab.Options{ExtraBroker: []string{"log.retention.hours=168", "num.replica.fetchers=1", "log.initial.task.delay.ms=500", "log.retention.check.interval.ms=2000"}})
	k := &keeper{t: t, c: c, admin: adminOf(t, c)}
	k.set("log.retention.ms", "-1")
	k.set("num.replica.fetchers", "2")
	k.set("num.replica.fetchers", "4")
	k.produce("old", nil, oldRecords)
	k.holdsAll("before the migration")
	return k
}

// keeper looks after records that are 30 days old.
type keeper struct {
	t      *testing.T
	c      *lab.Cluster
	admin  *kadm.Client
	expiry int // topics that were made to expire
}

func (k *keeper) context() (context.Context, context.CancelFunc) {
	return within(k.t.Context(), 2*time.Minute)
}

// set changes the default of all brokers and waits until each has it.
func (k *keeper) set(key, value string) {
	k.t.Helper()
	ctx, cancel := k.context()
	defer cancel()
	answers, err := k.admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Op: kadm.SetConfig, Name: key, Value: &value}})
	if err == nil {
		err = firstOf(answers)
	}
	if err != nil {
		k.t.Fatal(err)
	}
	poll(ctx, k.t, fmt.Sprintf("%s=%s on every broker", key, value), func() bool {
		configs, err := k.admin.DescribeBrokerConfigs(ctx, k.c.BrokerIDs()...)
		if err != nil || len(configs) != len(k.c.BrokerIDs()) {
			return false
		}
		for _, of := range configs {
			has := false
			for _, s := range of.Configs {
				has = has || s.Key == key && s.MaybeValue() == value
			}
			if !has {
				return false
			}
		}
		return true
	})
}

// produce writes records of 30 days ago to a new topic that every broker leads
// a partition of.
func (k *keeper) produce(topic string, configs map[string]*string, count int) {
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

// holdsAll waits until every broker has gone through all its logs and deleted
// what is to be deleted, then counts.
func (k *keeper) holdsAll(when string) {
	k.t.Helper()
	ctx, cancel := k.context()
	defer cancel()
	for range 2 { // the first pass may have begun before, or be at another log
		k.expiry++
		topic, soon := fmt.Sprintf("expired-%d", k.expiry), "1000"
		k.produce(topic, map[string]*string{"retention.ms": &soon}, 3)
		poll(ctx, k.t, "retention "+when, func() bool { return k.held(ctx, topic) == 0 })
	}
	if n := k.held(ctx, "old"); n != oldRecords {
		k.t.Fatalf("%s %d of %d records are there", when, n, oldRecords)
	}
}

// held counts a topic's records; -1 while that cannot be told.
func (k *keeper) held(ctx context.Context, topic string) int64 {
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
