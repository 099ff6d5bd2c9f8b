package phases

import (
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

func TestWording_UncleanStop(t *testing.T) {
	const step = "roll-broker-3"
	b := begin(t).at(cluster.Initial).approved(rackPlan(t)).opened(step).intent("stop-3").ended("stop-3", record.Outcome{OK: true, Unclean: true}).done("write-3", "start-3")
	got := Decide(b.s, Situation{Judgement: passing(gates.StepKey(step, "done")), StepTimeout: migration().Gates.StepTimeout}, moment).Blocked
	if got.Step != step || !strings.HasPrefix(got.What, "a clean shutdown of stop-3 could not be confirmed") {
		t.Errorf("%+v", got)
	}
}
