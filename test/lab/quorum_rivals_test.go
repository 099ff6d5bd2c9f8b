package lab_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/rehearse/lab/porttest"
)

// After a recovery, the two lost controllers start with their old state and elect their own leader.
func TestQuorum_LostSiteElectsASecondLeader(t *testing.T) {
	nightly(t)
	t.Parallel()
	for _, shape := range []kraftShape{{version: "3.9.2", voters: 3}, {version: "4.1.1", dynamic: true, voters: 3}} {
		t.Run(shape.String(), func(t *testing.T) {
			t.Parallel()
			k := startKRaft(t, shape)
			k.createTopics("orders", 3)
			k.verifyTopics()
			k.loseDisks(3002, 3003)
			k.waitForVerdict(quorum.Lost)
			k.apply(k.plan(k.args("recover")))
			k.createTopics("since", 3)

			// Simulate a network partition, so that the two do not learn the new epoch. In a static
			// quorum, a wrong port makes the partition persist.
			k.each(k.Pause, 1, 2, 3001)
			for _, id := range k.ids[1:] {
				k.must(os.WriteFile(k.PropertiesPath(id), []byte(strings.ReplaceAll(k.properties(id), k.address(3001), porttest.Reserve(t))), 0o600))
			}
			k.restoreDisks(3002, 3003)
			k.each(k.Start, 3002, 3003)
			k.each(k.Ready, 3002, 3003)
			k.status(23, quorum.HistoryCut)
			k.refuses(k.args("rejoin"), recovery.StaleLeader)
			k.each(k.Resume, 1, 2, 3001)
			if !shape.dynamic {
				k.expect(anyEntryHas(k.status(23, quorum.TwoLeaders).Advice, "migrator quorum rejoin"), "advice to run rejoin")
			}
			k.heal(k.plan(k.args("rejoin")))
			k.verifyTopics()
		})
	}
}

// An operator has reformatted and started the two lost controllers.
func TestQuorum_RecoversTopicsAfterAWipe(t *testing.T) {
	nightly(t)
	t.Parallel()
	for source, shape := range map[string]kraftShape{"controller": {version: "4.1.1", voters: 3, extra: frequentSnapshots()}, "broker": {version: "3.9.2", voters: 3}} {
		t.Run("from a "+source, func(t *testing.T) {
			t.Parallel()
			k := startKRaft(t, shape)
			k.createTopics("orders", 39)
			_, end := k.startProducer()
			end()
			metrics := k.startWatch()
			metrics(`migrator_quorum_commits{migration="payments"} 1`)
			k.each(k.Kill, 3001, 1, 2)
			k.loseDisks(3002, 3003)
			k.startEmpty(3002, 3003)
			metrics(`migrator_quorum_state{migration="payments",state="history-cut"} 1`)
			if source == "broker" {
				k.joinSurvivorToEmptyQuorum()
			}
			s := k.status(23, quorum.HistoryCut)
			k.expect(s.BeforeCut != nil && anyEntryHas(s.Advice, "seen.json"), "the offset that watch recorded, and its file")
			k.data = t.TempDir() // continue without the state that watch recorded
			k.expect(k.status(23, quorum.HistoryCut).BeforeCut == nil, "the disks alone to show the wipe")
			k.refuses(k.args("rejoin"), recovery.QuorumWiped)

			k.each(k.Kill, k.ids...)
			p := k.plan(k.advised(k.status(22, quorum.Lost), "recover"))
			k.expect(p.loses(recovery.LossSinceWipe), "the loss of the metadata records written since the wipe")
			k.expectSourceTopics(p, 40)
			k.heal(k.plan(k.advised(k.apply(p).Health, "rejoin")))
			metrics(`migrator_quorum_state{migration="payments",state="healthy"} 1`)
			k.each(k.Start, k.BrokerIDs()...)
			k.verifyTopics()
			end() // reads the records back again
		})
	}
}

// An operator has added two empty nodes to the survivor's voter list. Broker 2 halts as a result.
// Broker 1 does not see the change and cannot be restarted while broker 2 is down.
func TestQuorum_RecoversAfterAVoterListEdit(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "3.9.2", voters: 3, spares: 2})
	k.createTopics("orders", 27)
	_, end := k.startProducer()
	end()
	k.each(k.Kill, 3001)
	k.loseDisks(3002, 3003)
	edited := []int32{3001, 3004, 3005}
	edit := strings.NewReplacer("3002@"+k.address(3002), "3004@"+k.address(3004), "3003@"+k.address(3003), "3005@"+k.address(3005))
	for _, id := range edited {
		k.must(os.WriteFile(k.PropertiesPath(id), []byte(edit.Replace(k.properties(id))), 0o600))
	}
	k.writeConfig(edited...)
	k.each(k.Pause, 1)
	k.startEmpty(3004, 3005)
	k.joinSurvivorToEmptyQuorum()
	k.each(k.Kill, 2) // unless it has found the new leader already

	k.each(k.Kill, edited...)
	k.each(k.Resume, 1)
	s := k.status(22, quorum.Down)
	for _, id := range []int32{3002, 3003} {
		k.expect(s.controller(id).Voter && s.hasProblem(id, quorum.NotInspected), fmt.Sprint("status to report that it did not inspect the original voter ", id))
	}
	k.expect(s.Configured == 3, "the new nodes not to count as voters")
	p := k.planFromBroker(k.advised(s, "recover"))
	k.expectSourceTopics(p, 28)
	restart := p.step(recovery.Restart, 1)
	if restart < 0 {
		t.Fatal("the plan does not restart broker 1")
	}
	cmd := exec.CommandContext(k.ctx, migratorBinary(), p.approval...)
	out, err := cmd.StdoutPipe()
	k.must(err)
	cmd.Stderr = cmd.Stdout
	k.must(cmd.Start())
	// While the restart waits, it names a partition that depends on broker 1.
	partition, restarting := regexp.MustCompile(`\b(orders|load)-\d+-0\b`), false
	for lines := bufio.NewScanner(out); lines.Scan(); {
		t.Log(lines.Text())
		restarting = restarting || lines.Text() == p.progressLine(restart)
		if restarting && partition.MatchString(lines.Text()) && !k.isRunning(2) {
			k.each(k.Start, 2)
		}
	}
	k.must(cmd.Wait())
	k.each(k.Kill, k.votersLeaderFirst()[0])
	k.verifyTopics()
	end() // reads the records back again
}

// startEmpty formats new disks as an operator would, and starts the controllers on them.
func (k *kraft) startEmpty(ids ...int32) {
	for _, id := range ids {
		_, err := k.Tool(k.ctx, fmt.Sprint(id), "kafka.tools.StorageTool", "format", "--cluster-id", kraftClusterID, "--config", k.PropertiesPath(id))
		k.must(err)
	}
	k.each(k.Start, ids...)
}

// joinSurvivorToEmptyQuorum raises the epoch of the two empty controllers above that of controller
// 3001, and then starts it. It truncates its metadata log, and all three appear healthy.
func (k *kraft) joinSurvivorToEmptyQuorum() {
	survivor, _, err := metadir.Local(k.ctx, k.DataDir(3001))
	k.must(err)
	poll(k.ctx, k.t, "the empty quorum has a later epoch", func() bool {
		leader := k.waitForVerdict(quorum.HistoryCut).Leader
		if leader != nil && leader.Epoch <= survivor.Heard {
			k.each(k.Kill, leader.ID)
			k.each(k.Start, leader.ID)
		}
		return leader != nil && leader.Epoch > survivor.Heard
	})
	k.each(k.Start, 3001)
	poll(k.ctx, k.t, "the survivor follows the new leader", func() bool { return k.waitForVerdict(quorum.HistoryCut).Alive == 3 })
}
