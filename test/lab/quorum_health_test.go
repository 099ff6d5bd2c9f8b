package lab_test

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"migrator/internal/quorum"
)

// TestQuorumLookAlikesAreNeverForced pauses, stops and hides controllers that are not lost.
func TestQuorumLookAlikesAreNeverForced(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3, spares: 3})
	k.topics("orders", 3)
	all := strings.Join(k.ControllerAddresses()[:3], ",")
	voters := k.leaderFirst()
	k.says([]string{"quorum", "status", "--controllers", k.address(voters[1])}, 0, "3 alive / 2 needed / 3 configured", "dynamic")
	k.says([]string{"quorum", "status", "--controllers", strings.ReplaceAll(all, "127.0.0.1", "localhost")}, 0, "3 alive")
	k.says([]string{"quorum", "status", "--controllers", k.Bootstrap()[0]}, 30, "a broker's listener")
	k.says(k.args("recover"), 3, "nothing to recover")
	k.says(k.args("rejoin"), 0, "no controller to add")
	// From here no controller answers, and the brokers know better.
	k.says([]string{"quorum", "status", "--controllers", strings.Join(k.ControllerAddresses()[3:], ","), "--brokers", k.Bootstrap()[0]}, 30, "the quorum is committing")
	metrics := k.watched()
	metrics(`migrator_quorum_headroom{migration="payments"} 1`)

	k.each(k.Pause, voters[0])
	k.becomes(quorum.Degraded)
	k.says(k.args("probe"), 0)
	k.says(k.args("probe", "--node", fmt.Sprint(voters[0])), 1)
	k.each(k.Pause, voters[1])
	metrics(`migrator_quorum_state{migration="payments",state="wedged"} 1`)
	k.says(k.args("status"), 20, "Never force")
	k.says([]string{"quorum", "probe", "--controllers", all, "--within", "1s"}, 1, "not ready")
	k.says(k.args("recover"), 3, "the majority is not lost")
	k.says(k.args("recover", "--lost", fmt.Sprintf("%d,%d", voters[0], voters[1])), 3, "would count as lost")

	k.each(k.Kill, voters[:2]...)
	k.says(k.args("status"), 24, "nothing is lost", "MiB free")
	k.says([]string{"quorum", "status", "--controllers", all}, 22, "MAJORITY DOWN", "First try to bring back")
	k.says(k.args("recover"), 3, "the majority is not lost")
	k.each(k.Start, voters[:2]...)
	metrics(`migrator_quorum_state{migration="payments",state="healthy"} 1`)

	// A minority: one gets a new disk, and then one is replaced.
	k.burn(voters[0])
	k.becomes(quorum.Degraded)
	k.says(k.approval(k.args("rejoin")), 0, "HEALTHY")
	k.burn(voters[1])
	k.describe(voters[0], voters[2], k.ids[3])
	k.becomes(quorum.Degraded)
	k.says(k.approval(k.args("rejoin"), "is off and stays off"), 0, "3 alive / 2 needed / 3 configured")
	k.holdsAll()
}

// watched runs `quorum watch`; the result waits for a line of its metrics.
func (k *kraft) watched() func(line string) {
	address := freeAddress(k.t)
	cmd := exec.CommandContext(k.ctx, migratorBinary(), k.args("watch", "--listen", address)...)
	var said captured
	cmd.Stdout, cmd.Stderr = &said, &said
	k.must(cmd.Start())
	k.t.Cleanup(func() { _ = cmd.Wait(); k.t.Logf("watch said:\n%s", said) }) // the test's end kills it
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
