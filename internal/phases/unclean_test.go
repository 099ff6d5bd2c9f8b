package phases

import (
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func TestUncleanStop_TheSecondOfAPlanBlocks(t *testing.T) {
	b := begin(t).at(cluster.Initial).approved(built(t, cluster.Load, provisioned()).Plan)
	restart := func(id string) Decision {
		step := "roll-broker-" + id
		b.opened(step).intent("stop-"+id).ended("stop-"+id, record.Outcome{OK: true, Unclean: true}).done("write-"+id, "start-"+id)
		return Decide(b.s, Situation{Judgement: passing(gates.StepKey(step, "done")), StepTimeout: migration().Gates.StepTimeout}, moment)
	}
	if d := restart("1"); d.Verb != CloseStep {
		t.Fatalf("the first: %+v", d.Blocked)
	}
	b.add(record.KindStepDone, record.Body{StepDone: &record.StepDone{Step: "roll-broker-1"}})
	if got := restart("3").Blocked; got.Step != "roll-broker-3" || !strings.HasPrefix(got.What, "a clean shutdown of stop-3 could not be confirmed") {
		t.Errorf("the second: %+v", got)
	}
}

func TestUncleanStop_NoneIsToleratedInAnIrreversiblePlan(t *testing.T) {
	if toleratesUncleanStops(record.State{Run: &record.Run{Plan: plan.Plan{Phase: cluster.Finalize}, UncleanStops: 1}}) {
		t.Error("finalize would continue")
	}
}

func TestUncleanStop_AnAutomaticRetryToleratesOnlyTheFirst(t *testing.T) {
	for earlier, want := range []Verb{Again, Block} {
		b := begin(t).at(cluster.Initial).approved(built(t, cluster.Load, provisioned()).Plan)
		b.s.Run.UncleanStops = earlier
		b.opened("roll-broker-1").intent("stop-1").ended("stop-1", record.Outcome{OK: true, Unclean: true}).
			intent("write-1").ended("write-1", record.Outcome{NotBegun: true}).done("start-1")
		if d := Decide(b.s, Situation{}, moment); d.Verb != want {
			t.Errorf("after %d earlier unclean stops: %s, want %s", earlier, d.Verb, want)
		}
	}
}

func TestUncleanStop_OnlyAnOperatorAcceptsFurtherOnes(t *testing.T) {
	for why, want := range map[string]bool{"": true, "the host is reachable again": false} {
		b := begin(t).at(cluster.Initial).approved(built(t, cluster.Load, provisioned()).Plan)
		b.opened("roll-broker-1").intent("stop-1").ended("stop-1", record.Outcome{OK: true, Unclean: true}).done("write-1", "start-1")
		if b.add(record.KindRetried, record.Body{Retried: &record.Retried{Why: why}}); b.s.Run.UncleanToo != want {
			t.Errorf("retry with the reason %q: accepted is %t", why, !want)
		}
	}
}
