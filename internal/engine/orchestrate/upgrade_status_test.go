package orchestrate_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/release"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/runbook"
	"migrator/internal/rehearse/simcluster"
	"migrator/web"
)

func TestUpgrade_EachPlanHasDashboardControlsAndRunbook(t *testing.T) {
	dashboard, err := web.New()
	if err != nil {
		t.Fatal(err)
	}
	const revert, name, skip = "to=software", `name="confirm"`, `name="skip"`
	runUpgradeTest(t, simcluster.Options{}, nil, func(tr *fixture) {
		for _, tt := range []struct{ plan, controls, inRunbook string }{
			{catalog.Software, "", "+inter.broker.protocol.version=3.7"},
			{catalog.Protocol, revert + name, "+inter.broker.protocol.version=3.9"},
			{catalog.Upgrade, "", "Kafka " + release.Newest},
			{catalog.Features, revert + name + skip, fmt.Sprint("metadata.version=", release.NewestLevel)},
			{catalog.DynamicQuorum, name + skip, "kraft.version=1"},
			{catalog.Retire, name + skip, "migrator backup"},
		} {
			s := tr.reachUnblocked(isOffered(tt.plan))
			var shown bytes.Buffer
			if err := errors.Join(dashboard.Whole(&shown, web.NewView(&s, web.Recent{}, nil, time.Now())),
				dashboard.Draw(&shown, "plan-page", web.NewPlanPage(s, "/plan", nil, time.Now()))); err != nil {
				tr.t.Fatal(err)
			}
			for _, control := range []string{revert, name, skip} {
				if has := strings.Contains(shown.String(), control); has != strings.Contains(tt.controls, control) {
					tr.t.Errorf("before plan %s, the dashboard shows %s: %t", tt.plan, control, has)
				}
			}
			p := plan.Plan{Of: s.Plan.Name, Phase: s.Plan.Phase}
			for _, step := range s.Plan.Steps {
				p.Steps = append(p.Steps, step.Step)
			}
			if text := runbook.Render(runbook.Input{Plan: p, Migration: tr.c.Migration(), Snapshot: tr.m.Facts()}); !strings.Contains(text, tt.inRunbook) {
				tr.t.Errorf("the runbook for %s does not contain %q", tt.plan, tt.inRunbook)
			}
		}
	})
}
