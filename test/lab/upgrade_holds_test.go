package lab_test

import (
	"context"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/upgrade"
	"migrator/internal/rehearse/lab"
)

// oldCommitter commits offsets with OffsetCommit v1, as Sarama does by default, until stop is called.
func oldCommitter(t *testing.T, c *lab.Cluster) (stop func()) {
	t.Helper()
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.OffsetCommit.Int16(), 1)
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...), kgo.MaxVersions(versions), kgo.ClientID("billing"), kgo.SoftwareNameAndVersion("old-library", "1.40.1"))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for sleep.For(ctx, 500*time.Millisecond) == nil {
			req := kmsg.NewPtrOffsetCommitRequest()
			req.Group = "billing"
			_, _ = req.RequestWith(ctx, client) // only the request's version matters
		}
	})
	stop = func() { cancel(); running.Wait(); client.Close() }
	t.Cleanup(stop)
	return stop
}

func (op *operator) requestLogLevels() (levels []string) {
	op.t.Helper()
	client, err := kafkaadmin.OpenLoggers(kafkaadmin.Cluster{Bootstrap: op.c.Bootstrap()})
	if err != nil {
		op.t.Fatal(err)
	}
	defer client.Close()
	for _, id := range op.c.BrokerIDs() {
		level, err := client.Level(op.t.Context(), id)
		if err != nil {
			op.t.Fatal(err)
		}
		levels = append(levels, level)
	}
	return slices.Compact(levels)
}

func (op *operator) must(arguments ...string) string {
	op.t.Helper()
	exit, out, errs := op.run(arguments...)
	if exit != 0 {
		op.t.Fatalf("%v exited %d:\n%s%s", arguments, exit, out, errs)
	}
	return out
}

// blockedBy continues until a block, and logs what the operator then sees.
func (op *operator) blockedBy(step plan.StepKind, values ...string) {
	op.t.Helper()
	s := op.drive(10*time.Minute, func(s status.Status) bool { return s.Blocked != nil || finished(s) })
	_, out, _ := op.run("status", op.name)
	if op.t.Log(out); s.Blocked == nil || s.Step == nil || s.Step.Kind != step || !mentionsAll(s.Blocked.What, values...) {
		op.t.Fatalf("want a blocked %s step with %q: %+v", step, values, s.Blocked)
	}
}

// registerFormerController leaves the registration of a 3.9 controller that no longer runs.
func registerFormerController(t *testing.T, c *lab.Cluster) {
	t.Helper()
	for _, address := range c.ControllerAddresses() {
		versions := kversion.Stable()
		versions.SetMaxKeyVersion(kmsg.Metadata.Int16(), -1)
		client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.MaxVersions(versions))
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		req := kmsg.NewPtrControllerRegistrationRequest()
		req.ControllerID, req.IncarnationID = 3999, [16]byte{1}
		req.Listeners = []kmsg.ControllerRegistrationRequestListener{{Name: "CONTROLLER", Host: "127.0.0.1", Port: 1}}
		req.Features = []kmsg.ControllerRegistrationRequestFeature{{Name: cluster.MetadataVersion, MinSupportedVersion: 1, MaxSupportedVersion: upgrade.BridgeLevel}}
		if resp, err := req.RequestWith(t.Context(), client.SeedBrokers()[0]); err == nil && resp.ErrorCode == 0 {
			return
		}
	}
	t.Fatal("no controller accepted the registration")
}

// Every hold between finalize and retire has a way on.
func TestUpgradeHolds_EachHasAWayOn(t *testing.T) {
	nightly(t)
	t.Parallel()
	java := linkJava(t, "")
	y := withKafka4Upgrade(t, quick(), config.Documented)
	c := startCluster(t, lab.Options{Java: string(java), ZooKeeperServers: 3})
	y.CanaryInterval = "500ms"
	leavesStopped := replaceText(t, c.MigrationsYAML(y), "    gates:", "    roll: {on_exit: block}\n    gates:")
	tr := upgrader{writer: startWriter(t, c), operator: newOperatorOf(t, c, y.Name, leavesStopped)}
	tr.driveUntilOffered(catalog.Upgrade)
	registerFormerController(t, tr.c)
	before := tr.starts(tr.nodes())

	java.use(t, "11")
	tr.blockedBy(plan.Check, string(java), "11")
	java.use(t, "")
	stopClient := oldCommitter(t, tr.c)
	tr.must("retry", tr.name)

	client := []string{"billing", "User:ANONYMOUS", "old-library", "1.40.1", "127.0.0.1", "OFFSET_COMMIT", "v1"}
	tr.driveUntilGateFails(gates.NoOldClients, client...)
	_, shown, _ := tr.run("status", tr.name)
	t.Log(shown)
	tr.kill()
	tr.start()
	tr.driveUntilGateFails(gates.NoOldClients, client...)
	if levels := tr.requestLogLevels(); !slices.Equal(levels, []string{"INFO"}) {
		t.Errorf("during the watch, the levels are %v", levels)
	}
	tr.must("migration", "abandon", tr.name, "--reason", "billing needs a new library")
	tr.driveUntilOffered(catalog.Upgrade)
	if levels := tr.requestLogLevels(); !slices.Equal(levels, []string{"WARN"}) {
		t.Errorf("after abandon, the levels are %v", levels)
	}
	tr.driveUntilGateFails(gates.NoOldClients, client...)
	tr.startedSince(before, 0)

	// The Java changes after the check, so a controller dies without a log line.
	java.use(t, "11")
	stopClient()
	tr.blockedBy(plan.Roll, "UnsupportedClassVersionError")
	java.use(t, "")
	if exit, out, errs := tr.run("migration", "abandon", tr.name); exit != 3 {
		t.Errorf("abandon with a stopped node exited %d: %s%s", exit, out, errs)
	}
	// From here on, 4.x finds no logging configuration on broker 2.
	write(t, filepath.Join(tr.c.Dir(), "nodes", "2", "node.log4j2.properties"), "rootLogger.level=OFF\n")
	tr.must("retry", tr.name)

	for _, name := range tr.c.ZooKeeperNames()[:2] {
		if err := tr.c.Stop(t.Context(), name); err != nil {
			t.Fatal(err)
		}
	}
	tr.blockedBy(plan.Raise, "3999", "node.id")
	conditions := tr.status().Conditions()
	if !slices.ContainsFunc(conditions, func(c status.Condition) bool { return c.ID == status.ZooKeeperDown }) {
		t.Errorf("the conditions are %+v", conditions)
	}
	tr.must("migration", "skip", tr.name, "--plan", catalog.Features)
	tr.drive(time.Minute, func(s status.Status) bool { return s.Command(commands.Skip, catalog.DynamicQuorum).Possible })
	tr.must("migration", "skip", tr.name, "--plan", catalog.DynamicQuorum)
	if s := tr.drive(5*time.Minute, finished); s.Revert.Software != lab.DefaultVersion {
		t.Errorf("a feature was raised: %+v", s.Revert)
	}
	t.Log(tr.must("migration", "history", tr.name))
}
