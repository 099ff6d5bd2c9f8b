package orchestrate

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

func TestAppend_RejectedEntryIsNotWritten(t *testing.T) {
	c, store := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
	start := func() *Machine {
		t.Helper()
		life := c.Live(store, store)
		m, err := New(c.Migration(), Deps{Observer: life, Executor: life, Journal: store, Blobs: store, Canary: life,
			Log: slog.New(slog.DiscardHandler), Now: time.Now, Claim: func(string) error { return nil }})
		if err != nil {
			t.Fatalf("start: %v", err)
		}
		return m
	}
	m := start()
	if !m.rec.append(record.KindPaused, "alice", record.Body{}) {
		t.Fatal(m.rec.broken)
	}
	// No plan is running, so no step can end.
	if m.rec.append(record.KindStepDone, service, record.Body{StepDone: &record.StepDone{Step: "roll-1"}}) || !errors.Is(m.rec.broken, journal.ErrRejected) {
		t.Errorf("append returned no ErrRejected: %v", m.rec.broken)
	}
	if again := start(); store.Len() != 1 || again.rec.state.Seq != 1 || !again.rec.state.Paused {
		t.Errorf("after a restart: %d entries, state %+v", store.Len(), again.rec.state)
	}
}
