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
	"migrator/internal/engine/recoveryrun"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/quorumread"
	"migrator/internal/quorum/recovery"
	"migrator/test/docgen"
)

// TestQuorumRecoversFromWhatStatusSays is the night of the alarm, with nothing but what migrator prints.
func TestQuorumRecoversFromWhatStatusSays(t *testing.T) {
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

// TestQuorumMatrix is `make quorum`.
func TestQuorumMatrix(t *testing.T) {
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

// loseAndRecover burns as many voters as there are spares while topics are made and records
// produced. turn says which, counted from the leader. It returns the output of status,
// of the plan and of the recovery.
func loseAndRecover(k *kraft, turn int) []string {
	serves, end := k.load()
	k.topics("orders", 20)
	voters := k.leaderFirst()
	voters = slices.Concat(voters[turn%k.voters:], voters[:turn%k.voters])
	lost, left := voters[:k.spares], voters[k.spares:]
	k.whileTopicsAreMade(func() { k.burn(lost...) })
	k.becomes(quorum.Lost)
	serves()

	exit, losses := 22, []recovery.Loss{{Kind: recovery.LossUnknown}}
	if k.voters%2 == 0 {
		exit, losses = 21, nil
	}
	k.describe(slices.Concat(left, k.ids[k.voters:])...)
	status := k.says(k.args("status"), exit)
	p := k.plan(k.commandIn(status, "recover"))
	k.expect(slices.Equal(p.Losses, losses), fmt.Sprint("the losses ", losses))
	k.expectConfirmedOff(p, lost[0])
	plan := k.says(k.commandIn(status, "recover"), 4, p.Sentences...)
	begun := time.Now()
	done := k.says(k.commandIn(plan, "recover"), 0)
	run := k.lastRun()
	k.expect(run != nil && len(run.Details) == len(p.Steps), "every step in the journal")
	k.t.Logf("figure: whole again after %s", time.Since(begun).Round(time.Second))
	k.holdsAll()

	// The second failure takes a controller that brokers knew from before.
	k.each(k.Kill, k.leaderFirst()[0])
	k.becomes(quorum.Degraded)
	k.holdsAll()
	serves()
	end()
	return []string{status, plan, done}
}

func (k *kraft) whileTopicsAreMade(do func()) {
	ctx, stop := context.WithCancel(k.ctx)
	var group sync.WaitGroup
	defer group.Wait()
	defer stop()
	going := make(chan struct{})
	group.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			if _ = k.tryTopic(ctx, fmt.Sprint("late-", i)); i == 5 { // only what is acknowledged counts
				close(going)
			}
		}
	})
	select {
	case <-going:
		do()
	case <-ctx.Done():
	}
}

// snapshotsOften makes logs that begin with a snapshot, as those of every cluster older than an hour.
func snapshotsOften() []string {
	return []string{"metadata.log.max.record.bytes.between.snapshots=2000"}
}

// TestQuorumTakesABrokersLogAndSurvivesKills: the only survivor is behind, and migrator is killed in every step.
func TestQuorumTakesABrokersLogAndSurvivesKills(t *testing.T) {
	nightly(t)
	t.Parallel()
	for _, shape := range []kraftShape{{version: "3.9.2", dynamic: true, voters: 3}, {version: "4.1.1", voters: 3, spares: 2}} {
		t.Run(shape.String(), func(t *testing.T) {
			t.Parallel()
			shape.extra = snapshotsOften()
			k := startKRaft(t, shape)
			k.topics("orders", 20)
			voters := k.leaderFirst()
			k.each(k.Kill, voters[2])
			k.topics("missed", 8)
			k.holdsAll()
			k.burn(voters[:2]...)
			in := k.inspect(k.DataDir(voters[2]), k.DataDir(1))
			k.expect(in.Newest == k.DataDir(1) && slices.Contains(in.InUse, in.Newest), "the running broker to have the newest metadata log")
			k.expect(listsTopicAndConfig(in.Folders[1].Lacks, "missed-7"), "the survivor to lack missed-7")

			k.killedInEveryStep(k.planFromBroker(k.args("recover")))
			k.holdsAll()
			k.unearth(voters[0]) // the other comes back with a new disk
			if shape.spares > 0 {
				k.describe(k.ids...)
			}
			s := k.status(10, quorum.Degraded)
			k.expect(slices.Equal(s.VoterIDs(), voters[2:]) && len(s.Controllers) == len(k.ids), "all controllers to be listed, and only the survivor to vote")
			rejoin := k.plan(k.advised(s, "rejoin"))
			old, _, err := quorumread.Local(k.ctx, k.DataDir(voters[0]))
			k.must(err)
			// A failed comparison lists no changes either, so the note must be that of two equal logs.
			held, equal := rejoin.held(voters[0]), recovery.OnlyIn(voters[0], old.Log, old.Log)
			k.expect(len(held.Changes) == 0 && held.Note == equal.Note, "no change that only the old metadata log has")
			k.killedInEveryStep(rejoin)
			k.each(k.Kill, k.leaderFirst()[0])
			k.holdsAll()
			if starts, _ := k.Starts(1); starts != 1+min(1, shape.spares) {
				t.Errorf("broker 1 was started %d times: once more only if its list lacks a voter", starts)
			}
		})
	}
}

// killedInEveryStep gives the same command until it has done all, and kills it soon after each step begins for the first time.
func (k *kraft) killedInEveryStep(p quorumPlan) {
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

// TestQuorumCountsALossAndReturnNamesIt: what only the lost site held is counted before, and listed when it comes back by itself.
func TestQuorumCountsALossAndReturnNamesIt(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", voters: 3})
	k.topics("orders", 3)
	voters := k.leaderFirst()
	k.each(k.Kill, voters[2])
	kept := slices.Clone(k.made)
	k.topics("missed", 2)
	k.watched()(`migrator_quorum_commits{migration="payments"} 1`)
	k.each(k.Kill, k.BrokerIDs()...)
	k.burn(voters[:2]...)
	for _, id := range k.BrokerIDs() {
		k.must(os.RemoveAll(filepath.Join(k.DataDir(id), kraftlog.Folder)))
	}
	p := k.plan(k.args("recover"))
	k.expect(p.loses(recovery.LossCommitted) && anyEntryHas(p.Price, "quorum watch"), "a loss of records that watch saw committed")
	acceptLoss := p.Sentences[len(p.Sentences)-1]
	k.says(p.approval[:len(p.approval)-2], 4, acceptLoss)
	k.refuses(k.args("recover", "--digest", "0123"), recovery.PlanChanged)
	k.expect(k.lastRun() == nil, "no plan to start without a complete approval")
	k.apply(p)
	k.each(k.Start, k.BrokerIDs()...)
	k.made = kept
	k.holdsAll()
	old := k.inspect(k.DataDir(voters[0])+".burnt", k.DataDir(voters[2])).Folders[1]
	k.expect(old.Relation == kraftlog.Forked && listsTopicAndConfig(old.Only, "missed-1"), "a fork that has missed-1")

	k.unearth(voters[:2]...)
	rejoin := k.plan(k.args("rejoin", "--dynamic"))
	result := k.apply(rejoin)
	k.expect(result.Health.Kind == configgen.DynamicQuorum, "a dynamic quorum")
	for where, changes := range map[string][]string{"plan": rejoin.held(voters[0]).Changes, "result": strings.Split(strings.Join(result.Done, "\n"), "\n")} {
		k.expect(listsTopicAndConfig(changes, "missed-0") && listsTopicAndConfig(changes, "missed-1"), "the lost topics in the "+where)
		for _, topic := range k.made {
			k.expect(!anyEntryHas(changes, topic), "no "+topic+" in the "+where)
		}
	}
	k.says(k.args("journal"), 0, acceptLoss, "missed-0")
	leader := k.leaderFirst()[0]
	k.each(k.Kill, leader)
	k.holdsAll()
	k.each(k.Start, leader)
	k.becomes(quorum.Healthy)
}

// TestQuorumComesBackFromBrokersAlone loses every controller's disk, and then a majority while the survivor's log is torn.
func TestQuorumComesBackFromBrokersAlone(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3})
	k.topics("orders", 5)
	k.holdsAll()
	k.burn(k.ids...)
	k.apply(k.planFromBroker(k.args("recover")))
	k.heal(k.plan(k.args("rejoin")))
	k.holdsAll()

	voters := k.leaderFirst()
	k.burn(voters[1:]...)
	k.becomes(quorum.Lost)
	k.each(k.Kill, voters[0])
	segments, _ := filepath.Glob(filepath.Join(k.DataDir(voters[0]), kraftlog.Folder, "*.log"))
	last, err := os.ReadFile(segments[len(segments)-1])
	k.must(err)
	k.must(os.WriteFile(segments[len(segments)-1], append(last, last[:30]...), 0o600))
	p := k.plan(k.args("recover"))
	k.expect(p.Source == voters[0], "the survivor's torn log to be the source")
	k.apply(p)
	k.holdsAll()
}

func TestQuorumOfNodesThatAreBrokersToo(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "3.9.2", voters: 3, combined: true})
	k.topics("orders", 5)
	_, end := k.load()
	voters := k.leaderFirst()
	k.burn(voters[:2]...)
	p := k.plan(k.args("recover"))
	k.expect(p.Places[voters[2]].Combined && p.step(recovery.Stop, voters[2]) >= 0, "the survivor to be stopped as a combined node")
	k.apply(p)
	k.unearth(voters[0])
	k.heal(k.plan(k.args("rejoin")))
	k.holdsAll()
	end()
}

// TestQuorumWithALoginAtATerminal types the sentences, on controllers with SASL and an authorizer.
func TestQuorumWithALoginAtATerminal(t *testing.T) {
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
	k.topics("orders", 3)
	look := []string{"quorum", "status", "--controllers", strings.Join(k.ControllerAddresses()[:3], ",")}
	k.says(look, 30, "--command-config")
	k.says(append(look, "--login", login), 0)
	k.burn(k.ids[:2]...)
	k.becomes(quorum.Lost)
	k.describe(k.ids[2:]...)
	if exit, _ := k.atTerminal(func(string) string { return "yes" }); exit != 4 {
		t.Errorf("yes in place of a sentence: exit %d", exit)
	}
	exit, said := k.atTerminal(func(sentence string) string { return sentence })
	kept, err := os.ReadFile(filepath.Join(recoveryrun.Dir(k.data, "payments"), "journal.db"))
	if k.must(err); exit != 0 || strings.Contains(said+string(kept), password) {
		t.Fatalf("exit %d, or the password is shown or journalled", exit)
	}
	k.holdsAll()
}

// atTerminal runs recover, and answers each sentence that it asks for.
func (k *kraft) atTerminal(answer func(sentence string) string) (exit int, said string) {
	cmd := exec.CommandContext(k.ctx, migratorBinary(), k.args("recover")...)
	terminal, err := pty.Start(cmd)
	k.must(err)
	defer terminal.Close()
	question := regexp.MustCompile(`  (.*)\r\n> $`)
	for buffer, n := make([]byte, 4096), 0; err == nil; {
		n, err = terminal.Read(buffer)
		said += string(buffer[:n])
		if asked := question.FindStringSubmatch(said); asked != nil {
			fmt.Fprintln(terminal, answer(asked[1]))
		}
	}
	_ = cmd.Wait() // the exit code tells
	k.t.Log(said)
	return cmd.ProcessState.ExitCode(), said
}

// TestQuorumKeepsItsIDsOnNewMachines is what status advises: the lost ids at other addresses.
func TestQuorumKeepsItsIDsOnNewMachines(t *testing.T) {
	nightly(t)
	t.Parallel()
	for _, dynamic := range []bool{false, true} {
		shape := kraftShape{version: "3.9.2", dynamic: dynamic, voters: 3, spares: 2}
		t.Run(shape.String(), func(t *testing.T) {
			t.Parallel()
			k := startKRaft(t, shape)
			k.topics("orders", 3)
			k.burn(3002, 3003)
			k.must(errors.Join(os.Remove(k.PropertiesPath(3002)), os.Remove(k.PropertiesPath(3003))))
			k.ids = []int32{3001, 3004, 3005, 3002, 3003} // which gives them the spares' ports
			k.describe(3001, 3002, 3003)
			k.becomes(quorum.Lost)
			recovered := k.apply(k.plan(k.args("recover")))
			k.heal(k.plan(k.advised(recovered.Health, "rejoin")))
			k.each(k.Kill, 3001)
			k.holdsAll()
		})
	}
}

// TestQuorumWithCertificates has controllers that speak TLS and want a certificate.
func TestQuorumWithCertificates(t *testing.T) {
	nightly(t)
	t.Parallel()
	a := newAuthority(t, "node", "migrator")
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3, spares: 2,
		login: fmt.Sprintf("listener: {protocol: SSL}, tls: {ca: %q, cert: %q, key: %q}", a.path("ca.pem"), a.path("migrator.crt"), a.path("migrator.key")),
		extra: append(a.stores("ssl.", "node"), "listener.security.protocol.map=CONTROLLER:SSL,PLAINTEXT:PLAINTEXT", "ssl.client.auth=required")})
	k.says([]string{"quorum", "status", "--controllers", strings.Join(k.ControllerAddresses()[:3], ",")}, 30, "--command-config")
	loseAndRecover(k, 0)
}
