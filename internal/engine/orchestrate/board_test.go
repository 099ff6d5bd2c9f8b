package orchestrate

import (
	"log/slog"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func TestStatus_PanicWhileBuildingMarksTheMigrationBroken(t *testing.T) {
	m := newMachine(config.Migration{Name: "payments"}, Deps{Log: slog.New(slog.DiscardHandler), Now: time.Now})
	m.eval.seen, m.rec.state.Phase = true, cluster.Load
	m.rec.state.Run = &record.Run{Open: "roll", Plan: plan.Plan{Steps: []plan.Step{{ID: "roll", Kind: plan.Roll}}}} // without a batch
	for range 2 {
		m.publish()
		if s := m.Status(); !s.Critical() || s.Conditions()[0].ID != status.MigrationBroken || *s.Phase != cluster.Load {
			t.Fatalf("%s: %+v", s.Severity, s.Conditions())
		}
	}
}
