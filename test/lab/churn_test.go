package lab_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/base/sleep"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/lab"
)

// churn creates, configures and deletes topics until stop, which returns how many it created.
func churn(t *testing.T, admin *kadm.Client, interval time.Duration) (stop func() int64) {
	ctx, cancel := context.WithCancel(t.Context())
	var created atomic.Int64
	var wg sync.WaitGroup
	wg.Go(func() {
		// Requests fail while brokers restart. The count shows that enough succeeded.
		for round := 0; sleep.For(ctx, interval) == nil; round++ {
			name := func(ago int) string { return fmt.Sprint("churn-", round-ago) }
			if _, err := admin.CreateTopic(ctx, 3, 2, map[string]*string{"min.insync.replicas": new("1")}, name(0)); err == nil {
				created.Add(1)
			}
			_, _ = admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "retention.ms", Value: new(fmt.Sprint(1_000_000 + round))}}, name(1))
			_, _ = admin.DeleteTopics(ctx, name(3))
		}
	})
	stop = func() int64 {
		cancel()
		wg.Wait()
		return created.Load()
	}
	t.Cleanup(func() { stop() })
	return stop
}

func TestSoak_FinishesUnderChurnAndRestartsAndFindsAnEditedZnode(t *testing.T) {
	nightly(t) // not parallel: beside another cluster, dual write cannot keep up with the churn on two cores
	c := startCluster(t, lab.Options{})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "90s", PollInterval: "500ms", GoodPolls: 1, StepTimeout: "3m"})
	admin := adminOf(t, c)
	if _, err := admin.CreateTopic(t.Context(), 1, 3, map[string]*string{"follower.replication.throttled.replicas": new("*")}, "ledger"); err != nil {
		t.Fatal(err)
	}
	op.findsThrottle(admin)
	op.drive(8*time.Minute, complete(cluster.Load))
	stop := churn(t, admin, 300*time.Millisecond)
	first := op.drive(6*time.Minute, func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.SoakEnd })

	begun, restarts := time.Now(), 0
	last := op.drive(4*time.Minute, func(s status.Status) bool {
		if s.Soak.RestartedBecause != nil {
			t.Fatalf("the soak was reset: %s", *s.Soak.RestartedBecause)
		}
		if s.Soak.PausedBecause != nil && gateMentions(s, gates.Parity, "unknown", "churn") {
			t.Errorf("lag was taken for a difference: %s", *s.Soak.PausedBecause)
		}
		if due := time.Duration(restarts)*time.Minute + 10*time.Second; time.Since(begun) > due && s.Soak.ElapsedSeconds < 90 {
			broker := []int32{c.BrokerIDs()[restarts%3]}
			op.stopsAll(broker)
			op.startsAll(broker)
			restarts++
		}
		return s.Soak.ElapsedSeconds >= 90
	})
	t.Logf("figure: %.0f s of soak took %.0f s, with %d broker restarts", last.Soak.ElapsedSeconds-first.Soak.ElapsedSeconds, time.Since(begun).Seconds(), restarts)
	recorded := slices.ContainsFunc(op.events(0), func(e record.Event) bool {
		return e.Body.Soak != nil && mentionsAll(e.Body.Soak.Interruption, gates.BrokersSteady, brokerName(1))
	})
	if restarts < 2 || !recorded {
		t.Errorf("%d restarts; the journal has that of broker 1: %t", restarts, recorded)
	}
	if exit, out, errs := op.ask("migration", "compare", op.name); exit != 0 {
		t.Errorf("compare under churn exited %d: %s%s", exit, out, errs)
	}

	if _, err := connectZooKeeper(t, c).Set("/config/topics/ledger", []byte(`{"version":1,"config":{"retention.ms":"1"}}`), -1); err != nil {
		t.Fatal(err)
	}
	if exit, audit := op.compareMetadata(); exit != 3 || !anyMentions(audit.Differences, "ledger", "retention.ms=1") || anyMentions(audit.Differences, "churn") {
		t.Errorf("compare after the edit exited %d: %q", exit, audit.Differences)
	}
	op.showsGate("parity", "fail", "ledger")
	created := stop()
	t.Logf("figure: %d topics were created", created)
	if created < 100 {
		t.Errorf("only %d topics were created", created)
	}
}

// findsThrottle sets a rate for the throttled replicas of a topic, and removes it again.
func (op *operator) findsThrottle(admin *kadm.Client) {
	op.t.Helper()
	ctx := op.t.Context()
	const rate = "follower.replication.throttled.rate"
	if _, err := admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Name: rate, Value: new("1024")}}, 1); err != nil {
		op.t.Fatal(err)
	}
	if _, out, errs := runMigrator(ctx, op.t, "preflight", op.name, "--config", op.config); !strings.Contains(out, "MIG227") || !strings.Contains(out, "--delete-config "+rate) {
		op.t.Errorf("preflight does not report the throttle:\n%s%s", out, errs)
	}
	if _, err := admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: rate}}, 1); err != nil {
		op.t.Fatal(err)
	}
}
