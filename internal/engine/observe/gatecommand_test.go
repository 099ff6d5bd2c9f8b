package observe

import (
	"runtime"
	"slices"
	"testing"

	"migrator/internal/kafka/facts"
)

func TestGateCommand_RunsForEachBatch(t *testing.T) {
	m := threeAndThree()
	m.Gates.Command = []string{"sh", "-c", `echo "$MIGRATOR_PLAN of $0"; test "$0" != 2,3`, "{ids}"}
	o := newObserver(m, Deps{}, healthy())
	resultFor := func(batch ...int32) facts.Own {
		t.Helper()
		for {
			f := o.Round(t.Context(), Want{Own: batch, OwnEnv: []string{"MIGRATOR_PLAN=load"}}).Own
			result, ok := f.Get()
			if !ok {
				t.Fatal(f.Cause())
			}
			if slices.Equal(result.Batch, batch) {
				return result
			}
			runtime.Gosched() // the command runs in the background
		}
	}
	if got := resultFor(1); got.Exit != 0 || got.Said != "load of 1" {
		t.Errorf("result for broker 1: %+v", got)
	}
	if got := resultFor(2, 3); got.Exit != 1 || got.Said != "load of 2,3" {
		t.Errorf("result for brokers 2 and 3: %+v", got)
	}
	if f := o.Round(t.Context(), Want{}).Own; f.Known() {
		t.Error("got a gate command result although no batch is pending")
	}
	closed(t, o)
}
