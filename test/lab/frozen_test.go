package lab_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
)

// TestAWayBackWhereABrokerFreezesItsISR: once the ZooKeeper controller is back, a
// broker loses the thread that asks for changes of the ISR as it wants to take back
// the replicas of the first one that is restarted. Nobody is needed all the same.
func TestAWayBackWhereABrokerFreezesItsISR(t *testing.T) {
	nightly(t)
	t.Parallel()
	revertWithFrozenISRs(t, 1)
}

// The procedure of docs/troubleshooting.md, for two brokers that both lose that thread.
func TestRevert_TwoFrozenISRsNeedAnOverrideAndLoseNothing(t *testing.T) {
	nightly(t)
	t.Parallel()
	op := revertWithFrozenISRs(t, 3) // the broker that is restarted first escapes
	if op.overrides == 0 {
		t.Error("the revert took partitions below min ISR without an override")
	}
}

// With a lost broker, one frozen ISR is enough to leave a partition with a single in-sync replica.
func TestRevert_AFrozenISRBesideALostBroker(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{JVM: []string{"-javaagent:" + javaAgent(t, "Orphan")}})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	live := []int32{1, 2}
	originals := op.files(live)
	op.drive(4*time.Minute, complete(cluster.Load))
	if err := c.Kill(t.Context(), "3"); err != nil {
		t.Fatal(err)
	}
	op.until("broker 3 is accepted as lost", time.Minute, func() bool {
		exit, _, _ := op.run("node", "declare-lost", op.name, "--node", "3", "--reason", "its host has failed")
		return exit == 0
	})
	op.armFrozenISRs(live)
	op.whileReverting = op.attendBesideLostBroker
	op.goesBack(cluster.Initial, originals)
	if s := op.status(); len(op.thawed) == 0 || s.Canary == nil || s.Canary.Lost != 0 || s.Canary.Acked == 0 {
		t.Errorf("restarted %v by hand, with canary %+v; want a restart, and records with none lost", op.thawed, s.Canary)
	}
}

// migrator cannot see the fault here, so the status must lead the operator to it.
func TestRemedies_ForAFrozenISRWithoutServerLogs(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{JVM: []string{"-javaagent:" + javaAgent(t, "Orphan")}})
	op, _ := byHand(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 1, StepTimeout: "2m"}, 0)
	originals := op.files(c.BrokerIDs())
	op.drive(5*time.Minute, complete(cluster.Load))
	op.armFrozenISRs(op.orderBack()[2:])
	op.whileReverting = op.restartUnreadLeaders
	op.goesBack(cluster.Initial, originals)
	if len(op.thawed) == 0 {
		t.Error("no broker was restarted by hand")
	}
	assertCanaryIntact(t, op.status())
}

// orderBack lists the brokers as a revert would restart them in ZooKeeper mode.
func (op *operator) orderBack() (order []int32) {
	for _, s := range op.wayBack(cluster.Initial).Steps {
		if strings.HasPrefix(s.ID, "back-to-zookeeper-") {
			order = append(order, s.Batch...)
		}
	}
	return order
}

// revertWithFrozenISRs injects the defect into the last brokers of the revert's roll.
func revertWithFrozenISRs(t *testing.T, brokers int) *operator {
	c := startCluster(t, lab.Options{JVM: []string{"-javaagent:" + javaAgent(t, "Orphan")}})
	op := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m"})
	originals := op.files(c.BrokerIDs())
	op.drive(5*time.Minute, complete(cluster.Load))
	started := op.starts(c.BrokerIDs())
	order := op.orderBack()
	// The new ZooKeeper controller is restarted last, so either of the first two may go first.
	op.armFrozenISRs(order[len(order)-brokers:])
	op.goesBack(cluster.Initial, originals)
	if frozen, last := op.frozenBrokers(), order[len(order)-1]; !slices.Contains(frozen, last) {
		t.Errorf("brokers %v lost their thread, want broker %d among them", frozen, last)
	}
	op.startedSince(started, 1)
	assertCanaryIntact(t, op.status())
	return op
}

// armFrozenISRs makes the running processes of brokers with the Orphan agent lose the thread in the next revert.
func (op *operator) armFrozenISRs(brokers []int32) {
	op.t.Helper()
	for _, id := range brokers {
		trigger := filepath.Join(filepath.Dir(op.c.PropertiesPath(id)), "orphan")
		write(op.t, trigger, "")
		op.until("the broker is prepared", 10*time.Second, func() bool { _, err := os.Stat(trigger); return os.IsNotExist(err) })
	}
}

// refusedISRChange is what a leader logs at every fetch of a follower while a request is lost.
const refusedISRChange = "OPERATION_NOT_ATTEMPTED"

// frozenBrokers have logged the death of their alter-partition thread, or a lost request.
func (op *operator) frozenBrokers() []int32 {
	op.t.Helper()
	return slices.DeleteFunc(op.c.BrokerIDs(), func(id int32) bool {
		return op.logged(id, "alter-partition-channel-manager]: Error due to") == 0 && op.logged(id, refusedISRChange) < 40
	})
}

// logged counts the occurrences of text in a node's server log.
func (op *operator) logged(id int32, text string) int {
	op.t.Helper()
	log, err := os.ReadFile(op.c.LogPath(id, "server.log"))
	if err != nil {
		op.t.Fatal(err)
	}
	return bytes.Count(log, []byte(text))
}

// overrideFrozenISRs gives the override when the status asks for it. Kafka's race can hit
// two brokers in any revert. With fewer, the revert must need no operator.
func (op *operator) overrideFrozenISRs(s status.Status) {
	op.t.Helper()
	if !strings.Contains(s.Story.ToDo, "--gate "+gates.ISRWithout) {
		return
	}
	mayBeLastReplica := len(op.c.BrokerIDs()) == 2 || len(op.thawed) > 0
	if frozen := op.frozenBrokers(); len(frozen) == 0 || len(frozen) == 1 && !mayBeLastReplica {
		op.t.Fatalf("the status asks for an override, but only brokers %v cannot change an ISR: %+v", frozen, s.Story)
	}
	_, shown, _ := op.run("status", op.name)
	exit, out, errs := op.run("gate", "override", op.name, "--gate", gates.ISRWithout, "--reason", "two leaders cannot change their ISRs")
	op.t.Logf("%s\nthe override exited %d: %s%s", shown, exit, out, errs)
	if exit == 0 {
		op.overrides++
	}
}

// attendBesideLostBroker follows the manual. migrator leaves the restart of a frozen leader
// to the operator here, because that leader is the last in-sync replica.
func (op *operator) attendBesideLostBroker(s status.Status) {
	op.t.Helper()
	op.acceptsUnavailable(s)
	op.restartFrozenLeaders(s)
}

// restartFrozenLeaders follows the gates' advice, once for each broker.
func (op *operator) restartFrozenLeaders(s status.Status) {
	op.t.Helper()
	for _, id := range op.c.BrokerIDs() {
		channel := fmt.Sprintf("broker-%d-to-controller-alter-partition", id)
		advised := slices.ContainsFunc(s.Gates, func(g status.Gate) bool {
			return gates.ProfileOf(g.Name).Has(gates.AboutISR) && g.Verdict == "fail" && strings.Contains(g.ToDo, channel)
		})
		if !advised || slices.Contains(op.thawed, id) {
			continue
		}
		if !slices.Contains(op.frozenBrokers(), id) {
			op.t.Fatalf("the status asks for a restart of broker %d, whose log shows no fault: %+v", id, s.Story)
		}
		op.t.Logf("restarting broker %d: %+v", id, s.Story)
		if !s.Story.Back {
			if offered, ok := s.OfferedRestart(); ok && offered == id {
				op.thawed = append(op.thawed, id)
				op.approveNodePlan("restart", "--node", fmt.Sprint(id))
			}
			continue
		}
		op.thaw(id)
	}
}

var logSearch = regexp.MustCompile("Search the server log of brokers? (.*?) for `(.*?)`")

// restartUnreadLeaders searches the logs that the status names, and restarts a broker that has the line.
func (op *operator) restartUnreadLeaders(s status.Status) {
	op.t.Helper()
	advice := logSearch.FindStringSubmatch(s.Story.ToDo)
	if advice == nil {
		return
	}
	for _, id := range lists.Without(op.c.BrokerIDs(), op.thawed) {
		if strings.Contains(advice[1], fmt.Sprint(id)) && op.logged(id, advice[2]) > 0 {
			_, shown, _ := op.run("status", op.name)
			op.t.Logf("restarting broker %d:\n%s", id, shown)
			op.thaw(id)
			return
		}
	}
}

func (op *operator) thaw(id int32) {
	op.t.Helper()
	op.thawed = append(op.thawed, id)
	op.stopsAll([]int32{id})
	op.startsAll([]int32{id})
	if err := op.c.Ready(op.t.Context(), fmt.Sprint(id)); err != nil {
		op.t.Fatal(err)
	}
	op.until("the plan continues", time.Minute, func() bool { return op.status().RunStatus != status.Blocked })
}

// electionsWithoutCandidate counts the failed elections in a log that frozen ISRs explain:
// their remedy restarts a partition's last in-sync replica. Without them, only unreplicatedTopic counts.
func (op *operator) electionsWithoutCandidate(path string) int {
	op.t.Helper()
	line := "StateChangeFailedException: Failed to elect leader for partition "
	if op.overrides+len(op.thawed) == 0 {
		line += unreplicatedTopic + "-"
	}
	log, err := os.ReadFile(path)
	if err != nil {
		op.t.Fatal(err)
	}
	return bytes.Count(log, []byte(line))
}

// javaAgent builds a class of testdata as an agent.
func javaAgent(t *testing.T, class string) string {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), "", os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	manifest, agent := filepath.Join(dir, "manifest"), filepath.Join(dir, "agent.jar")
	if err := os.WriteFile(manifest, []byte("Premain-Class: "+class+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, argv := range [][]string{
		{"javac", "-cp", filepath.Join(jars.Home, "libs", "*"), "-d", filepath.Join(dir, "classes"), "testdata/" + class + ".java"},
		{"jar", "cfm", agent, manifest, "-C", filepath.Join(dir, "classes"), "."},
	} {
		if said, err := exec.CommandContext(t.Context(), argv[0], argv[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", strings.Join(argv, " "), err, said)
		}
	}
	return agent
}
