package lab_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// slowNextStart freezes a broker for a minute at its next start, before it has a ZooKeeper session that could expire.
func (op *operator) slowNextStart(id int32, start func()) {
	t, c := op.t, op.c
	before := op.startsOf(id)
	start()
	op.until("the start", 2*time.Minute, func() bool { return op.startsOf(id) > before })
	if err := c.Pause(t.Context(), fmt.Sprint(id)); err != nil {
		t.Fatal(err)
	}
	op.pause(time.Minute)
	if err := c.Resume(t.Context(), fmt.Sprint(id)); err != nil {
		t.Fatal(err)
	}
}

func TestEstimate_OfASlowStartComesFromTheServerLog(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 1})
	if _, err := adminOf(t, c).CreateTopic(t.Context(), 1, 1, nil, "orders"); err != nil { // the start of an empty broker does not count
		t.Fatal(err)
	}
	op := newOperator(t, c, payments())
	op.kill()
	op.stopsAll(c.BrokerIDs())
	op.slowNextStart(1, func() {
		if err := c.Start(t.Context(), "1"); err != nil {
			t.Fatal(err)
		}
	})
	if err := c.Ready(t.Context(), "1"); err != nil {
		t.Fatal(err)
	}
	op.start()
	steps := op.drive(3*time.Minute, offers("load")).Plan.Steps
	restart := steps[slices.IndexFunc(steps, func(s status.StepView) bool { return s.Kind == plan.Roll })]
	if restart.Expected == nil {
		t.Fatal("the restart has no estimate")
	}
	op.slowNextStart(1, func() {
		op.drive(time.Minute, func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.Roll })
	})
	op.drive(3*time.Minute, func(s status.Status) bool { return s.Step == nil || s.Step.Kind != plan.Roll })
	done := op.evidence().Steps
	step := done[slices.IndexFunc(done, func(s evidence.Step) bool { return s.Kind == plan.Roll })]
	took := step.Done.Sub(step.Opened).Seconds()
	t.Logf("figure: the restart was estimated at %.0f s, and took %.0f s", *restart.Expected, took)
	if *restart.Expected < took/1.5 || *restart.Expected > took*1.5 {
		t.Error("the estimate is not within a factor of 1.5")
	}
}
