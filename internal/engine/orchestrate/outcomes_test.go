package orchestrate_test

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/rehearse/simcluster"
)

func raises(id status.ConditionID) func(status.Status) bool {
	return func(s status.Status) bool {
		return slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == id })
	}
}

func TestOutcomes_AfterLoad(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").forkEach(t, map[string]func(*fixture){
		"missed updates hold the plan, but not their repair": func(f *fixture) {
			f.c.DropBrokerUpdates()
			if raised, s := f.await(time.Minute, raises(status.BrokerMetadataStale)); !raised {
				f.t.Fatal(banner(s))
			}
			f.stopsNothing(func() {
				f.approve("ann", time.Time{})
				time.Sleep(time.Minute)
			})
			f.restartAsOffered()
			f.expect("the next plan", isOffered("dual-write"))
		},
		"a retry probes stops that took effect after their timeout": func(f *fixture) {
			_, controllers := f.c.NodeIDs()
			for _, id := range lists.Without(controllers, []int32{activeController(f.c)}) {
				f.c.SlowStop(id, f.c.Migration().Gates.StepTimeout+5*time.Second)
			}
			f.revert(cluster.Initial)
			f.expect("the block", hasRunStatus(status.Blocked))
			time.Sleep(30 * time.Second)
			f.give(orchestrate.Retry)
			f.expect("a new attempt", isOffered("initial"))
		},
		"a watch gate that stays unknown becomes a warning": func(f *fixture) {
			f.c.Hide(simcluster.NoMachines, 0, false, time.Hour)
			if raised, s := f.await(2*time.Minute, raises(status.Unobserved)); !raised {
				f.t.Error(banner(s))
			}
		},
	})
}

func TestAdoption_EnablesMigrationBeforeItRestartsTheActiveController(t *testing.T) {
	order := func(migrated bool) (ids []string) {
		for _, step := range catalog.Adoption(cluster.Load, migrated).Steps {
			if step.Role == cluster.Controller {
				ids = append(ids, step.ID)
			}
		}
		return ids
	}
	if got := order(true); !slices.Equal(got, []string{catalog.EnableMigration, catalog.Correct}) {
		t.Errorf("after the metadata migration: %v", got)
	}
	if got := order(false); !slices.Equal(got, []string{catalog.Correct, catalog.EnableMigration}) {
		t.Errorf("before it: %v", got)
	}
}
