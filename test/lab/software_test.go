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

// traveller is an operator whose nodes have software, with a client that outlives the service.
type traveller struct {
	*operator
	writer *canary.Canary
}

// toKafka4 gives the nodes their software.
func toKafka4(t *testing.T, y lab.YAMLOptions, route string) lab.YAMLOptions {
	t.Helper()
	y.Name, y.Route = "payments", route
	for _, version := range []string{lab.DefaultVersion, release.Newest} {
		y.Software = append(y.Software, jarsFor(t, lab.Options{Version: version}))
	}
	return y
}

func newTraveller(t *testing.T, o lab.Options, route string) traveller {
	t.Helper()
	y := toKafka4(t, quick(), route)
	c := startCluster(t, o)
	return traveller{writer: startWriter(t, c), operator: newOperator(t, c, y)}
}

// startWriter runs transactions and a consumer group beside its plain records.
func startWriter(t *testing.T, c *lab.Cluster) *canary.Canary {
	t.Helper()
	of := canary.Cluster{Bootstrap: c.Bootstrap()}
	if err := canary.CreateTopic(t.Context(), of, "orders", 3, 3, 2); err != nil {
		t.Fatal(err)
	}
	writer, err := canary.Start(t.Context(), canary.Options{Cluster: of, Topic: "orders", Interval: 500 * time.Millisecond, MetadataInterval: time.Hour, Probing: canary.ProbeAlways})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stopCanary(t, writer) })
	return writer
}

// outline is the chosen route, as `plan --journey` has it.
func (tr traveller) outline() planner.Route {
	tr.t.Helper()
	exit, out, errs := runMigrator(tr.t.Context(), tr.t, "plan", tr.name, "--config", tr.config, "--journey", "--json")
	var doc struct{ Routes []planner.Route }
	if err := json.Unmarshal([]byte(out), &doc); exit != 0 || err != nil || len(doc.Routes) == 0 {
		tr.t.Fatalf("plan --journey exited %d, %v:\n%s%s", exit, err, out, errs)
	}
	return doc.Routes[0]
}

func (tr traveller) isOffered(name string) {
	tr.t.Helper()
	tr.drive(10*time.Minute, func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == name })
}

// isHeldBy continues until a gate fails for these values, and the status gives them as its cause.
func (tr traveller) isHeldBy(gate string, values ...string) {
	tr.t.Helper()
	s := tr.drive(10*time.Minute, func(s status.Status) bool {
		return finished(s) || gateMentions(s, gate, "fail", values...) && mentionsAll(s.Story.Why, values...)
	})
	if finished(s) {
		tr.t.Fatalf("nothing was held by %s with %q", gate, values)
	}
}

// turnsBack leaves a plan after its first broker, and finds the files that the brokers had
// when the plan again was offered.
func (tr traveller) turnsBack(from string, to cluster.Phase, again string, deaths ...death) {
	tr.t.Helper()
	tr.isOffered(again)
	files := tr.files(tr.c.BrokerIDs())
	tr.drive(10*time.Minute, func(s status.Status) bool {
		return s.Step != nil && s.Plan.Name == from && s.Step.Kind == plan.Roll && slices.Contains(tr.c.BrokerIDs(), s.Step.Batch[0]) && s.Step.StoppedNode()
	})
	tr.rests()
	tr.dies(deaths...)
	tr.until("the way back is taken", time.Minute, func() bool {
		exit, _, _ := tr.run("revert", tr.name, "--to", string(to), "--digest", tr.wayBack(to).Digest, "--confirm", tr.name)
		return exit == 0
	})
	tr.isOffered(again)
	if now := tr.files(tr.c.BrokerIDs()); !maps.Equal(now, files) {
		tr.t.Errorf("back from %s, the files are not what they were: %v", from, now)
	}
}

// runs goes by what each node logged last.
func (tr traveller) runs(version string, ids ...int32) {
	tr.t.Helper()
	const says = "Kafka version: "
	for _, id := range ids {
		log, err := os.ReadFile(tr.c.LogPath(id, "server.log"))
		at := strings.LastIndex(string(log), says)
		if err != nil || at < 0 || !strings.HasPrefix(string(log[at:]), says+version+" ") {
			tr.t.Errorf("node %d does not run Kafka %s: %v", id, version, err)
		}
	}
}

func (tr traveller) nodes() []int32 { return slices.Concat(tr.c.BrokerIDs(), tr.c.ControllerIDs()) }

// arrives goes on to the end, and looks at it from outside.
func (tr traveller) arrives() {
	tr.t.Helper()
	tr.drive(10*time.Minute, finished)
	tr.dies()
	tr.runs(release.Newest, tr.nodes()...)
	tr.keptZnodes("last")
	for id, file := range tr.files(tr.nodes()) {
		if strings.Contains(file, "\nzookeeper.") || strings.Contains(file, "\ncontroller.quorum.voters") {
			tr.t.Errorf("the file of node %d:\n%s", id, file)
		}
	}
	for _, name := range tr.c.ZooKeeperNames() {
		if runs, err := tr.c.Running(tr.t.Context(), name); runs || err != nil {
			tr.t.Errorf("%s runs: %t, %v", name, runs, err)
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
	tr.t.Logf("%d records acknowledged, %d read back; the service died %d times", v.Acked, v.ReadBack, tr.kills)
}

// TestExpressToKafka4 dies after each kind of action that a journey adds, and meets what
// has to hold one up: a topic that 4.x refuses, and a client of ZooKeeper.
func TestExpressToKafka4(t *testing.T) {
	nightly(t)
	t.Parallel()
	tr := newTraveller(t, lab.Options{Version: "3.7.2"}, config.Express)
	makeTopic(t.Context(), t, adminOf(t, tr.c), 1, 3, map[string]*string{"segment.bytes": kadm.StringPtr("4096"), "message.format.version": kadm.StringPtr("2.8")}, "tiny")
	tr.nothingInTheWay()
	said, before := tr.outline(), tr.starts(tr.c.BrokerIDs())
	tr.isOffered("load")
	const effect = orchestrate.AfterEffect
	tr.dies(death{effect, plan.Install}, death{effect, plan.RaiseFeature}, death{effect, plan.LastBackup}, death{effect, plan.StopZooKeeper})

	tr.isHeldBy(gates.TakenBy4, "segment.bytes", "tiny")
	tr.startedSince(before, said.RestartsToKRaft)
	if _, err := adminOf(t, tr.c).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Op: kadm.DeleteConfig, Name: "segment.bytes"}}, "tiny"); err != nil {
		t.Fatal(err)
	}
	guest := connectZooKeeper(t, tr.c)
	tr.isHeldBy(gates.ZooKeeperUnused, "127.0.0.1")
	guest.Close()
	tr.arrives()
	tr.startedSince(before, said.BrokerRestarts)

	// Brokers got their last file without a restart.
	ctx, cancel := within(t.Context(), time.Minute)
	defer cancel()
	if err := errors.Join(tr.c.Stop(ctx, "1"), tr.c.Start(ctx, "1"), tr.c.Ready(ctx, "1")); err != nil {
		t.Error(err)
	}
}

func TestTheDocumentedRouteBackFromEachPlan(t *testing.T) {
	nightly(t)
	t.Parallel()
	tr := newTraveller(t, lab.Options{Version: "3.7.2"}, config.Documented)
	tr.turnsBack(catalog.Software, plan.FormerSoftware, catalog.Software, death{orchestrate.AfterEffect, plan.Install})
	tr.runs("3.7.2", tr.c.BrokerIDs()...)
	tr.turnsBack("load", cluster.Initial, "initial")
	tr.turnsBack("hybrid", cluster.Initial, "initial")
	tr.runs(lab.DefaultVersion, tr.c.BrokerIDs()...)
	tr.turnsBack(catalog.Upgrade, plan.FormerSoftware, catalog.Upgrade, death{orchestrate.AfterEffect, plan.Stop}, death{orchestrate.AfterIntent, plan.Install})
	tr.runs(lab.DefaultVersion, tr.nodes()...)
	tr.arrives()
}

func TestExpressFromKafka36BackFromEachPlan(t *testing.T) {
	nightly(t)
	t.Parallel()
	tr := newTraveller(t, lab.Options{Version: "3.6.2"}, config.Express)
	for _, from := range []string{"load", "hybrid"} {
		tr.turnsBack(from, cluster.Initial, "initial", death{orchestrate.AfterEffect, plan.Install})
		tr.runs("3.6.2", tr.c.BrokerIDs()...)
	}
	tr.arrives()
}

// A cluster that has seen many upgrades: nobody raised its protocol or its format.
func TestFromKafka38WithAnOldProtocol(t *testing.T) {
	nightly(t)
	t.Parallel()
	old := []string{"inter.broker.protocol.version=2.8", "log.message.format.version=2.8", "log.message.timestamp.difference.max.ms=86400000"}
	tr := newTraveller(t, lab.Options{Version: "3.8.1", ExtraBroker: old, ZooKeeperServers: 3, Chroot: "/kafka"}, config.Documented)
	tr.nothingInTheWay()
	said, before := tr.outline(), tr.starts(tr.c.BrokerIDs())
	tr.arrives()
	tr.startedSince(before, said.BrokerRestarts)
}

// migrator has the rights of the manual and no more, and users try theirs all the way.
func TestASecuredClusterGoesToKafka4(t *testing.T) {
	nightly(t)
	t.Parallel()
	kind := tlsBetweenAll(t)
	kind.options.Version, kind.yaml = "3.7.2", toKafka4(t, kind.yaml, config.Express)
	op, rights := kind.start(t)
	op.drive(10*time.Minute, func(s status.Status) bool { rights.at(s); return finished(s) })
	tr := traveller{operator: op}
	tr.runs(release.Newest, tr.nodes()...)
}

func TestAFinishedMigrationGoesToKafka4WithZooKeeperOff(t *testing.T) {
	nightly(t)
	t.Parallel()
	y := quick()
	y.Name, y.QuorumMode, y.CanaryInterval = "payments", "dynamic", "500ms"
	tr := traveller{operator: newOperator(t, startCluster(t, lab.Options{}), y)}
	tr.drive(10*time.Minute, finished)
	tr.kill()
	if err := tr.c.Stop(t.Context(), tr.c.ZooKeeperNames()[0]); err != nil {
		t.Fatal(err)
	}
	write(t, tr.config, tr.c.MigrationsYAML(toKafka4(t, y, "")))
	tr.start()
	tr.isOffered(catalog.Features)
	if exit, out, errs := tr.run("advance", tr.name, "--skip", catalog.Features); exit != 0 {
		t.Fatalf("--skip exited %d: %s%s", exit, out, errs)
	}
	if s := tr.drive(time.Minute, finished); s.Revert.Software != lab.DefaultVersion {
		t.Errorf("without the features the way back is %+v", s.Revert)
	}
	tr.runs(release.Newest, tr.nodes()...)
}
