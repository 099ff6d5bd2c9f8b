package lab_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/configgen"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/rehearse/lab"
)

// TestQuorumReplace_StaticThenDynamic replaces a controller of a static quorum, makes the
// quorum dynamic, rolls it, and replaces a controller under a new ID. No broker restarts.
func TestQuorumReplace_StaticThenDynamic(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.4.0", voters: 3, spares: 1, wildcard: true})
	serves, end := k.startProducer()
	k.refuses(k.args("replace", "--node", "3003"), recovery.VoterHealthy)
	k.loseDisks(3003)
	k.waitForVerdict(quorum.Degraded)
	k.heal(k.plan(k.args("replace", "--node", "3003")))

	p := k.plan(k.args("rejoin", "--dynamic"))
	k.expect(slices.ContainsFunc(p.Steps, func(s recovery.Step) bool {
		return s.Node == 3001 && strings.Contains(s.Diff, "advertised.listeners=CONTROLLER://"+k.address(3001))
	}), "controller 3001 to get an advertised address")
	k.expect(k.apply(p).Health.Kind == configgen.DynamicQuorum, "a dynamic quorum")
	for _, id := range k.ids[:3] {
		k.each(k.Stop, id)
		k.each(k.Start, id)
		k.each(k.Ready, id)
	}
	k.checkVoterAddresses(k.votersLeaderFirst()[0])
	serves()

	k.loseDisks(3001)
	k.writeConfig(3002, 3003, 3004)
	k.waitForVerdict(quorum.Degraded)
	p = k.plan(k.args("replace", "--node", "3001", "--with", "3004"))
	k.expect(anyEntryHas(p.Price, "3001", "unregister-controller"), "the command that unregisters the old ID")
	k.heal(p)
	k.checkVoterAddresses(3004)

	// The brokers were started before 3004 existed, and must find it as the leader.
	for leader := k.votersLeaderFirst()[0]; leader != 3004; leader = k.votersLeaderFirst()[0] {
		k.each(k.Stop, leader)
		k.each(k.Start, leader)
	}
	k.verifyTopics()
	end()
	for _, id := range k.BrokerIDs() {
		if starts, _ := k.Starts(id); starts != 1 {
			t.Errorf("broker %d was started %d times", id, starts)
		}
	}
}

// TestQuorumReplace_InAMigration gives a static quorum a new ID, which restarts the brokers under the operator's policy.
func TestQuorumReplace_InAMigration(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Controllers: 4})
	without := func(id string) string {
		all := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m", CanaryInterval: "500ms"})
		return regexp.MustCompile(`.*\{id: `+id+`,.*\n`).ReplaceAllString(all, "")
	}
	op := newOperatorOf(t, c, "payments", without("3004"))
	op.drive(6*time.Minute, func(s status.Status) bool { return complete(cluster.Load)(s) })
	k := newKRaft(t, c)
	k.config, k.data, k.server = op.config, op.data, "http://"+op.listen
	k.loseDisks(3003)
	k.waitForVerdict(quorum.Degraded)

	calls := filepath.Join(t.TempDir(), "calls")
	record := func(text string) string { return fmt.Sprintf(`[sh, -c, 'echo "$0" >> %s', %q]`, calls, text) }
	hooks := fmt.Sprintf("    hooks: {freeze: %s, thaw: %s, before_node: %s, after_node: %s}\n", record("freeze"), record("thaw"), record("before {id}"), record("after {id}"))
	text := strings.Replace(without("3003"), "    gates: {", hooks+"    gates: {command: "+record("gate {ids}")+", ", 1)
	k.must(os.WriteFile(k.config, []byte(text), 0o600))
	// With another data directory and no API, only the driver lock shows the service.
	k.expectOutput(append(k.args("replace", "--node", "3003", "--with", "3004"), "--data", t.TempDir(), "--server", "http://"+k.address(3003)), 4, "/migrator/driver")
	setInZooKeeper(t, connectZooKeeper(t, c), "brokers/<default>", `"log.retention.ms":"999000000"`)
	p := k.plan(k.args("replace", "--node", "3003", "--with", "3004"))
	k.expect(slices.Contains(p.Sentences, recovery.DiscardsDirectChanges) && anyEntryHas(p.Price, "999000000"), "the change in ZooKeeper")
	retention := []kadm.AlterConfig{{Name: "log.retention.ms", Value: new("999000000")}}
	_, err := adminOf(t, c).AlterBrokerConfigs(t.Context(), retention)
	k.must(err)
	p = k.plan(k.args("replace", "--node", "3003", "--with", "3004"))
	k.expect(!slices.Contains(p.Sentences, recovery.DiscardsDirectChanges), "no loss after the change was repeated through Kafka")
	k.expect(slices.Contains(p.Sentences, recovery.ServiceStopped), "a confirmation about the service")
	k.expect(p.hasStep(recovery.Thaw) && !p.LastPlan, "a thaw hook that is told of the unfinished migration")
	k.refuses(p.approval, recovery.ServiceRunning)
	op.kill()
	k.heal(p)
	want := "^freeze\n"
	for _, id := range c.BrokerIDs() {
		// The gate runs again if its result expires before the stop.
		want += fmt.Sprintf("gate %d\nbefore %[1]d\n(gate %[1]d\n)*after %[1]d\n", id)
	}
	if got, err := os.ReadFile(calls); !regexp.MustCompile(want + "thaw\n$").Match(got) {
		t.Errorf("the policy ran as %q (%v)", got, err)
	}
	k.verifyTopics()
	op.start()
	op.drive(4*time.Minute, func(s status.Status) bool { return s.Soak != nil && s.Soak.ElapsedSeconds > 0 })
}

// TestQuorumAbort_AfterTheSeedDies undoes a forced log, and then recovers from the restored one.
func TestQuorumAbort_AfterTheSeedDies(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "3.9.2", dynamic: true, voters: 3})
	k.createTopics("orders", 3)
	k.loseDisks(3002, 3003)
	k.waitForVerdict(quorum.Lost)
	broken := k.properties(3001) + "authorizer.class.name=no.such.Authorizer\n"
	k.must(os.WriteFile(k.PropertiesPath(3001), []byte(broken), 0o600))
	p := k.plan(k.args("recover"))
	k.expectOutput(p.approval, 3, "--abort")
	run := k.lastRun()
	k.expect(run.Open() && len(run.Details) == p.step(recovery.Await, 3001) && strings.Contains(run.Failure, "3001") && !k.isRunning(3001), "the plan to stop at the wait for controller 3001, which has exited")
	k.expectOutput(k.args("recover", "--replan"), 3, "--abort")
	aborted := k.apply(k.plan(k.args("recover", "--abort"))).Plan
	k.expect(aborted.Aborts == p.Digest && anyEntryHas(aborted.Left, "migrator quorum recover payments"), "an abort that leads to a new recovery")
	if got, err := os.ReadFile(k.PropertiesPath(3001)); string(got) != broken {
		t.Fatalf("the file was not restored (%v):\n%s", err, got)
	}
	k.must(os.WriteFile(k.PropertiesPath(3001), []byte(k.properties(3001)), 0o600))
	k.apply(k.plan(k.args("recover")))
	k.verifyTopics()
}

// checkVoterAddresses compares the voter records in a controller's log with the configured addresses.
func (k *kraft) checkVoterAddresses(id int32) {
	k.t.Helper()
	f, _, err := metadir.Local(k.ctx, k.DataDir(id))
	k.must(err)
	if len(f.Log.Voters()) != 3 {
		k.t.Fatalf("the voters are %v", f.Log.Voters())
	}
	for _, v := range f.Log.Voters() {
		if got := fmt.Sprintf("%s:%d", v.Endpoints[0].Host, v.Endpoints[0].Port); got != k.address(v.ID) {
			k.t.Errorf("voter %d has the address %s, want %s", v.ID, got, k.address(v.ID))
		}
	}
}
