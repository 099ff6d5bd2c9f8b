package lab_test

import (
	"cmp"
	"context"
	"errors"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/base/sleep"
	"migrator/internal/rehearse/lab"
)

// prepared has a func() error for each Kafka version, so that parallel tests build one archive.
var prepared sync.Map

// prepareVersion downloads a Kafka version and builds its class data sharing archive.
func prepareVersion(version string) error {
	version = cmp.Or(version, lab.DefaultVersion)
	once, _ := prepared.LoadOrStore(version, sync.OnceValue(func() error {
		if _, err := lab.EnsureJars(context.Background(), version, os.Stderr); err != nil {
			return err
		}
		ctx, cancel := within(context.Background(), 2*time.Minute)
		defer cancel()
		return lab.ShareClasses(ctx, lab.Options{Version: version, Binary: migratorBinary()}, typicalRequests)
	}))
	return once.(func() error)()
}

// jarsFor returns the JARs that nodes with these options run. An archive fits only the lab's own Java.
func jarsFor(t testing.TB, o lab.Options) lab.Jars {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), o.Version, os.Stderr)
	if err == nil && o.Java == "" {
		err = prepareVersion(o.Version)
	}
	if err != nil {
		t.Fatal(err)
	}
	return jars
}

// typicalRequests makes the brokers load the classes that the canary and the observer need.
func typicalRequests(ctx context.Context, bootstrap []string) error {
	const name = "classes"
	client, err := kgo.NewClient(kgo.SeedBrokers(bootstrap...), kgo.MetadataMinAge(100*time.Millisecond), awaitNewTopics,
		kgo.TransactionalID(name), kgo.DefaultProduceTopic(name), kgo.ConsumerGroup(name), kgo.FetchMaxWait(100*time.Millisecond))
	if err != nil {
		return err
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	for {
		// The controller may not know both brokers yet.
		if _, err = admin.CreateTopic(ctx, 2, 2, nil, name); !errors.Is(err, kerr.InvalidReplicationFactor) {
			break
		}
		if err := sleep.For(ctx, 100*time.Millisecond); err != nil {
			return err
		}
	}
	if err != nil {
		return err
	}
	if err := errors.Join(client.BeginTransaction(), client.ProduceSync(ctx, kgo.StringRecord(name)).FirstErr(), client.EndTransaction(ctx, kgo.TryCommit)); err != nil {
		return err
	}
	client.AddConsumeTopics(name)
	consumed := errors.Join(client.PollFetches(ctx).Err(), client.CommitUncommittedOffsets(ctx))
	_, altered := admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "retention.ms", Value: new("3600000")}}, name)
	_, topic := admin.DescribeTopicConfigs(ctx, name)
	_, broker := admin.DescribeBrokerConfigs(ctx, 1)
	_, dirs := admin.DescribeAllLogDirs(ctx, nil)
	_, elected := admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, nil)
	return errors.Join(consumed, altered, topic, broker, dirs, elected)
}

func findJava(t *testing.T) string {
	t.Helper()
	java, err := lab.FindJava(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return java
}
