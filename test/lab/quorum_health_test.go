package lab_test

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"migrator/internal/configgen"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/rehearse/lab/porttest"
)

// Paused, stopped and unreachable controllers are not lost, so they must never lead to a forced
// recovery.
func TestQuorum_NoRecoveryForTransientFailures(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3, spares: 3})
	k.createTopics("orders", 3)
	all := strings.Join(k.ControllerAddresses()[:3], ",")
	voters := k.votersLeaderFirst()
	s := k.status(0, quorum.Healthy, "--controllers", k.address(voters[1]))
	k.expect(s.hasThreeLiveVoters() && s.Kind == configgen.DynamicQuorum, "one address to reveal the dynamic quorum")
	s = k.status(0, quorum.Healthy, "--controllers", strings.ReplaceAll(all, "127.0.0.1", "localhost"))
	k.expect(s.Alive == 3, "each voter to count once under another host name")
	s = k.status(30, quorum.Unknown, "--controllers", k.Bootstrap()[0])
	k.expect(s.Leader == nil && s.Controllers[0].Reach == quorum.Denied, "a broker not to count as a controller")
	k.refuses(k.args("recover"), recovery.HasLeader)
	var idle quorumResult
	k.runJSON(k.args("rejoin"), 0, &idle)
	k.expect(idle.Plan.Verb == recovery.VerbReturn && len(idle.Plan.Steps) == 0, "a plan without steps")
	// No controller responds at these addresses, but the brokers show that the quorum works.
	s = k.status(30, quorum.Unknown, "--controllers", strings.Join(k.ControllerAddresses()[3:], ","), "--brokers", k.Bootstrap()[0])
	k.expect(len(s.Witnesses) > 0, "a broker to show that the quorum commits")
	metrics := k.startWatch()
	metrics(`migrator_quorum_headroom{migration="payments"} 1`)

	k.each(k.Pause, voters[0])
	k.waitForVerdict(quorum.Degraded)
	k.expectOutput(k.args("probe"), 0)
	k.expectOutput(k.args("probe", "--node", fmt.Sprint(voters[0])), 1)
	k.each(k.Pause, voters[1])
	metrics(`migrator_quorum_state{migration="payments",state="wedged"} 1`)
	k.expect(!anyEntryHas(k.status(20, quorum.Wedged).Advice, "migrator quorum recover"), "no advice to run recover")
	probed := k.expectOutput([]string{"quorum", "probe", "--controllers", all, "--within", "1s"}, 1)
	k.expect(slices.ContainsFunc(quorum.Verdicts(), func(v quorum.Verdict) bool { return !v.Commits() && strings.Contains(probed, string(v)) }), "the probe to fail with a verdict")
	k.refuses(k.args("recover"), recovery.MajorityIntact)
	k.refuses(k.args("recover", "--lost", fmt.Sprintf("%d,%d", voters[0], voters[1])), recovery.LostNodeRunning)

	k.each(k.Kill, voters[:2]...)
	s = k.status(24, quorum.Stopped)
	for _, id := range voters[:2] {
		c := s.controller(id)
		k.expect(c.Disk == quorum.HasLog && s.mayStart(id) && strings.Contains(c.Evidence, k.DataDir(id)), fmt.Sprint("an intact metadata log and the free space of controller ", id))
	}
	s = k.status(22, quorum.Down, "--controllers", all)
	k.expect(s.Alive == 1, "one live voter")
	k.refuses(k.args("recover"), recovery.MajorityIntact)
	k.each(k.Start, voters[:2]...)
	metrics(`migrator_quorum_state{migration="payments",state="healthy"} 1`)

	// Lose a minority: one controller gets a new disk, and then another is replaced.
	k.loseDisks(voters[0])
	k.waitForVerdict(quorum.Degraded)
	k.heal(k.plan(k.args("rejoin")))
	k.loseDisks(voters[1])
	k.writeConfig(voters[0], voters[2], k.ids[3])
	k.waitForVerdict(quorum.Degraded)
	p := k.plan(k.args("rejoin"))
	k.expectConfirmedOff(p, voters[1])
	k.expect(k.apply(p).Health.hasThreeLiveVoters(), "three live voters")
	k.verifyTopics()
}

// startWatch runs `quorum watch` and returns a function that waits for a line in its metrics.
func (k *kraft) startWatch() func(line string) {
	address := porttest.Reserve(k.t)
	cmd := exec.CommandContext(k.ctx, migratorBinary(), k.args("watch", "--listen", address)...)
	var output captured
	cmd.Stdout, cmd.Stderr = &output, &output
	k.must(cmd.Start())
	k.t.Cleanup(func() { _ = cmd.Wait(); k.t.Logf("watch output:\n%s", output) }) // the process is killed when the test ends
	return func(line string) {
		poll(k.ctx, k.t, line, func() bool {
			resp, err := http.Get("http://" + address + "/metrics")
			if err != nil {
				return false
			}
			defer resp.Body.Close()
			text, _ := io.ReadAll(resp.Body)
			return strings.Contains(string(text), line)
		})
	}
}
