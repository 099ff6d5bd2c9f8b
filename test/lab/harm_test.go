package lab_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// The tests of this file and of harm_tenants_test.go each repeat an input that once harmed a cluster.

func payments() lab.YAMLOptions {
	o := quick()
	o.Name, o.Soak, o.DrillKinds = "payments", "1h", []string{"clean"}
	return o
}

// lateStopScript accepts a stop command without effect while the file in its first argument exists.
const lateStopScript = `test -e "$1" && exit 0; shift; exec "$@"`

func TestRetry_ContinuesARevertWhoseControllersStoppedLate(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 2})
	late := filepath.Join(t.TempDir(), "late")
	yaml := replaceText(t, c.MigrationsYAML(payments()), "stop: [", fmt.Sprintf("stop: [sh, -c, %q, sh, %q, ", lateStopScript, late))
	op := newOperatorOf(t, c, "payments", yaml)
	originals := op.files(c.BrokerIDs())
	op.drive(4*time.Minute, complete(cluster.Load))
	op.kill()
	write(t, op.config, replaceText(t, yaml, "step_timeout: 3m", "step_timeout: 40s"))
	op.start()

	leader := op.leader()
	release := holdFile(t, late)
	op.approveRevert()
	op.await("the stops time out", func(s status.Status) bool { return failedAction(s).Kind == plan.Stop })
	release()
	op.stopsAll(slices.DeleteFunc(c.ControllerIDs(), func(id int32) bool { return id == leader }))
	op.await("the quorum has no leader", func(s status.Status) bool { return op.leaderOf(s) == 0 })
	t.Log(op.must("status", op.name))
	op.must("retry", op.name)

	op.until("a broker is the controller", 30*time.Second, func() bool { return op.znode("/controller").EphemeralOwner != 0 })
	op.await("the revert ends", func(s status.Status) bool { op.overrideFrozenISRs(s); return reverted(s) })
	op.isPlainZooKeeper(originals)
}

// await approves nothing.
func (op *operator) await(what string, done func(status.Status) bool) (s status.Status) {
	op.t.Helper()
	op.until(what, 90*time.Second, func() bool { s = op.status(); return done(s) })
	return s
}

func TestRevert_WithoutAJournalKeepsAnAcceptedRetention(t *testing.T) {
	nightly(t)
	t.Parallel()
	const raised = "log.retention.hours=100000000"
	c := startCluster(t, lab.Options{ExtraBroker: []string{"log.retention.hours=168", "log.initial.task.delay.ms=500", "log.retention.check.interval.ms=2000"}})
	op := newOperator(t, c, payments())
	op.drive(6*time.Minute, offers("dual-write"))
	op.editAndAccept(raised)
	op.approveNodePlan("restart", "--node", "brokers")
	op.drive(3*time.Minute, offers("dual-write"))
	k := &retentionChecker{t: t, c: c, admin: adminOf(t, c)}
	k.produce("old", nil, oldRecords)
	k.holdsAll("with the accepted retention")

	out := filepath.Join(t.TempDir(), "runbook")
	if exit, _, errs := runMigrator(t.Context(), t, "plan", op.name, "--config", op.config, "--revert", "initial", "--runbook", "--out", out); exit != 0 {
		t.Fatalf("the runbook exits %d: %s", exit, errs)
	}
	files, err := filepath.Glob(filepath.Join(out, "*"))
	if err != nil || len(files) < len(c.BrokerIDs()) {
		t.Fatalf("files of the runbook: %v, %v", files, err)
	}
	for _, file := range files {
		if !strings.Contains(read(t, file), raised) {
			t.Errorf("%s lacks %s", file, raised)
		}
	}

	op.restartWithEmptyDataDirectory()
	op.goesBack(cluster.Initial, nil)
	op.brokersRunWith(raised)
	k.holdsAll("after the revert")
}

func (op *operator) restartWithEmptyDataDirectory() {
	op.t.Helper()
	op.kill()
	if err := os.RemoveAll(op.data); err != nil {
		op.t.Fatal(err)
	}
	op.start()
	op.await("the adoption is offered", offers(plan.Adoption))
}

const controllerLogin = "listener.name.controller.plain.sasl.jaas.config="

// startWithControllerLogin has no `settings` for the login, so that an edit of the files is enough.
func startWithControllerLogin(t *testing.T) *operator {
	entry := controllerLogin + plainModule + login("node") + letsIn("node", "migrator") + ";"
	c := startCluster(t, lab.Options{Brokers: 2, ExtraController: []string{entry, "sasl.enabled.mechanisms=PLAIN", "sasl.mechanism.controller.protocol=PLAIN"},
		BrokerSettings: []string{entry, "sasl.mechanism.controller.protocol=PLAIN"}})
	o := payments()
	o.ControllerProtocol = "SASL_PLAINTEXT"
	o.Quorum = []string{fmt.Sprintf("sasl: {mechanism: PLAIN, user: migrator, password: {file: %q}}", secretFile(t, password("migrator")))}
	op := newOperator(t, c, o)
	op.drive(4*time.Minute, complete(cluster.Load))
	op.kill()
	lines := slices.DeleteFunc(strings.SplitAfter(read(t, op.config), "\n"), func(line string) bool { return strings.Contains(line, plainModule) })
	write(t, op.config, strings.Join(lines, ""))
	op.start()
	op.drive(time.Minute, complete(cluster.Load))
	return op
}

// replaceInFiles waits until the service has seen the new files.
func (op *operator) replaceInFiles(ids []int32, old, with string) {
	op.t.Helper()
	for _, id := range ids {
		write(op.t, op.c.PropertiesPath(id), replaceText(op.t, read(op.t, op.c.PropertiesPath(id)), old, with))
	}
	op.polls(3)
}

func TestAccept_RejectsAPasswordThatLocksOutRunningNodes(t *testing.T) {
	nightly(t)
	t.Parallel()
	op := startWithControllerLogin(t)
	brokers, controllers := op.c.BrokerIDs(), op.c.ControllerIDs()
	all := slices.Concat(brokers, controllers)
	const rotated = "a-rotated-password"
	op.replaceInFiles(all, password("node"), rotated)
	exit, out, errs := op.run("node", "accept", op.name)
	shown := op.must("status", op.name)
	if t.Log(out, errs, shown); exit != 3 || strings.Contains(out+errs+shown, rotated) {
		t.Fatalf("node accept exits %d, want a refusal without the password", exit)
	}

	// The rotation that the refusal describes.
	op.replaceInFiles(all, rotated, password("node"))
	for _, edit := range []struct {
		ids       []int32
		old, with string
		restart   string
	}{
		{controllers, letsIn("node"), letsIn("node", "node2"), "controllers"},
		{all, login("node"), login("node2"), "all"},
	} {
		op.replaceInFiles(edit.ids, edit.old, edit.with)
		op.approveNodePlan("accept")
		op.await("the end of the edit's alarm", func(s status.Status) bool { return !s.Critical() })
		op.approveNodePlan("restart", "--node", edit.restart)
		op.drive(4*time.Minute, op.withoutAlarms(complete(cluster.Load)))
	}
	op.replaceInFiles(controllers, letsIn("node"), "")
	op.approveNodePlan("accept")
}

func TestOutcomes_BrokersThatCannotLogInToTheControllerAreCritical(t *testing.T) {
	nightly(t)
	t.Parallel()
	op := startWithControllerLogin(t)
	op.restartControllersWith(password("node"), "a-rotated-password")
	op.awaitCondition("broker-cut-off")
	op.awaitQuote("Invalid username or password")
	op.restartControllersWith("", "")
	op.await("the cluster recovers", func(s status.Status) bool { return complete(cluster.Load)(s) && !s.Critical() })
}

// restartControllersWith replaces a text in their files for one start. The files are then restored,
// so that only the outcome shows the fault.
func (op *operator) restartControllersWith(old, with string) {
	op.t.Helper()
	op.kill()
	controllers := op.c.ControllerIDs()
	originals := op.files(controllers)
	op.stopsAll(controllers)
	for id, content := range originals {
		write(op.t, op.c.PropertiesPath(id), strings.ReplaceAll(content, old, with))
	}
	startAndWait(op.t, op.c, nodeNames(controllers)...)
	for id, content := range originals {
		write(op.t, op.c.PropertiesPath(id), content)
	}
	op.start()
}

// awaitCondition logs how long the condition took, and what the operator sees.
func (op *operator) awaitCondition(id status.ConditionID) (s status.Status) {
	op.t.Helper()
	begun := time.Now()
	op.until("the condition "+string(id), 30*time.Second, func() bool { s = op.status(); return hasCondition(s, id) })
	op.t.Logf("figure: %s after %s\n%s", id, time.Since(begun).Round(time.Second), op.must("status", op.name))
	return s
}

func hasCondition(s status.Status, id status.ConditionID) bool {
	return slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == id })
}

func TestRestart_NamesThePartitionsThatAnAcceptedMinISRAffects(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{ExtraBroker: []string{"min.insync.replicas=1"}})
	admin := adminOf(t, c)
	makeTopic(t.Context(), t, admin, 6, 2, nil, "inherits")
	makeTopic(t.Context(), t, admin, 6, 2, map[string]*string{"min.insync.replicas": new("1")}, "overrides")
	op := newOperator(t, c, payments())
	op.drive(4*time.Minute, complete(cluster.Load))
	op.editAndAccept("min.insync.replicas=2")

	_, out, _ := op.run("node", "restart", op.name, "--node", "brokers", "--json")
	named := map[string]bool{}
	for _, step := range decodeAs[struct{ Plan status.Plan }](t, out).Plan.Steps {
		for _, partition := range step.Impact {
			named[partition] = true
		}
	}
	for p := range 6 {
		if !named[fmt.Sprint("inherits-", p)] || named[fmt.Sprint("overrides-", p)] {
			t.Fatalf("the plan names %v, want every partition that inherits the value, and no other", named)
		}
	}
	op.approveNodePlan("restart", "--node", "brokers")
	op.drive(3*time.Minute, complete(cluster.Load))
	op.brokersRunWith("min.insync.replicas=2")
}

func TestLongConfigValue_BlocksPreflightAndTheTakeover(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 2})
	makeTopic(t.Context(), t, adminOf(t, c), 1, 2, nil, "orders")
	op := newOperator(t, c, payments())
	op.throttleReplicas("orders", 38_000)
	op.preflightBlocks("MIG247")
	op.throttleReplicas("orders", 0)

	op.drive(4*time.Minute, func(status.Status) bool { return len(op.inMode(cluster.ZKMigrating)) == 1 })
	op.throttleReplicas("orders", 38_000)
	s := op.await("a gate names the topic", func(s status.Status) bool { return gateMentions(s, "metadata-fits", "fail", "orders") })
	if t.Log(op.must("status", op.name)); op.znode("/controller").EphemeralOwner == 0 || s.Critical() {
		t.Fatalf("a broker is no longer the controller: %+v", s.Story)
	}
	op.throttleReplicas("orders", 32_700)
	op.drive(4*time.Minute, complete(cluster.Load))
}

// Without the hold, nothing keeps Kafka from migrating the value.
func TestLongConfigValue_StatusQuotesKafkasError(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 2})
	makeTopic(t.Context(), t, adminOf(t, c), 1, 2, nil, "orders")
	op := newOperator(t, c, payments())
	op.drive(4*time.Minute, func(status.Status) bool { return len(op.inMode(cluster.ZKMigrating)) == 1 })
	op.throttleReplicas("orders", 38_000)
	op.unplant(cluster.HoldZnode)
	op.awaitQuote("'value' field is too long to be serialized")
}

// throttleReplicas writes a list of about this size, as tools that use ZooKeeper do.
func (op *operator) throttleReplicas(topic string, bytes int) {
	op.t.Helper()
	config := ""
	if bytes > 0 {
		config = fmt.Sprintf(`"leader.replication.throttled.replicas":"%s0:1"`, strings.Repeat("0:2,", bytes/4))
	}
	if _, err := connectZooKeeper(op.t, op.c).Set("/config/topics/"+topic, []byte(`{"version":1,"config":{`+config+`}}`), -1); err != nil {
		op.t.Fatal(err)
	}
}

func TestCompare_KeepsAUserThatWasCreatedInZooKeeper(t *testing.T) {
	nightly(t)
	t.Parallel()
	all := startTenants(t, lab.Options{})
	op := all.op
	op.drive(4*time.Minute, complete(cluster.Load))
	createInZooKeeper := func(name string) {
		_, err := op.c.Tool(t.Context(), "1", "kafka.admin.ConfigCommand", "--zookeeper", op.c.ZooKeeperConnect(), "--alter",
			"--add-config", "SCRAM-SHA-256=[password=secret]", "--entity-type", "users", "--entity-name", name)
		all.check(err)
		op.await("the difference is reported", func(s status.Status) bool { return hasCondition(s, status.MetadataDiverged) })
	}
	createInZooKeeper("kept")
	_, audit := op.compareMetadata()
	active := op.leader()
	op.reviewAndApprove("restart", "node", "restart", op.name, "--node", fmt.Sprint(active))
	op.showsGate(gates.FailoverSafe, "fail", "kept")
	if t.Log(audit.ToDo); !strings.Contains(audit.ToDo, "--bootstrap-server") || op.leader() != active {
		t.Fatal("the remedy must repeat the change through the brokers, and the failover must wait for that")
	}
	results, err := all.admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{tenantUser("kept")})
	all.check(errors.Join(err, results.Error()))
	op.await("the cluster is healthy", func(s status.Status) bool {
		return s.Severity == status.SeverityNone && gateMentions(s, gates.Parity, "pass") && s.RunStatus == status.NeedsApproval
	})

	createInZooKeeper("discarded")
	op.forceElection()
	s := op.awaitCondition("change-discarded")
	if !slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return mentionsAll(c.Cause, "discarded") }) {
		t.Errorf("no condition names the user: %+v", s.Conditions())
	}
	all.check(op.scramLogin(1, tenantUser("kept")))
}
