package orchestrate_test

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// The replica that stays out of the ISR has a clean log. Only its leader's log shows the cause.
func TestFrozenISR_WithoutServerLogsTheStatusNamesTheLeader(t *testing.T) {
	simulate(t, simcluster.Options{Seed: 1, Brokers: 3, NoLogs: true}, func(f *fixture) {
		f.completeLoad()
		f.c.Freeze(2)
		f.must(turnBack(f.t.Context(), f.m, f.m.Status().Name, cluster.Initial))
		ok, last := f.await(30*time.Minute, func(s status.Status) bool { return s.RunStatus == status.Blocked })
		f.require("the revert blocks", ok, last)
		if want := "Search the server log of broker 2 for"; !strings.HasPrefix(last.Story.ToDo, want) {
			f.t.Errorf("the action is %q, want it to begin with %q", last.Story.ToDo, want)
		}
	})
}
