package orchestrate

import (
	"log/slog"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
)

func TestStatus_PanicWhileBuildingMarksTheMigrationBroken(t *testing.T) {
	m := newMachine(config.Migration{Name: "payments"}, Deps{Log: slog.New(slog.DiscardHandler), Now: time.Now})
	m.eval.seen, m.rec.state.Phase = true, cluster.Load
	m.run.decision = phases.Decision{Verb: phases.Ask} // without its offer
	for range 2 {
		m.publish()
		if s := m.Status(); !s.Critical() || s.Conditions[0].ID != status.MigrationBroken || *s.Phase != cluster.Load {
			t.Fatalf("%s: %+v", s.Severity, s.Conditions)
		}
	}
}
