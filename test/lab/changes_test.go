package lab_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/changes"
	"migrator/internal/rehearse/lab"
)

func TestChanges_AreKafkasOwnOrInTheTable(t *testing.T) {
	nightly(t)
	for _, procedure := range []string{config.Documented, config.Tuned} {
		t.Run(procedure, func(t *testing.T) {
			t.Parallel()
			a := beginAudit(t, procedure, "drill: {phase: [load, dual-write]}")
			originals := a.files(a.c.BrokerIDs())
			a.loadUnderTraffic()
			a.needGuards()
			a.goesBack(cluster.Initial, originals)
			a.acked.verify(t.Context(), t)
			a.compare("a revert", changes.CanaryTopic)

			a.drive(10*time.Minute, func(s status.Status) bool { a.checkDiffs(s); return finished(s) })
			a.acked.verify(t.Context(), t)
			a.compare("a migration")
			a.checkTransactionLog()
		})
	}
	t.Run("finalized by hand", func(t *testing.T) {
		t.Parallel()
		a := beginAudit(t, config.Tuned, "drill: {phase: load}", "canary: {off: true}")
		a.drive(5*time.Minute, complete(cluster.Load))
		a.needGuards()
		a.drive(5*time.Minute, func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == "finalize" })
		a.kill()
		a.finalizeByHand()
		a.start()
		a.until("the edits can be accepted", time.Minute, func() bool {
			return slices.ContainsFunc(a.status().Commands(), func(act status.Act) bool { return strings.HasPrefix(act.CLI, "migrator node accept") })
		})
		t.Log(a.run("status", a.name))
		a.reviewAndApprove("Accept the edited", "node", "accept", a.name)
		a.until("the cleanup is offered", 2*time.Minute, func() bool {
			s := a.status()
			return s.RunStatus == status.NeedsApproval && *s.Phase == cluster.Finalize
		})
		a.compare("a manual finalization", changes.CanaryTopic, changes.SuspendedRebalancing, changes.ScramGuards)
		if _, out, _ := a.run("status", a.name); !lineMentions(out, "rebalancing", "3001", "3002", "3003") {
			t.Errorf("not every controller is listed:\n%s", out)
		}
		a.drive(5*time.Minute, finished)
		a.compare("its cleanup", changes.ScramGuards)
		a.deleteGuardsAsListed()
		a.compare("the listed command")
	})
}

// audit compares a cluster with its state before migrator first ran.
type audit struct {
	*operator
	procedure string
	before    inventory
	acked     *ackedRecords
}

func createScramUsers(t *testing.T, admin *kadm.Client) {
	for i := range 10 {
		results, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: fmt.Sprint("app-", i), Mechanism: kadm.ScramSha256, Iterations: 4096, Password: "secret"}})
		if err := errors.Join(err, results.Error()); err != nil {
			t.Fatal(err)
		}
	}
}

func beginAudit(t *testing.T, procedure string, keys ...string) *audit {
	c := startCluster(t, lab.Options{Brokers: 2})
	admin, acked := adminOf(t, c), newAckedRecords(c)
	createScramUsers(t, admin)
	acked.create(t.Context(), t, "orders", 2)
	before := takeInventory(t, c)
	options := quick()
	options.Name = "payments"
	yaml := c.MigrationsYAML(options) + fmt.Sprintf("    procedure: %s\n    %s\n", procedure, strings.Join(keys, "\n    "))
	return &audit{operator: newOperatorOf(t, c, options.Name, yaml), procedure: procedure, before: before, acked: acked}
}

// loadUnderTraffic writes records through the plan's drills, and through one on request.
func (a *audit) loadUnderTraffic() {
	drilled := func(want int) func(status.Status) bool {
		return func(s status.Status) bool {
			a.checkDiffs(s)
			a.acked.write(a.t.Context(), a.t, "orders")
			return complete(cluster.Load)(s) && s.RunStatus == status.NeedsApproval && len(drillsInLoad(s)) >= want
		}
	}
	a.drive(6*time.Minute, drilled(2))
	a.reviewAndApprove("no controller for about", "migration", "drill", a.name, "--kind", "crash")
	for _, run := range drillsInLoad(a.drive(2*time.Minute, drilled(3))) {
		if !run.Passed {
			a.t.Fatalf("drill %+v", run)
		}
		a.t.Logf("%s drill in load: no metadata writes for %d ms", run.Kind, *run.UnavailableMS)
	}
	a.t.Logf("%d records were acknowledged", len(a.acked.values["orders"]))
}

func drillsInLoad(s status.Status) []facts.Drill {
	if s.Drill == nil {
		return nil
	}
	return slices.DeleteFunc(s.Drill.Runs, func(d facts.Drill) bool { return !d.InLoad })
}

func (op *operator) reviewAndApprove(shows string, command ...string) {
	op.t.Helper()
	exit, shown, errs := op.run(command...)
	digest := regexp.MustCompile(`digest: (\w+)`).FindStringSubmatch(shown)
	if op.t.Log(shown); exit != 4 || digest == nil || !strings.Contains(strings.Join(strings.Fields(shown), " "), shows) {
		op.t.Fatalf("%v exited %d: %s", command, exit, errs)
	}
	op.must(append(command, "--digest", digest[1])...)
}

// needGuards deletes the user that Kafka replays first.
func (a *audit) needGuards() {
	const user = "app-7"
	admin := adminOf(a.t, a.c)
	results, err := admin.AlterUserSCRAMs(a.t.Context(), []kadm.DeleteSCRAM{{User: user, Mechanism: kadm.ScramSha256}}, nil)
	if err := errors.Join(err, results.Error()); err != nil {
		a.t.Fatal(err)
	}
	delete(a.before, "user "+user)
	guarded := func() bool { return takeInventory(a.t, a.c).has(traces[changes.ScramGuards]) }
	if a.procedure == config.Documented {
		a.until("the repair is offered", time.Minute, func() bool {
			return slices.ContainsFunc(a.status().Conditions(), func(c status.Condition) bool { return c.ID == status.RepairOffered })
		})
		if a.t.Log(a.run("status", a.name)); guarded() {
			a.t.Fatal("the guard users exist without an approval")
		}
		a.reviewAndApprove("twelve SCRAM users", "migration", "repair", a.name)
	}
	a.until("the guard users exist", time.Minute, guarded)
}

func (a *audit) deleteGuardsAsListed() {
	listed := regexp.MustCompile("`kafka-configs.sh (.*) NAME`").FindStringSubmatch(strings.Join(a.status().Reminders(), "\n"))
	for _, user := range kraftlog.ScramGuards() {
		if out, err := a.c.Tool(a.t.Context(), "1", "kafka.admin.ConfigCommand", append(strings.Fields(listed[1]), user)...); err != nil {
			a.t.Fatal(out, err)
		}
	}
}

func (a *audit) finalizeByHand() {
	guide := regexp.MustCompile(`(?m)^zookeeper\.(metadata\.migration\.enable|connect)=.*\n`)
	for id, file := range a.files(a.c.ControllerIDs()) {
		ctx, name := a.t.Context(), fmt.Sprint(id)
		if err := errors.Join(os.WriteFile(a.c.PropertiesPath(id), []byte(guide.ReplaceAllString(file, "")), 0o600),
			a.c.Stop(ctx, name), a.c.Start(ctx, name), a.c.Ready(ctx, name)); err != nil {
			a.t.Fatal(err)
		}
	}
	// Without a restart, this controller's rebalancing stays suspended.
	write(a.t, a.c.PropertiesPath(3001), strings.ReplaceAll(read(a.t, a.c.PropertiesPath(3001)), configgen.SuspendedRebalancing+"\n", ""))
}

// guideKeys are those that Kafka's guide sets or removes, and those that any controller needs.
var guideKeys = strings.Fields(`process.roles node.id broker.id controller.quorum.voters controller.listener.names listeners advertised.listeners
	listener.security.protocol.map inter.broker.listener.name inter.broker.protocol.version zookeeper.metadata.migration.enable zookeeper.connect log.dirs`)

// checkDiffs requires that the procedure documented sets only the guide's keys, or a value that is already in effect.
func (a *audit) checkDiffs(s status.Status) {
	if a.procedure != config.Documented || s.RunStatus != status.NeedsApproval {
		return
	}
	for _, step := range s.Plan.Steps {
		for _, diff := range step.Diffs {
			for _, r := range diff.Reasons {
				value, onBrokers := a.before["config 1 "+r.Key]
				kept := onBrokers && strings.Contains(diff.Unified, "+"+r.Key+"="+value)
				unusedNow := r.Op == "remove" && strings.HasPrefix(r.Key, "zookeeper.")
				if !slices.Contains(guideKeys, r.Key) && !kept && !unusedNow && r.Source != "migrations.yaml" {
					a.t.Errorf("node %d: %+v", diff.Node, r)
				}
			}
		}
	}
}

// listedAs is how the status names each temporary change.
var listedAs = map[changes.ID]string{
	changes.CanaryTopic:          "--delete --topic __migrator_canary",
	changes.SuspendedRebalancing: configgen.SuspendedRebalancing,
	changes.ScramGuards:          "migrator-guard-*",
}

// compare explains every difference, and requires that exactly these temporary changes remain and are listed.
func (a *audit) compare(after string, remaining ...changes.ID) {
	a.t.Helper()
	a.polls(6)
	found, own, s := map[changes.ID]int{}, 0, a.status()
	now := takeInventory(a.t, a.c)
	for _, item := range a.before.differences(now) {
		id, ours := traceOf(item)
		switch {
		case strings.HasPrefix(item, "config 30") && (!ours || *s.Phase == cluster.Initial): // a new file, which a revert leaves unused
			found["properties"]++
		case ours && *s.Phase == cluster.Finalize && strings.HasPrefix(item, "znode ") && id != "lock": // Kafka's last copy, which nothing reads
			own++
		case ours && a.allows(id):
			found[id]++
		case !ours && kafkasOwn.MatchString(item):
			own++
		default:
			a.t.Errorf("after %s, nothing explains %s: %.200q, before %.200q", after, item, now[item], a.before[item])
		}
	}
	a.t.Logf("after %s: %d of %d items differ because of Kafka; rows of the table: %v; reminders: %q", after, own, len(now), found, s.Reminders())
	for _, c := range changes.All() {
		left, listed := found[c.ID] > 0, listedAs[c.ID] != "" && anyMentions(s.Reminders(), listedAs[c.ID])
		want := slices.Contains(remaining, c.ID)
		if c.Key == configgen.InFlightKey { // the same reminder names both configs
			listed, want = anyMentions(s.Reminders(), c.Key), slices.Contains(remaining, changes.SuspendedRebalancing)
		}
		if c.Temporary && (left != want || listed != want) {
			a.t.Errorf("after %s, %s: left %t, listed %t, want %t", after, c.ID, left, listed, want)
		}
	}
}

func (a *audit) allows(id changes.ID) bool {
	row := changes.Named(id)
	return row.ID == id && row.Scope != changes.OnRequest && (row.Scope != changes.Tuned || a.procedure == config.Tuned)
}

func (a *audit) checkTransactionLog() {
	found := map[changes.ID]int{}
	for _, write := range writesOfMigrator(a.t, a.c) {
		id, listed := traceOf("write " + write)
		if found[id]++; !listed || !a.allows(id) {
			a.t.Errorf("ZooKeeper's transaction log has a write that the table does not list for %s: %s", a.procedure, write)
		}
	}
	a.t.Logf("writes in ZooKeeper's transaction log: %v", found)
	if found["lock"] == 0 || found["controller-role"] == 0 || (found[changes.Placeholder] > 0) != (a.procedure == config.Tuned) {
		a.t.Error("expected writes are missing from the transaction log")
	}
}

func TestRehearse_ApprovesTheRepairsOfTheProcedureDocumented(t *testing.T) {
	nightly(t)
	t.Parallel()
	c, options, dir := startCluster(t, lab.Options{Brokers: 2}), quick(), t.TempDir()
	options.Rehearsal = true
	file := filepath.Join(dir, "migrations.yaml")
	write(t, file, c.MigrationsYAML(options)+"    procedure: documented\n    drill: {phase: [load, dual-write], kinds: [clean]}\n")
	admin, conn := adminOf(t, c), connectZooKeeper(t, c)
	createScramUsers(t, admin)
	go func() { // a tenant deletes a user as soon as a KRaft controller accepts that
		for sleep.For(t.Context(), 200*time.Millisecond) == nil {
			if holder, _, _ := conn.Get("/controller"); regexp.MustCompile(`"kraftControllerEpoch":\d`).Match(holder) {
				results, err := admin.AlterUserSCRAMs(t.Context(), []kadm.DeleteSCRAM{{User: "app-7", Mechanism: kadm.ScramSha256}}, nil)
				if err == nil && results.Error() == nil {
					return
				}
			}
		}
	}()
	exit, out, errs := runMigrator(t.Context(), t, "rehearse", "--config", file, "--out", filepath.Join(dir, "out"))
	if exit != 0 || !strings.Contains(errs, "approved twelve SCRAM users") {
		t.Errorf("exit %d:\n%s%s", exit, out, errs)
	}
}
