package lab_test

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/release"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/rehearse/lab"
)

// upgrader is an operator that upgrades Kafka, with a client that keeps running across service
// restarts.
type upgrader struct {
	*operator
	writer *canary.Canary
}

// withKafka4Upgrade configures the Kafka versions to install on the nodes.
func withKafka4Upgrade(t *testing.T, y lab.YAMLOptions, route string) lab.YAMLOptions {
	t.Helper()
	y.Name, y.Route = "payments", route
	y.StepTimeout = "10m" // the start checks of all parallel tests take turns on this host
	for _, version := range []string{lab.DefaultVersion, release.Newest} {
		y.Software = append(y.Software, jarsFor(t, lab.Options{Version: version}))
	}
	return y
}

func newUpgrader(t *testing.T, o lab.Options, route string) upgrader {
	t.Helper()
	y := withKafka4Upgrade(t, quick(), route)
	c := startCluster(t, o)
	return upgrader{writer: startWriter(t, c), operator: newOperator(t, c, y)}
}

// startWriter starts a client that produces plain records and also runs transactions and a consumer
// group.
func startWriter(t *testing.T, c *lab.Cluster) *canary.Canary {
	t.Helper()
	target := canary.Cluster{Bootstrap: c.Bootstrap()}
	if err := canary.CreateTopic(t.Context(), target, "orders", 3, 3, 2); err != nil {
		t.Fatal(err)
	}
	writer, err := canary.Start(t.Context(), canary.Options{Cluster: target, Topic: "orders", Interval: 500 * time.Millisecond, MetadataInterval: time.Hour, Probing: canary.ProbeAlways})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stopCanary(t, writer) })
	return writer
}

// outline returns the chosen route from `plan --journey`.
func (tr upgrader) outline() planner.Route {
	tr.t.Helper()
	exit, out, errs := runMigrator(tr.t.Context(), tr.t, "plan", tr.name, "--config", tr.config, "--journey", "--json")
	var doc struct{ Routes []planner.Route }
	if err := json.Unmarshal([]byte(out), &doc); exit != 0 || err != nil || len(doc.Routes) == 0 {
		tr.t.Fatalf("plan --journey exited %d, %v:\n%s%s", exit, err, out, errs)
	}
	return doc.Routes[0]
}

func (tr upgrader) driveUntilOffered(name string) {
	tr.t.Helper()
	tr.drive(10*time.Minute, func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == name })
}

// driveUntilGateFails continues until a gate fails for these values and the status reports them as
// the cause.
func (tr upgrader) driveUntilGateFails(gate string, values ...string) {
	tr.t.Helper()
	s := tr.drive(10*time.Minute, func(s status.Status) bool {
		return finished(s) || gateMentions(s, gate, "fail", values...) && mentionsAll(s.Story.Why, values...)
	})
	if finished(s) {
		tr.t.Fatalf("gate %s did not block the upgrade for %q", gate, values)
	}
}

// revertAfterFirstBroker reverts the plan from after its first broker. It verifies that the brokers
// get back the files that they had when the plan restartAt was first offered.
func (tr upgrader) revertAfterFirstBroker(from string, to cluster.Phase, restartAt string, deaths ...death) {
	tr.t.Helper()
	tr.driveUntilOffered(restartAt)
	files := tr.files(tr.c.BrokerIDs())
	tr.drive(10*time.Minute, func(s status.Status) bool {
		return s.Step != nil && s.Plan.Name == from && s.Step.Kind == plan.Roll && slices.Contains(tr.c.BrokerIDs(), s.Step.Batch[0]) && s.Step.StoppedNode()
	})
	tr.rests()
	tr.dies(deaths...)
	tr.until("the revert is approved", time.Minute, func() bool {
		exit, _, _ := tr.run("revert", tr.name, "--to", string(to), "--digest", tr.wayBack(to).Digest, "--confirm", tr.name)
		return exit == 0
	})
	tr.driveUntilOffered(restartAt)
	if now := tr.files(tr.c.BrokerIDs()); !maps.Equal(now, files) {
		tr.t.Errorf("the revert from %s did not restore the properties files: %v", from, now)
	}
}

// checkVersion verifies the Kafka version that each node logged last.
func (tr upgrader) checkVersion(version string, ids ...int32) {
	tr.t.Helper()
	const prefix = "Kafka version: "
	for _, id := range ids {
		log, err := os.ReadFile(tr.c.LogPath(id, "server.log"))
		at := strings.LastIndex(string(log), prefix)
		if err != nil || at < 0 || !strings.HasPrefix(string(log[at:]), prefix+version+" ") {
			tr.t.Errorf("node %d does not run Kafka %s: %v", id, version, err)
		}
	}
}

func (tr upgrader) nodes() []int32 { return slices.Concat(tr.c.BrokerIDs(), tr.c.ControllerIDs()) }

// finishAndVerify completes the upgrade and verifies the result independently of the service.
func (tr upgrader) finishAndVerify() {
	tr.t.Helper()
	tr.drive(10*time.Minute, finished)
	tr.dies()
	tr.checkVersion(release.Newest, tr.nodes()...)
	tr.keptZnodes("last")
	for id, file := range tr.files(tr.nodes()) {
		if strings.Contains(file, "\nzookeeper.") || strings.Contains(file, "\ncontroller.quorum.voters") {
			tr.t.Errorf("the properties file of node %d still has ZooKeeper or static quorum properties:\n%s", id, file)
		}
	}
	for _, name := range tr.c.ZooKeeperNames() {
		if runs, err := tr.c.Running(tr.t.Context(), name); runs || err != nil {
			tr.t.Errorf("%s: running = %t, %v; want it stopped", name, runs, err)
		}
	}
	ackedAgain(tr.t.Context(), tr.t, tr.writer, 3)
	v, err := tr.writer.Verify(tr.t.Context())
	if err != nil || v.ReadBack != v.Acked || v.Acked == 0 {
		tr.t.Errorf("records were lost: %v", err)
	}
	stats := tr.writer.Stats()
	for _, probe := range stats.ProbeStates {
		if probe.Violation != "" || probe.Skipped != "" {
			tr.t.Errorf("%+v", probe)
		}
	}
	tr.t.Logf("%+v", stats.Probes)
	tr.t.Logf("%d records acknowledged, %d read back; the service was killed %d times", v.Acked, v.ReadBack, tr.kills)
}

// The test kills the service after each kind of upgrade action. It also includes two conditions
// that must block the upgrade: a topic that 4.x rejects, and a ZooKeeper client.
func TestUpgrade_ExpressToKafka4(t *testing.T) {
	nightly(t)
	t.Parallel()
	tr := newUpgrader(t, lab.Options{Version: "3.7.2"}, config.Express)
	makeTopic(t.Context(), t, adminOf(t, tr.c), 1, 3, map[string]*string{"segment.bytes": kadm.StringPtr("4096"), "message.format.version": kadm.StringPtr("2.8")}, "tiny")
	tr.nothingInTheWay()
	route, before := tr.outline(), tr.starts(tr.c.BrokerIDs())
	tr.driveUntilOffered("load")
	const effect = orchestrate.AfterEffect
	tr.dies(death{effect, plan.Install}, death{effect, plan.RaiseFeature}, death{effect, plan.LastBackup}, death{effect, plan.StopZooKeeper})

	tr.driveUntilGateFails(gates.TakenBy4, "segment.bytes", "tiny")
	tr.startedSince(before, route.RestartsToKRaft)
	if _, err := adminOf(t, tr.c).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: "segment.bytes"}}, "tiny"); err != nil {
		t.Fatal(err)
	}
	zkClient := connectZooKeeper(t, tr.c)
	tr.driveUntilGateFails(gates.ZooKeeperUnused, "127.0.0.1")
	zkClient.Close()
	tr.finishAndVerify()
	tr.startedSince(before, route.BrokerRestarts)

	// The brokers' final files were written without a restart, so check that one of them starts.
	ctx, cancel := within(t.Context(), time.Minute)
	defer cancel()
	if err := errors.Join(tr.c.Stop(ctx, "1"), tr.c.Start(ctx, "1"), tr.c.Ready(ctx, "1")); err != nil {
		t.Error(err)
	}
}

func TestUpgrade_DocumentedRouteRevertsEachPlan(t *testing.T) {
	nightly(t)
	t.Parallel()
	tr := newUpgrader(t, lab.Options{Version: "3.7.2"}, config.Documented)
	tr.revertAfterFirstBroker(catalog.Software, plan.FormerSoftware, catalog.Software, death{orchestrate.AfterEffect, plan.Install})
	tr.checkVersion("3.7.2", tr.c.BrokerIDs()...)
	tr.revertAfterFirstBroker("load", cluster.Initial, "initial")
	tr.revertAfterFirstBroker("hybrid", cluster.Initial, "initial")
	tr.checkVersion(lab.DefaultVersion, tr.c.BrokerIDs()...)
	tr.revertAfterFirstBroker(catalog.Upgrade, plan.FormerSoftware, catalog.Upgrade, death{orchestrate.AfterEffect, plan.Stop}, death{orchestrate.AfterIntent, plan.Install})
	tr.checkVersion(lab.DefaultVersion, tr.nodes()...)
	tr.finishAndVerify()
}

func TestUpgrade_ExpressFrom36RevertsEachPlan(t *testing.T) {
	nightly(t)
	t.Parallel()
	tr := newUpgrader(t, lab.Options{Version: "3.6.2"}, config.Express)
	for _, from := range []string{"load", "hybrid"} {
		tr.revertAfterFirstBroker(from, cluster.Initial, "initial", death{orchestrate.AfterEffect, plan.Install})
		tr.checkVersion("3.6.2", tr.c.BrokerIDs()...)
	}
	tr.finishAndVerify()
}

// The cluster was upgraded many times without raising its protocol or message format version.
func TestUpgrade_From38WithAnOldProtocol(t *testing.T) {
	nightly(t)
	t.Parallel()
	old := []string{"inter.broker.protocol.version=2.8", "log.message.format.version=2.8", "log.message.timestamp.difference.max.ms=86400000"}
	tr := newUpgrader(t, lab.Options{Version: "3.8.1", ExtraBroker: old, ZooKeeperServers: 3, Chroot: "/kafka"}, config.Documented)
	tr.nothingInTheWay()
	route, before := tr.outline(), tr.starts(tr.c.BrokerIDs())
	tr.finishAndVerify()
	tr.startedSince(before, route.BrokerRestarts)
}

// migrator has only the permissions that the manual lists, and users' permissions are checked
// throughout.
func TestUpgrade_SecuredCluster(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind := tlsBetweenAll(t)
	kind.options.Version, kind.yaml = "3.7.2", withKafka4Upgrade(t, kind.yaml, config.Express)
	op, permissions := kind.start(t)
	op.drive(10*time.Minute, func(s status.Status) bool { permissions.at(s); return finished(s) })
	tr := upgrader{operator: op}
	tr.checkVersion(release.Newest, tr.nodes()...)
}

func TestUpgrade_AfterFinalizeWithZooKeeperOff(t *testing.T) {
	nightly(t)
	t.Parallel()
	y := quick()
	y.Name, y.QuorumMode, y.CanaryInterval = "payments", "dynamic", "500ms"
	tr := upgrader{operator: newOperator(t, startCluster(t, lab.Options{}), y)}
	tr.drive(10*time.Minute, finished)
	tr.kill()
	if err := tr.c.Stop(t.Context(), tr.c.ZooKeeperNames()[0]); err != nil {
		t.Fatal(err)
	}
	write(t, tr.config, tr.c.MigrationsYAML(withKafka4Upgrade(t, y, "")))
	tr.start()
	tr.driveUntilOffered(catalog.Features)
	if exit, out, errs := tr.run("migration", "skip", tr.name, "--plan", catalog.Features); exit != 0 {
		t.Fatalf("skip exited %d: %s%s", exit, out, errs)
	}
	if s := tr.drive(time.Minute, finished); s.Revert.Software != lab.DefaultVersion {
		t.Errorf("unexpected revert target after skipping the features plan: %+v", s.Revert)
	}
	tr.checkVersion(release.Newest, tr.nodes()...)
}
