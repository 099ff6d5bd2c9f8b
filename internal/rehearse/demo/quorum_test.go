package demo

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/base/shellquote"
	"migrator/internal/engine/status"
	"migrator/internal/quorum"
)

func TestDiagnosis_AgreesWithTheBannerAndItsAdviceWorks(t *testing.T) {
	for offered, unused := range map[string]bool{"load": true, "hybrid": false} {
		t.Run(offered, func(t *testing.T) {
			play(t, Options{}, func(t *testing.T, d *Demo) {
				c := d.cluster(Name)
				if c.approveUntil(t.Context(), func(s status.Status) bool { return s.Plan != nil && s.Plan.Name == offered }) != nil {
					t.Fatal("the plan was not offered")
				}
				inject(t, d, faultQuorum)
				time.Sleep(2 * quorum.Patience)
				banner := c.machine.Status().Story.Why
				result, _ := d.Service.Diagnose(t.Context(), Name)
				for _, text := range []string{banner, result.Headline, d.Service.RecentDiagnosis(Name).Headline} {
					if !strings.Contains(text, quorum.Impact(unused)) {
						t.Errorf("no %q in %q", quorum.Impact(unused), text)
					}
				}
				for _, id := range result.VoterIDs() {
					if strings.Contains(strings.Join(result.ToDo, " "), shellquote.Join(c.startCommand(id))) {
						c.sim.Repair(id)
					}
				}
				time.Sleep(2 * quorum.Patience)
				if got := d.Service.RecentDiagnosis(Name); got.Verdict != quorum.Healthy {
					t.Errorf("after the repair: %s", got.Headline)
				}
			})
		})
	}
}

func TestDiagnosis_AdvisesNoRepairDuringAHealthyMigration(t *testing.T) {
	play(t, Options{}, func(t *testing.T, d *Demo) {
		err := d.cluster(Name).approveUntil(t.Context(), func(s status.Status) bool {
			result, _ := d.Service.Diagnose(t.Context(), Name)
			for _, repair := range []string{"quorum replace", "quorum recover", "quorum rejoin", "bring back", "restart the"} {
				if advice := strings.Join(result.ToDo, " "); s.Phase != nil && strings.Contains(advice, repair) {
					t.Fatalf("%s\n%s\n%s", s.Story.Headline, result.Headline, advice)
				}
			}
			return s.RunStatus == status.Finished
		})
		if err != nil {
			t.Fatal(err)
		}
	})
}
