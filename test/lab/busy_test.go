package lab_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/base/lists"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/canary"
	metadata "migrator/internal/kafka/churn"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse"
	"migrator/internal/rehearse/lab"
)

// The quiet cluster has the same clients, so that only the metadata changes differ.
func TestChurn_ForwardRevertForwardAndFinalize(t *testing.T) {
	nightly(t) // not parallel: beside another cluster, dual write cannot keep up with the churn on two cores
	var quiet time.Duration
	t.Run("quiet", func(t *testing.T) {
		op, _ := withApplications(t)
		op.drive(8*time.Minute, offers("dual-write"))
		quiet = rollTime(op.evidence().Steps)
	})
	t.Run("busy", func(t *testing.T) {
		op, apps := withApplications(t)
		op.drilled = true // no retry
		originals := op.files(op.c.BrokerIDs())
		changes, err := metadata.Start(t.Context(), canary.Cluster{Bootstrap: op.c.Bootstrap()}, rehearse.ChurnInterval)
		if err != nil {
			t.Fatal(err)
		}
		op.drive(8*time.Minute, offers("dual-write"))
		busy := rollTime(op.evidence().Steps)
		t.Logf("figure: the rolls took %.0f s, %.2f times the %.0f s of the quiet cluster", busy.Seconds(), busy.Seconds()/quiet.Seconds(), quiet.Seconds())

		changes.RemoveClientQuota()
		finishMove := op.startsEndlessReassignment()
		op.goesBack(cluster.Initial, originals)
		op.comparedTheFinalLog()
		op.drive(8*time.Minute, offers("finalize"))
		if exit, audit := op.compareMetadata(); exit != 0 || !slices.Contains(audit.Compared, gates.Count{What: "producer ID blocks", Number: 1}) {
			t.Errorf("compare exited %d: %+v", exit, audit)
		}
		last := op.drive(4*time.Minute, finished)
		finishMove()

		op.logsSoak()
		if c := last.Canary; c == nil || c.Transactions == 0 || c.OffsetCommits == 0 || c.Violations+c.Lost > 0 {
			t.Errorf("the canary: %+v", c)
		}
		keptEverything(t, changes, apps)
	})
}

func offers(name string) func(status.Status) bool {
	return func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == name }
}

func withApplications(t *testing.T) (*operator, *canary.Canary) {
	c := startCluster(t, lab.Options{ExtraBroker: rehearse.ChurnBrokerConfigs()})
	at := canary.Cluster{Bootstrap: c.Bootstrap()}
	if err := canary.CreateTopic(t.Context(), at, "orders", 3, 3, 2); err != nil {
		t.Fatal(err)
	}
	apps, err := canary.Start(t.Context(), canary.Options{Cluster: at, Topic: "orders", MetadataInterval: time.Hour, Probing: canary.ProbeAlways})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = apps.Stop(t.Context()) }) // keptEverything checks it where it matters
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "40s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	op.until("the applications run", time.Minute, func() bool { return apps.Stats().Transactions > 0 && apps.Stats().OffsetCommits > 0 })
	return op, apps
}

func keptEverything(t *testing.T, changes *metadata.Churn, apps *canary.Canary, unusedKinds ...string) {
	result, err := changes.Verify(t.Context())
	t.Logf("figure: %s", result)
	if err != nil || len(result.Lost) > 0 {
		t.Errorf("lost metadata changes: %v, %v", result.Lost, err)
	}
	for _, kind := range lists.Without(metadata.Kinds(), unusedKinds) {
		if n := result.Acked[kind]; n < 2 || n < 20 && kind != metadata.ClientQuotas {
			t.Errorf("only %d changes of %s: %s", result.Acked[kind], kind, result.Errors[kind])
		}
	}
	if err := changes.Close(t.Context()); err != nil {
		t.Error(err)
	}
	if err := apps.Stop(t.Context()); err != nil {
		t.Error(err)
	}
	read, err := apps.Verify(t.Context())
	stats := apps.Stats()
	t.Logf("figure: %d records, %s", read.Acked, stats.Describe())
	if err != nil || read.Lost > 0 || stats.Violations > 0 {
		t.Errorf("the applications: %+v, %+v, %v", read, stats.ProbeStates, err)
	}
}

func (op *operator) evidence() evidence.Pack {
	op.t.Helper()
	file, err := config.Load(op.config)
	if err != nil {
		op.t.Fatal(err)
	}
	entries, err := op.client.Journal(op.t.Context(), op.name, 0)
	if err != nil {
		op.t.Fatal(err)
	}
	pack, err := evidence.Build(entries, file.Migrations[0])
	if err != nil {
		op.t.Fatal(err)
	}
	return pack
}

// rollTime includes the waits before each restart.
func rollTime(steps []evidence.Step) (total time.Duration) {
	for i, s := range steps {
		if s.Kind != plan.Roll || s.Done == nil {
			continue
		}
		from := s.Opened
		if before := steps[i-1]; before.Kind == plan.Roll {
			from = *before.Done
		}
		total += s.Done.Sub(from)
	}
	return total
}

func (op *operator) logsSoak() {
	for _, s := range op.evidence().Steps {
		if s.Kind == plan.SoakBegin || s.Kind == plan.DrillStep || s.Kind == plan.SoakEnd {
			op.t.Logf("figure: step %s took %.1f s, until %s", s.ID, s.Done.Sub(s.Opened).Seconds(), s.Done.Format("15:04:05.0"))
		}
	}
}

func (op *operator) comparedTheFinalLog() {
	polled, final := op.outcomesOf(plan.SaveImage), op.outcomesOf(plan.SaveFinalImage)
	op.t.Logf("polled: %+v; %+v; final: %+v", polled, op.outcomesOf(plan.AwaitDualWrite), final)
	if len(polled) == 0 || len(final) == 0 || polled[0].Blob == "" || final[0].Blob == "" {
		op.t.Fatal("the revert did not save both metadata images")
	}
	// Both details describe an image in the same way. A fallback to the polled image adds its cause.
	if numbers.ReplaceAllString(final[0].Detail, "N") != numbers.ReplaceAllString(polled[0].Detail, "N") {
		op.t.Errorf("the final image was not read from disk: %q", final[0].Detail)
	}
}

// fill creates a topic with one partition, led by the first of the replicas, and writes to it.
func (op *operator) fill(admin *kadm.Client, topic string, replicas []int32, mebibytes int) {
	op.t.Helper()
	ctx := op.t.Context()
	if _, err := admin.CreateTopic(ctx, 1, int16(len(replicas)), map[string]*string{"min.insync.replicas": new("1")}, topic); err != nil {
		op.t.Fatal(err)
	}
	op.reassign(admin, topic, replicas)
	op.until("the replicas are assigned", time.Minute, func() bool { return replicasOf(op.t, admin, topic) == fmt.Sprint(replicas) })
	op.produce(topic, mebibytes)
}

func (op *operator) produce(topic string, mebibytes int) {
	op.t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(op.c.Bootstrap()...), kgo.ProducerBatchCompression(kgo.NoCompression()))
	if err != nil {
		op.t.Fatal(err)
	}
	defer client.Close()
	for range 2 * mebibytes {
		if err := client.ProduceSync(op.t.Context(), &kgo.Record{Topic: topic, Value: make([]byte, 512<<10)}).FirstErr(); err != nil {
			op.t.Fatal(err)
		}
	}
}

func (op *operator) reassign(admin *kadm.Client, topic string, replicas []int32) {
	op.t.Helper()
	op.until("the reassignment is accepted", time.Minute, func() bool {
		altered, err := admin.AlterPartitionAssignments(op.t.Context(), kadm.AlterPartitionAssignmentsReq{topic: {0: replicas}})
		return err == nil && altered.Error() == nil
	})
}

func replicasOf(t *testing.T, admin *kadm.Client, topic string) string {
	topics, _ := admin.ListTopics(t.Context(), topic) // callers poll
	return fmt.Sprint(topics[topic].Partitions[0].Replicas)
}

// throttle limits the rate at which a broker catches up on a topic's first partition.
func (op *operator) throttle(admin *kadm.Client, topic string, broker int32, bytesPerSecond int) {
	op.t.Helper()
	ctx := op.t.Context()
	if _, err := admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "follower.replication.throttled.replicas", Value: new(fmt.Sprint("0:", broker))}}, topic); err != nil {
		op.t.Fatal(err)
	}
	if _, err := admin.AlterBrokerConfigs(ctx, []kadm.AlterConfig{{Name: "follower.replication.throttled.rate", Value: new(fmt.Sprint(bytesPerSecond))}}, broker); err != nil {
		op.t.Fatal(err)
	}
}

// startsEndlessReassignment returns a function that checks that it is still running, and lets it finish.
func (op *operator) startsEndlessReassignment() (finish func()) {
	admin := adminOf(op.t, op.c)
	op.fill(admin, "ledger", []int32{1, 2}, 150)
	op.throttle(admin, "ledger", 3, 1)
	op.reassign(admin, "ledger", []int32{1, 3})
	return func() {
		if got := replicasOf(op.t, admin, "ledger"); got != "[1 3 2]" {
			op.t.Errorf("the replicas during the reassignment are %s", got)
		}
		op.throttle(admin, "ledger", 3, 1<<30)
		op.until("the reassignment finishes", time.Minute, func() bool { return replicasOf(op.t, admin, "ledger") == "[1 3]" })
	}
}

func TestCatchUp_ABrokerThatIsGainingIsNotTimedOut(t *testing.T) {
	nightly(t)
	t.Parallel()
	const stepTimeout = 40 * time.Second
	c := startCluster(t, lab.Options{})
	// Nodes do not start while this file exists, so that the backlog is complete by then.
	hold := filepath.Join(t.TempDir(), "hold")
	yaml := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", PollInterval: "500ms", GoodPolls: 1, StepTimeout: stepTimeout.String()})
	held := strings.ReplaceAll(yaml, "start: [", `start: [sh, -c, 'while [ -e "$0" ]; do sleep 0.1; done; exec "$@"', `+hold+", ")
	if held == yaml {
		t.Fatalf("no start command in:\n%s", yaml)
	}
	op := newOperatorOf(t, c, "payments", held)
	admin := adminOf(t, c)
	op.drive(4*time.Minute, complete(cluster.Initial))
	steps := op.status().Plan.Steps
	first := steps[slices.IndexFunc(steps, func(s status.StepView) bool { return s.Kind == plan.Roll })].Batch[0]
	op.fill(admin, "ledger", []int32{first%3 + 1, first}, 1)
	op.throttle(admin, "ledger", first, 1<<20)
	write(t, hold, "")
	op.drive(time.Minute, func(status.Status) bool {
		up, err := c.Running(t.Context(), fmt.Sprint(first))
		return err == nil && !up
	})
	op.produce("ledger", 90)
	if err := os.Remove(hold); err != nil {
		t.Fatal(err)
	}

	var shown time.Time
	why := ""
	op.drive(4*time.Minute, func(s status.Status) bool {
		if s.CatchUp != nil && s.CatchUp.BytesLeft >= 1<<20 && s.CatchUp.BytesPerSecond != nil && *s.CatchUp.BytesPerSecond > 0 && why == "" {
			shown = time.Now()
			_, why, _ = op.ask("status", op.name)
		}
		return s.Step != nil && !slices.Contains(s.Step.Batch, first)
	})
	t.Log(why)
	if shown.IsZero() || time.Since(shown) < stepTimeout {
		t.Errorf("the broker caught up in %s, which must exceed the step timeout", time.Since(shown))
	}
}

func TestChurn_ARehearsalOnStagingVerifiesAndCleansUp(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	dir := t.TempDir()
	file := filepath.Join(dir, "staging.yaml")
	// The rehearsal waits one step timeout for preflight, whose own limit is five minutes.
	write(t, file, c.MigrationsYAML(lab.YAMLOptions{Name: "staging", Rehearsal: true, Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "6m"}))
	exit, out, errs := runMigrator(t.Context(), t, "rehearse", "--config", file, "--churn", "--to", "load", "--out", filepath.Join(dir, "out"))
	if exit != 0 {
		t.Fatalf("exit %d:\n%s%s", exit, out, errs)
	}
	t.Log(out)
	promises := decodeAs[rehearse.Report](t, read(t, filepath.Join(dir, "out", "rehearsal.json"))).Promises
	if !slices.ContainsFunc(promises, func(p rehearse.Promise) bool { return p.Kept && mentionsAll(p.Seen, metadata.Kinds()...) }) {
		t.Errorf("the metadata changes were not verified: %+v", promises)
	}
	admin := adminOf(t, c)
	for until := time.Now().Add(time.Minute); ; {
		topics, _ := admin.ListTopics(t.Context())
		quotas, _ := admin.DescribeClientQuotas(t.Context(), false, nil)
		users, err := admin.DescribeUserSCRAMs(t.Context())
		left := fmt.Sprint(topics.Names())
		// The cluster stays in load, where the deletion of a SCRAM user is not safe.
		if err == nil && len(topics) > 0 && len(quotas) == 0 && len(users) > 0 && !strings.Contains(left, metadata.Prefix) {
			return
		}
		if time.Now().After(until) || sleep.For(t.Context(), time.Second) != nil {
			t.Fatalf("left behind: %s, %d quotas and %d SCRAM users (%v)", left, len(quotas), len(users), err)
		}
	}
}
