package lab_test

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
	"migrator/test/delayproxy"
)

func TestApplications_KeepWorkingAndAHangIsNamed(t *testing.T) {
	nightly(t)
	c := startCluster(t, lab.Options{})
	admin := adminOf(t, c)
	if _, err := admin.CreateTopics(t.Context(), 3, 3, nil, "orders", "invoices", "receipts", "idle"); err != nil {
		t.Fatal(err)
	}
	apps, billing := startPipeline(t, c), startBilling(t, c)
	yaml := quick()
	yaml.Name, yaml.DrillKinds = "payments", []string{"clean"}
	op := newOperator(t, c, yaml)
	op.drive(5*time.Minute, offers("load"))
	op.until("four groups are steady", 3*time.Minute, func() bool {
		a := op.status().Applications
		return a != nil && a.Groups == 4
	})
	op.drive(10*time.Minute, offers("dual-write"))
	op.goesBack(cluster.Initial, nil)

	op.drive(5*time.Minute, offers("load"))
	op.commitWithVersion("legacy", 0)
	op.drive(10*time.Minute, func(s status.Status) bool {
		if offers("hybrid")(s) {
			t.Fatal("hybrid is offered although a group commits to ZooKeeper")
		}
		return strings.Contains(s.Story.Why, "group legacy")
	})
	t.Log(op.run("status", op.name))
	op.must("gate", "override", op.name, "--gate", gates.NoZKCommits, "--reason", "retired")

	broker := op.drive(5*time.Minute, func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) == 1 }).BrokersIn(cluster.KRaft)[0]
	topics, err := admin.ListTopics(t.Context(), "orders")
	if err != nil {
		t.Fatal(err)
	}
	topics.EachPartition(func(p kadm.PartitionDetail) {
		if p.Replicas[0] == broker {
			billing.PauseFetchPartitions(map[string][]int32{p.Topic: {p.Partition}})
		}
	})
	hung := time.Now()
	op.drive(5*time.Minute, func(s status.Status) bool { return len(s.Applications.Open()) > 0 || offers("finalize")(s) })
	want := fmt.Sprintf("Group billing has not committed on broker %d's partitions since its restart.", broker)
	op.until(want, 3*time.Minute, func() bool { return op.status().Story.Headline == want })
	t.Logf("figure: the hanging consumer was named after %.0f s", time.Since(hung).Seconds())
	t.Log(op.run("status", op.name))
	op.kill()
	op.start()
	if s := op.drive(5*time.Minute, offers("finalize")); s.Story.Headline != want {
		t.Errorf("at the approval of finalize: %+v", s.Story)
	}
	t.Log(op.run("status", op.name))
	op.drive(5*time.Minute, finished)
	apps.verify(op)
	pack := t.TempDir()
	op.must("migration", "evidence", op.name, "--out", pack)
	report := read(t, pack+"/report.html")
	for _, want := range []string{"3 of 4 active groups kept consuming", ">group billing stopped<"} {
		if !strings.Contains(report, want) {
			t.Errorf("the report lacks %q: %s", want, regexp.MustCompile(`.{0,20}active groups.{0,400}`).FindString(report))
		}
	}
}

func TestApplications_ADeniedGroupIsCounted(t *testing.T) {
	nightly(t)
	c := startCluster(t, lab.Options{Brokers: 1, ExtraBroker: []string{"authorizer.class.name=" + aclAuthorizer, "allow.everyone.if.no.acl.found=true"}})
	admin, op := adminOf(t, c), newOperator(t, c, lab.YAMLOptions{Name: "payments"})
	if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, "idle"); err != nil {
		t.Fatal(err)
	}
	op.commitWithVersion("private", 7)
	if _, err := admin.CreateACLs(t.Context(), kadm.NewACLs().Groups("private").ResourcePatternType(kadm.ACLPatternLiteral).Allow("User:owner").AllowHosts("*").Operations(kadm.OpRead)); err != nil {
		t.Fatal(err)
	}
	op.until("the status says so", time.Minute, func() bool {
		_, out, _ := op.run("status", op.name, "--all")
		return strings.Contains(out, "1 group is not watched")
	})
}

func startBilling(t *testing.T, c *lab.Cluster) *kgo.Client {
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	go func() {
		for t.Context().Err() == nil {
			client.PollFetches(t.Context())
		}
	}()
	return client
}

// commitWithVersion commits one offset. A broker stores that of version 0 in ZooKeeper.
func (op *operator) commitWithVersion(group string, version int16) {
	client := op.committer(version)
	op.until("the commit of "+group, time.Minute, func() bool { return commitOffsets(op.t.Context(), client, group, 1, "idle") == nil })
}

// committer returns a client that sends this version of OffsetCommit.
func (op *operator) committer(version int16) *kgo.Client {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.OffsetCommit.Int16(), version)
	client, err := kgo.NewClient(kgo.SeedBrokers(op.c.Bootstrap()...), kgo.MaxVersions(versions))
	if err != nil {
		op.t.Fatal(err)
	}
	op.t.Cleanup(client.Close)
	return client
}

// commitOffsets commits offset 0 for the first partitions of each topic.
func commitOffsets(ctx context.Context, client kmsg.Requestor, group string, partitions int32, topics ...string) error {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group = group
	for _, name := range topics {
		topic := kmsg.OffsetCommitRequestTopic{Topic: name}
		for p := range partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetCommitRequestTopicPartition{Partition: p, LeaderEpoch: -1})
		}
		req.Topics = append(req.Topics, topic)
	}
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// Before Kafka 3.0, each group needs its own request.
func TestApplications_AThousandGroupsAreReadFromADistantOldBroker(t *testing.T) {
	nightly(t)
	c := startCluster(t, lab.Options{Version: "2.8.2", Brokers: 1})
	admin := adminOf(t, c)
	if _, err := admin.CreateTopic(t.Context(), 1, 1, nil, "orders"); err != nil {
		t.Fatal(err)
	}
	const count = 1000
	for i := range count {
		var offsets kadm.Offsets
		offsets.AddOffset("orders", 0, int64(i), -1)
		if err := admin.CommitAllOffsets(t.Context(), fmt.Sprint("group-", i), offsets); err != nil {
			t.Fatal(err)
		}
	}
	proxy := delayproxy.Start(t, c.Bootstrap()[0], 20*time.Millisecond)
	brokers, err := kafkaread.OpenBrokers([]string{proxy.Address})
	if err != nil {
		t.Fatal(err)
	}
	defer brokers.Close()
	read := func(critical string) map[string]*kafkaread.Group {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second) // as in a sample
		defer cancel()
		begun := time.Now()
		groups, err := brokers.Groups(ctx, proxy.Address, func(string) bool { return true }, func(name string) bool { return name == critical })
		maps.DeleteFunc(groups, func(name string, g *kafkaread.Group) bool {
			return !g.Read || len(g.Offsets) != 1 || name != fmt.Sprint("group-", g.Offsets[0].Offset)
		})
		t.Logf("%d groups in %s: %v", len(groups), time.Since(begun), err)
		return groups
	}
	if len(read("")) != count {
		t.Error("not every group was read")
	}
	proxy.SetDelay(time.Second)
	some := read("")
	for i := range count {
		if name := fmt.Sprint("group-", i); some[name] == nil {
			if read(name)[name] == nil {
				t.Errorf("the critical %s was not read", name)
			}
			return
		}
	}
	t.Error("the delay has left no group unread")
}
