package schedule

import (
	"testing"
	"time"

	"migrator/internal/phases/plan"
)

func TestWithMigration_CountsForWhicheverRestartIsLast(t *testing.T) {
	p := plan.Plan{Steps: []plan.Step{{ID: "a", Kind: plan.Roll, Expected: new(60.0)}, {ID: "b", Kind: plan.Roll}, {Kind: plan.Copy, Expected: new(300.0)}}}
	for want, done := range map[time.Duration]map[string]time.Time{time.Minute: nil, 6 * time.Minute: {"b": time.Now()}} {
		if got := Estimate(WithMigration(p.Steps[0], p, done)); got != want {
			t.Errorf("after %v: %s, want %s", done, got, want)
		}
	}
}
