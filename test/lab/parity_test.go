package lab_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/phases/gates"
)

const encoderSecret = "lab-encoder"

// createSettings makes one of every kind that the copy carries besides topics,
// with names that ZooKeeper encodes.
func createSettings(ctx context.Context, t *testing.T, c interface{ Bootstrap() []string }) {
	t.Helper()
	admin := adminOf(t, c)
	allow := func() *kadm.ACLBuilder {
		return kadm.NewACLs().Allow("User:alice", "User:CN=app, O=\"Lab\"").AllowHosts("*", "10.0.0.1")
	}
	for _, rules := range []*kadm.ACLBuilder{
		allow().Topics("orders-1", "*").Operations(kadm.OpRead, kadm.OpDescribeConfigs).ResourcePatternType(kadm.ACLPatternLiteral),
		allow().Topics("orders-").Groups("g.").Operations(kadm.OpAll).ResourcePatternType(kadm.ACLPatternPrefixed),
		kadm.NewACLs().Deny("User:*").DenyHosts("*").Clusters().TransactionalIDs("tx").Operations(kadm.OpDescribe).ResourcePatternType(kadm.ACLPatternLiteral),
	} {
		made, err := admin.CreateACLs(ctx, rules)
		for _, m := range made {
			if err == nil {
				err = m.Err
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	set := func(key, value string) kadm.AlterConfig {
		return kadm.AlterConfig{Op: kadm.SetConfig, Name: key, Value: &value}
	}
	one, err := admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{set("log.cleaner.threads", "2"), set("listener.name.plaintext.ssl.key.password", "hunter2")}, 1)
	if err == nil {
		err = firstOf(one)
	}
	if err != nil {
		t.Fatal(err)
	}
	all, err := admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{set("log.retention.ms", "99999999")})
	if err == nil {
		err = firstOf(all)
	}
	if err != nil {
		t.Fatal(err)
	}
	alterQuotas(ctx, t, admin, 123456789, limited()...)
	scram, err := admin.AlterUserSCRAMs(ctx, nil, []kadm.UpsertSCRAM{
		{User: "alice", Mechanism: kadm.ScramSha256, Iterations: 4096, Password: "secret"},
		{User: "CN=app, O=Lab", Mechanism: kadm.ScramSha512, Iterations: 8192, Password: "secret"}})
	if err == nil {
		err = scram.Error()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func firstOf(answers kadm.AlterConfigsResponses) error {
	for _, a := range answers {
		if a.Err != nil {
			return fmt.Errorf("%s: %w %s", a.Name, a.Err, a.ErrMessage)
		}
	}
	return nil
}

// limited is one of every kind of entity that has quotas, users first.
func limited() []kadm.ClientQuotaEntity {
	user, client, ip := "CN=app, O=Lab", "client 1*", "10.0.0.1"
	part := func(kind string, name *string) kadm.ClientQuotaEntityComponent {
		return kadm.ClientQuotaEntityComponent{Type: kind, Name: name}
	}
	return []kadm.ClientQuotaEntity{
		{part("user", &user)}, {part("user", nil)}, {part("client-id", &client)}, {part("client-id", nil)},
		{part("user", &user), part("client-id", &client)}, {part("user", nil), part("client-id", nil)}, {part("ip", &ip)}, {part("ip", nil)},
	}
}

// alterQuotas sets the quotas of entities, or with 0 removes them.
func alterQuotas(ctx context.Context, t *testing.T, admin *kadm.Client, value float64, entities ...kadm.ClientQuotaEntity) {
	t.Helper()
	var entries []kadm.AlterClientQuotaEntry
	for _, entity := range entities {
		ops := []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: value, Remove: value == 0}, {Key: "request_percentage", Value: value + 0.5, Remove: value == 0}}
		if entity[0].Type == "ip" {
			ops = []kadm.AlterClientQuotaOp{{Key: "connection_creation_rate", Value: value, Remove: value == 0}}
		}
		entries = append(entries, kadm.AlterClientQuotaEntry{Entity: entity, Ops: ops})
	}
	answers, err := admin.AlterClientQuotas(ctx, entries)
	for _, a := range answers {
		if err == nil && a.Err != nil {
			err = fmt.Errorf("%v: %w %s", a.Entity, a.Err, a.ErrMessage)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}

func adminOf(t *testing.T, c interface{ Bootstrap() []string }) *kadm.Client {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return kadm.NewClient(client)
}

// checkParity: what Kafka copied and keeps in both stores must never read as a
// difference, or a migration would wait for ever; what only one has must.
func (m *metadataLab) checkParity(ctx context.Context, t *testing.T, _ *kafkaread.Log) {
	t.Helper()
	o := openObserver(t, migrationOf(t, m.Cluster))
	m.awaitDifferences(ctx, t, o, "after the copy")
	admin := adminOf(t, m)

	alterQuotas(ctx, t, admin, 7, limited()...)
	alterQuotas(ctx, t, admin, 0, limited()[:2]...)
	if _, err := admin.DeleteACLs(ctx, kadm.NewACLs().Allow("User:alice").AllowHosts("10.0.0.1").Topics("orders-1").Operations(kadm.OpRead).ResourcePatternType(kadm.ACLPatternLiteral)); err != nil {
		t.Error(err)
	}
	if _, err := admin.AlterUserSCRAMs(ctx, []kadm.DeleteSCRAM{{User: "alice", Mechanism: kadm.ScramSha256}}, []kadm.UpsertSCRAM{{User: "bob", Mechanism: kadm.ScramSha256, Iterations: 4096, Password: "x"}}); err != nil {
		t.Error(err)
	}
	if _, err := admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: "retention.ms"}}, "orders-2"); err != nil {
		t.Error(err)
	}
	m.awaitDifferences(ctx, t, o, "after changes in dual write")

	// Kafka's driver fails where the last quota of anybody but a user is removed
	// (3.9.2, NullPointerException in handleClientQuotasDelta).
	alterQuotas(ctx, t, admin, 0, limited()[6])
	lost := []string{"10.0.0.1", "connection_creation_rate=7"}
	m.awaitDifferences(ctx, t, o, "after a write that Kafka loses", lost)

	conn, _, err := zk.Connect([]string{m.ZooKeeperConnect()}, 10*time.Second, zk.WithLogInfo(false))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	const path = "/config/topics/orders-3"
	before, _, err := conn.Get(path)
	if err == nil {
		_, err = conn.Set(path, []byte(strings.Replace(string(before), "86400000", "1000", 1)), -1)
	}
	if err != nil {
		t.Fatal(err)
	}
	m.awaitDifferences(ctx, t, o, "after a change by hand", []string{"orders-3", "retention.ms", "1000", "86400000"}, lost)
}

// checkMended: what operators are told to do about a difference does help.
func (m *metadataLab) checkMended(ctx context.Context, t *testing.T, _ *kafkaread.Log) {
	t.Helper()
	m.awaitDifferences(ctx, t, openObserver(t, migrationOf(t, m.Cluster)), "after a failover")
}

// awaitDifferences scans until the stores differ in exactly what is wanted.
func (m *metadataLab) awaitDifferences(ctx context.Context, t *testing.T, o *observe.Observer, when string, want ...[]string) {
	t.Helper()
	ctx, cancel := within(ctx, 30*time.Second)
	defer cancel()
	var found gates.Comparison
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s: compared %s, differences: %s", when, found.Counted(), strings.Join(found.Differences(), "\n"))
		}
	})
	awaitRound(ctx, t, o, observe.Want{TopicsSoon: true, Log: true}, "the wanted differences "+when, func(s facts.Snapshot) bool {
		scan, okScan := s.ZKTopics.Get()
		log, okLog := s.Log.Get()
		if !okScan || !okLog {
			return false
		}
		if !scan.Settings.Known() {
			t.Fatalf("%s: settings in ZooKeeper are unknown: %s", when, scan.Settings.Cause())
		}
		found = gates.Compare(scan, log.Image, nil, "", gates.Comparison{})
		return slices.EqualFunc(found.Differences(), want, func(text string, values []string) bool { return mentionsAll(text, values...) })
	})
	t.Logf("%s: compared %s", when, found.Counted())
	if when == "after the copy" && slices.ContainsFunc(found.Counts, func(c gates.Count) bool { return c.Number == 0 && c.What != "delegation tokens" }) { // tokens need SASL: see tokens_test.go
		t.Errorf("of one kind nothing was compared: %s", found.Counted())
	}
}
