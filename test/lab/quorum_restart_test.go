package lab_test

import (
	"strings"
	"testing"

	"migrator/internal/recovery"
)

// With two voters, one paused process stalls the quorum, so the test waits for only one kill.
func TestQuorumRestart_KillsAHungController(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", voters: 2})
	k.createTopics("orders", 3)
	k.refuses(k.args("restart"), recovery.NotStalled)

	other, hung := k.ids[0], k.ids[1]
	k.each(k.Pause, hung)
	p := k.plan(k.args("restart"))
	k.expect(p.step(recovery.RestartController, hung) == 0 && p.step(recovery.RestartController, other) == 1, "the hung controller to restart first")
	r := k.apply(p)
	k.expect(r.Health.Verdict.Commits() && r.Health.Alive == 2, "a working quorum with both voters")
	k.expect(r.Done[0] == "" && strings.HasPrefix(r.Done[1], "skipped"), "only the hung controller to restart")
	k.verifyTopics()
}
