package lab_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"

	"migrator/internal/configgen"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/recovery/recoveryrun"
	"migrator/test/docgen"
)

// The test recovers a quorum as an on-call operator would, using only the commands that migrator
// prints.
func TestQuorum_RecoversWithPrintedCommands(t *testing.T) {
	t.Parallel()
	printed := loseAndRecover(startKRaft(t, kraftShape{version: "3.9.2", voters: 3, spares: 2}), 0)

	page, err := docgen.ReadPage("../..", "docs/quorum-recover.md")
	if err != nil {
		t.Fatal(err)
	}
	example := slices.DeleteFunc(page.Blocks, func(b docgen.Part) bool { return b.Kind != "console" })
	if len(example) != len(printed) {
		t.Fatalf("the manual's example has %d commands, want %d", len(example), len(printed))
	}
	for i, block := range example {
		lines := strings.Split(strings.TrimRight(block.Text, "\n"), "\n")
		output := slices.DeleteFunc(lines, func(l string) bool { return strings.HasPrefix(l, "$ ") || strings.HasPrefix(l, "> ") })
		if !docgen.Shows(output, printed[i]) {
			t.Errorf("%s does not match the output:\n%s", page.At(block.Line), printed[i])
		}
	}
}

// `make quorum` runs this test.
func TestQuorum_Matrix(t *testing.T) {
	tries, _ := strconv.Atoi(os.Getenv("MIGRATOR_QUORUM_TRIES"))
	if tries == 0 {
		nightly(t)
		tries = 1
	}
	shapes := slices.Repeat([]kraftShape{{version: "3.9.2", voters: 3}, {version: "4.1.1", dynamic: true, voters: 3}}, tries)
	shapes = append(shapes, []kraftShape{
		{version: "3.9.2", dynamic: true, voters: 3}, {version: "4.1.1", voters: 3}, {version: "3.7.2", voters: 3}, {version: "3.8.1", voters: 3},
		{version: "4.4.0", voters: 3}, {version: "4.4.0", dynamic: true, voters: 3},
		{version: "3.9.2", voters: 4}, {version: "4.1.1", dynamic: true, voters: 4},
		{version: "3.9.2", voters: 5}, {version: "4.1.1", dynamic: true, voters: 5},
		{version: "3.9.2", voters: 3, moreBrokers: 8},
	}...)
	for i, shape := range shapes {
		t.Run(shape.String(), func(t *testing.T) {
			t.Parallel()
			shape.spares = shape.voters - shape.voters/2
			loseAndRecover(startKRaft(t, shape), i/2)
		})
	}
}

// loseAndRecover destroys as many voters as there are spares, while clients create topics and
// produce records. turn selects the first of them, counted from the leader. It returns the output
// of status, of the plan and of the recovery.
func loseAndRecover(k *kraft, turn int) []string {
	awaitAcks, end := k.startProducer()
	k.createTopics("orders", 20)
	voters := k.votersLeaderFirst()
	voters = slices.Concat(voters[turn%k.voters:], voters[:turn%k.voters])
	lost, left := voters[:k.spares], voters[k.spares:]
	k.whileCreatingTopics(func() { k.loseDisks(lost...) })
	k.waitForVerdict(quorum.Lost)
	awaitAcks()

	exit, losses := 22, []recovery.Loss{{Kind: recovery.LossUnknown}}
	if k.voters%2 == 0 {
		exit, losses = 21, nil
	}
	k.writeConfig(slices.Concat(left, k.ids[k.voters:])...)
	status := k.expectOutput(k.args("status"), exit)
	p := k.plan(k.suggestedCommand(status, "recover"))
	k.expect(slices.Equal(p.Losses, losses), fmt.Sprint("the losses ", losses))
	k.expectConfirmedOff(p, lost[0])
	plan := k.expectOutput(k.suggestedCommand(status, "recover"), 4, p.Sentences...)
	begun := time.Now()
	done := k.expectOutput(k.suggestedCommand(plan, "recover"), 0)
	run := k.lastRun()
	k.expect(run != nil && len(run.Details) == len(p.Steps), "every step in the journal")
	k.t.Logf("figure: quorum recovered after %s", time.Since(begun).Round(time.Second))
	k.verifyTopics()

	// The second failure hits a controller that the brokers knew before the recovery.
	k.each(k.Kill, k.votersLeaderFirst()[0])
	k.waitForVerdict(quorum.Degraded)
	k.verifyTopics()
	awaitAcks()
	end()
	return []string{status, plan, done}
}

func (k *kraft) whileCreatingTopics(do func()) {
	ctx, stop := context.WithCancel(k.ctx)
	var group sync.WaitGroup
	defer group.Wait()
	defer stop()
	started := make(chan struct{})
	group.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if _ = k.tryCreateTopic(ctx, fmt.Sprint("late-", i)); i == 5 { // only acknowledged topics count
				close(started)
			}
		}
	})
	select {
	case <-started:
		do()
	case <-ctx.Done():
	}
}

// frequentSnapshots returns properties that make the metadata log begin with a snapshot, as in any
// cluster older than an hour.
func frequentSnapshots() []string {
	return []string{"metadata.log.max.record.bytes.between.snapshots=2000"}
}

// The only survivor is behind, and migrator is killed in every step.
func TestQuorum_RecoversFromABrokerDespiteKills(t *testing.T) {
	nightly(t)
	t.Parallel()
	for _, shape := range []kraftShape{{version: "3.9.2", dynamic: true, voters: 3}, {version: "4.1.1", voters: 3, spares: 2}} {
		t.Run(shape.String(), func(t *testing.T) {
			t.Parallel()
			shape.extra = frequentSnapshots()
			k := startKRaft(t, shape)
			k.createTopics("orders", 20)
			voters := k.votersLeaderFirst()
			k.each(k.Kill, voters[2])
			k.createTopics("missed", 8)
			k.verifyTopics()
			k.loseDisks(voters[:2]...)
			in := k.inspect(k.DataDir(voters[2]), k.DataDir(1))
			k.expect(in.Newest == k.DataDir(1) && slices.Contains(in.InUse, in.Newest), "the running broker to have the newest metadata log")
			k.expect(listsTopicAndConfig(in.Folders[1].Lacks, "missed-7"), "the survivor to lack missed-7")

			k.applyWithKills(k.planFromBroker(k.args("recover")))
			k.verifyTopics()
			k.restoreDisks(voters[0]) // the other comes back with a new disk
			if shape.spares > 0 {
				k.writeConfig(k.ids...)
			}
			s := k.status(10, quorum.Degraded)
			k.expect(slices.Equal(s.VoterIDs(), voters[2:]) && len(s.Controllers) == len(k.ids), "all controllers to be listed, and only the survivor to vote")
			rejoin := k.plan(k.advised(s, "rejoin"))
			old, _, err := metadir.Local(k.ctx, k.DataDir(voters[0]))
			k.must(err)
			// A failed comparison lists no changes either, so the note must be that of two equal logs.
			held, equal := rejoin.held(voters[0]), recovery.OnlyIn(voters[0], old.Log, old.Log)
			k.expect(len(held.Changes) == 0 && held.Note == equal.Note, "no change that only the old metadata log has")
			k.applyWithKills(rejoin)
			k.each(k.Kill, k.votersLeaderFirst()[0])
			k.verifyTopics()
			if starts, _ := k.Starts(1); starts != 1+min(1, shape.spares) {
				t.Errorf("broker 1 was started %d times, want a restart only if its voter list is incomplete", starts)
			}
		})
	}
}

// applyWithKills repeats the approval command until the plan is complete. It kills the command
// shortly after each step first starts.
func (k *kraft) applyWithKills(p quorumPlan) {
	k.t.Helper()
	next := 0 // the first step that has not begun
	for kills := 0; ; kills++ {
		cmd := exec.CommandContext(k.ctx, migratorBinary(), p.approval...)
		out, err := cmd.StdoutPipe()
		k.must(err)
		cmd.Stderr = cmd.Stdout
		k.must(cmd.Start())
		for lines := bufio.NewScanner(out); lines.Scan(); {
			line := lines.Text()
			if k.t.Log(line); next < len(p.Steps) && line == p.progressLine(next) {
				next++
				time.AfterFunc(time.Duration(kills%4*5)*time.Millisecond, func() { _ = cmd.Process.Kill() })
			}
		}
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() > 0 {
			k.t.Fatal(err)
		}
		if run := k.lastRun(); !run.Open() {
			k.expect(next == len(p.Steps), "a kill in every step")
			k.t.Logf("figure: killed %d times in %d steps", kills, len(run.Plan.Steps))
			return
		}
	}
}

// The recovery plan counts the metadata records that only the lost site had. When that site
// returns, rejoin lists them.
func TestQuorum_ReportsLostMetadataRecords(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", voters: 3})
	k.createTopics("orders", 3)
	voters := k.votersLeaderFirst()
	k.each(k.Kill, voters[2])
	kept := slices.Clone(k.created)
	k.createTopics("missed", 2)
	k.startWatch()(`migrator_quorum_commits{migration="payments"} 1`)
	k.each(k.Kill, k.BrokerIDs()...)
	k.loseDisks(voters[:2]...)
	for _, id := range k.BrokerIDs() {
		k.must(os.RemoveAll(filepath.Join(k.DataDir(id), kraftlog.Folder)))
	}
	p := k.plan(k.args("recover"))
	k.expect(p.loses(recovery.LossCommitted) && anyEntryHas(p.Price, "quorum watch"), "a loss of metadata records that watch saw committed")
	acceptLoss := p.Sentences[len(p.Sentences)-1]
	k.expectOutput(p.approval[:len(p.approval)-2], 4, acceptLoss)
	k.refuses(k.args("recover", "--digest", "0123"), recovery.PlanChanged)
	k.expect(k.lastRun() == nil, "no plan to start without a complete approval")
	k.apply(p)
	k.each(k.Start, k.BrokerIDs()...)
	k.created = kept
	k.verifyTopics()
	old := k.inspect(k.DataDir(voters[0])+".burnt", k.DataDir(voters[2])).Folders[1]
	k.expect(old.Relation == kraftlog.Forked && listsTopicAndConfig(old.Only, "missed-1"), "a fork that has missed-1")

	k.restoreDisks(voters[:2]...)
	rejoin := k.plan(k.args("rejoin", "--dynamic"))
	result := k.apply(rejoin)
	k.expect(result.Health.Kind == configgen.DynamicQuorum, "a dynamic quorum")
	for where, changes := range map[string][]string{"plan": rejoin.held(voters[0]).Changes, "result": strings.Split(strings.Join(result.Done, "\n"), "\n")} {
		k.expect(listsTopicAndConfig(changes, "missed-0") && listsTopicAndConfig(changes, "missed-1"), "the lost topics in the "+where)
		for _, topic := range k.created {
			k.expect(!anyEntryHas(changes, topic), "no "+topic+" in the "+where)
		}
	}
	k.expectOutput(k.args("journal"), 0, acceptLoss, "missed-0")
	leader := k.votersLeaderFirst()[0]
	k.each(k.Kill, leader)
	k.verifyTopics()
	k.each(k.Start, leader)
	k.waitForVerdict(quorum.Healthy)
}

// The test loses every controller's disk. It then loses a majority while the survivor's metadata
// log ends in a torn write.
func TestQuorum_RecoversWithoutControllerDisks(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3})
	k.createTopics("orders", 5)
	k.verifyTopics()
	k.loseDisks(k.ids...)
	k.apply(k.planFromBroker(k.args("recover")))
	k.heal(k.plan(k.args("rejoin")))
	k.verifyTopics()

	voters := k.votersLeaderFirst()
	k.loseDisks(voters[1:]...)
	k.waitForVerdict(quorum.Lost)
	k.each(k.Kill, voters[0])
	segments, _ := filepath.Glob(filepath.Join(k.DataDir(voters[0]), kraftlog.Folder, "*.log"))
	last, err := os.ReadFile(segments[len(segments)-1])
	k.must(err)
	k.must(os.WriteFile(segments[len(segments)-1], append(last, last[:30]...), 0o600))
	p := k.plan(k.args("recover"))
	k.expect(p.Source == voters[0], "the survivor's torn metadata log to be the source")
	k.apply(p)
	k.verifyTopics()
}

func TestQuorum_RecoversCombinedNodes(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "3.9.2", voters: 3, combined: true})
	k.createTopics("orders", 5)
	_, end := k.startProducer()
	voters := k.votersLeaderFirst()
	k.loseDisks(voters[:2]...)
	p := k.plan(k.args("recover"))
	k.expect(p.Places[voters[2]].Combined && p.step(recovery.Stop, voters[2]) >= 0, "the survivor to be stopped as a combined node")
	k.apply(p)
	k.restoreDisks(voters[0])
	k.heal(k.plan(k.args("rejoin")))
	k.verifyTopics()
	end()
}

// The test types the confirmations at a terminal. The controllers use SASL and an authorizer.
func TestQuorum_RecoversInteractivelyWithSASL(t *testing.T) {
	nightly(t)
	t.Parallel()
	const password = "Tr0ub4dor-quorum"
	const jaas = `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="` + password + `"`
	login := filepath.Join(t.TempDir(), "client.properties")
	k := startKRaft(t, kraftShape{version: "3.9.2", dynamic: true, voters: 3, spares: 2, login: "listener: {protocol: SASL_PLAINTEXT}, client_properties: " + login, extra: []string{
		"listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT", "sasl.enabled.mechanisms=PLAIN", "sasl.mechanism.controller.protocol=PLAIN",
		"listener.name.controller.plain." + jaas + ` user_admin="` + password + `";`,
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:admin;User:ANONYMOUS"}})
	k.must(os.WriteFile(login, []byte("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"+jaas+";\n"), 0o600))
	k.createTopics("orders", 3)
	statusArgs := []string{"quorum", "status", "--controllers", strings.Join(k.ControllerAddresses()[:3], ",")}
	k.expectOutput(statusArgs, 30, "--command-config")
	k.expectOutput(append(statusArgs, "--command-config", login), 0)
	k.loseDisks(k.ids[:2]...)
	k.waitForVerdict(quorum.Lost)
	k.writeConfig(k.ids[2:]...)
	if exit, _ := k.recoverInteractively(func(string) string { return "yes" }); exit != 4 {
		t.Errorf("typing yes instead of the confirmation sentence: exit %d, want 4", exit)
	}
	exit, output := k.recoverInteractively(func(sentence string) string { return sentence })
	journalData, err := os.ReadFile(filepath.Join(recoveryrun.Dir(k.data, "payments"), "journal.db"))
	if k.must(err); exit != 0 || strings.Contains(output+string(journalData), password) {
		t.Fatalf("exit %d, or the password appears in the output or the journal", exit)
	}
	k.verifyTopics()
}

// recoverInteractively runs recover in a pseudoterminal and answers each confirmation prompt.
func (k *kraft) recoverInteractively(answer func(sentence string) string) (exit int, output string) {
	cmd := exec.CommandContext(k.ctx, migratorBinary(), k.args("recover")...)
	terminal, err := pty.Start(cmd)
	k.must(err)
	defer func() { _ = terminal.Close() }()
	prompt := regexp.MustCompile(`  (.*)\r\n> $`)
	for buffer, n := make([]byte, 4096), 0; err == nil; {
		n, err = terminal.Read(buffer)
		output += string(buffer[:n])
		if match := prompt.FindStringSubmatch(output); match != nil {
			fmt.Fprintln(terminal, answer(match[1]))
		}
	}
	_ = cmd.Wait() // the caller checks the exit code
	k.t.Log(output)
	return cmd.ProcessState.ExitCode(), output
}

// The test follows the advice of status and reuses the lost node IDs at new addresses.
func TestQuorum_ReusesIDsOnNewHosts(t *testing.T) {
	nightly(t)
	t.Parallel()
	for _, dynamic := range []bool{false, true} {
		shape := kraftShape{version: "3.9.2", dynamic: dynamic, voters: 3, spares: 2}
		t.Run(shape.String(), func(t *testing.T) {
			t.Parallel()
			k := startKRaft(t, shape)
			k.createTopics("orders", 3)
			k.loseDisks(3002, 3003)
			k.must(errors.Join(os.Remove(k.PropertiesPath(3002)), os.Remove(k.PropertiesPath(3003))))
			k.ids = []int32{3001, 3004, 3005, 3002, 3003} // gives 3002 and 3003 the spares' ports
			k.writeConfig(3001, 3002, 3003)
			k.waitForVerdict(quorum.Lost)
			recovered := k.apply(k.plan(k.args("recover")))
			k.heal(k.plan(k.advised(recovered.Health, "rejoin")))
			k.each(k.Kill, 3001)
			k.verifyTopics()
		})
	}
}

// The controllers use TLS and require a client certificate.
func TestQuorum_RecoversWithMutualTLS(t *testing.T) {
	nightly(t)
	t.Parallel()
	a := newAuthority(t, "node", "migrator")
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3, spares: 2,
		login: fmt.Sprintf("listener: {protocol: SSL}, tls: {ca: %q, cert: %q, key: %q}", a.path("ca.pem"), a.path("migrator.crt"), a.path("migrator.key")),
		extra: append(a.stores("ssl.", "node"), "listener.security.protocol.map=CONTROLLER:SSL,PLAINTEXT:PLAINTEXT", "ssl.client.auth=required")})
	k.expectOutput([]string{"quorum", "status", "--controllers", strings.Join(k.ControllerAddresses()[:3], ",")}, 30, "--command-config")
	loseAndRecover(k, 0)
}
