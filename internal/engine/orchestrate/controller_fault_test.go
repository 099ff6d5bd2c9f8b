package orchestrate_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/statusdoc"
)

const numberFormatFault = `Encountered quorum controller fault: alterPartition: event failed with NumberFormatException (treated as UnknownServerException) at epoch 12 in 423 microseconds. Renouncing leadership and reverting to the last committed offset 812. java.lang.NumberFormatException: For input string: "many"`

// An unparsable topic config makes each active controller resign in turn. The status must report
// that cause instead of the broker that is waiting for a controller.
func TestStatus_ReportsControllerFaultBeforeWaitingBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newFixture(t, simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()).start()
		d.reach(func(s status.Status) bool {
			inHybrid := s.Step != nil && s.Plan.Name == "hybrid"
			return inHybrid && s.Step.ID == "roll-broker-2" && s.Step.StoppedNode()
		})
		d.c.FailLeaders(numberFormatFault)
		d.reach(detailHas("; waiting: no-controller-fault fail: controller 300"))
		st := d.m.Status()
		if !strings.Contains(st.Detail, `For input string: \"many\"`) || strings.Contains(st.Detail, gates.CaughtUp) ||
			!strings.Contains(statusdoc.Of(st).Next, "a number that Kafka cannot parse") {
			t.Errorf("headline %q\nnext %q", st.Detail, statusdoc.Of(st).Next)
		}
		st = d.blocked(30 * time.Minute)
		if !strings.Contains(st.Blocked.What, ": no-controller-fault fail: controller 300") || !strings.Contains(st.Blocked.ToDo, "a number that Kafka cannot parse") {
			t.Errorf("blocked by %q\naction %q", st.Blocked.What, st.Blocked.ToDo)
		}
		d.c.FailLeaders("")
		d.do(orchestrate.Command{Verb: orchestrate.Retry})
		if ok, last := d.follow(30 * time.Minute); !ok {
			t.Errorf("not finished after the config was fixed: %q", last.Detail)
		}
	})
}
