package observe

import (
	"runtime"
	"slices"
	"testing"

	"migrator/internal/kafka/facts"
)

func TestTheOperatorsOwnCommandIsAskedAboutEachBatch(t *testing.T) {
	m := threeAndThree()
	m.Gates.Command = []string{"sh", "-c", `echo "of $0"; test "$0" != 2,3`, "{ids}"}
	o := newObserver(m, Deps{}, healthy())
	ask := func(batch ...int32) facts.Own {
		t.Helper()
		for {
			f := o.Round(t.Context(), Want{Own: batch}).Own
			own, ok := f.Get()
			if !ok {
				t.Fatal(f.Cause())
			}
			if slices.Equal(own.Batch, batch) {
				return own
			}
			runtime.Gosched() // it runs beside the rounds
		}
	}
	if got := ask(1); got.Exit != 0 || got.Said != "of 1" {
		t.Errorf("of broker 1: %+v", got)
	}
	if got := ask(2, 3); got.Exit != 1 || got.Said != "of 2,3" {
		t.Errorf("of brokers 2 and 3: %+v", got)
	}
	if f := o.Round(t.Context(), Want{}).Own; f.Known() {
		t.Error("asked although no batch is next")
	}
	closed(t, o)
}
