package orchestrate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
	"migrator/web"
)

func packOf(t *testing.T, c *simcluster.Cluster, s *simcluster.Store) evidence.Pack {
	t.Helper()
	entries, err := s.Read()
	if err != nil {
		t.Fatal(err)
	}
	pack, err := evidence.Build(entries, c.Migration())
	if err != nil {
		t.Fatal(err)
	}
	return pack
}

func TestIncidents_AnOutageIsRecordedOnceWithItsDuration(t *testing.T) {
	for fault, want := range map[string]status.ConditionID{"quorum lost": status.QuorumUnavailable, "ZooKeeper down": status.ZooKeeperUnavailable, "all brokers crash": status.CanaryCannotWrite} {
		t.Run(fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
				r := newFixture(t, c, s).start()
				r.reachStage(stageNamed("finalize offered"))
				momentFaults()[fault](c, 3)
				time.Sleep(37 * time.Second)
				open := packOf(t, c, s).Incidents
				if len(open) != 1 || open[0].Ended != nil {
					t.Fatalf("during the outage: %+v", open)
				}
				c.Heal()
				time.Sleep(2 * time.Minute)
				got := packOf(t, c, s).Incidents
				i := slices.IndexFunc(got[0].Conditions, func(c record.Condition) bool { return c.ID == string(want) })
				if len(got) != 1 || !got[0].Critical || got[0].Ended == nil || i < 0 {
					t.Fatalf("after it: %+v", got)
				}
				if lasted := got[0].Conditions[i].Until.Sub(got[0].Conditions[i].Since); lasted < 32*time.Second || lasted > 50*time.Second {
					t.Errorf("an outage of 37 s is recorded as %s", lasted)
				}
				if first, last := open[0].Conditions[0].Cause, got[0].Conditions[0].Cause; first != last {
					t.Errorf("the cause %q was replaced by %q", first, last)
				}
			})
		})
	}
}

func TestIncidents_SurviveARestartOfTheService(t *testing.T) {
	for _, healedMeanwhile := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
			r := newFixture(t, c, s).start()
			r.reachStage(stageNamed("hybrid offered"))
			c.Crash(3003, true)
			time.Sleep(time.Minute)
			if r.end(); healedMeanwhile {
				c.Heal()
				time.Sleep(time.Minute)
			}
			r.start()
			time.Sleep(2 * time.Minute)
			c.Heal()
			time.Sleep(time.Minute)
			got := packOf(t, c, s).Incidents
			if len(got) != 1 || len(got[0].Conditions) != 1 || got[0].Ended == nil || got[0].Conditions[0].Unobserved != healedMeanwhile {
				t.Errorf("healed while no service ran: %t; %+v", healedMeanwhile, got)
			}
		})
	}
}

func TestIncidents_FlappingIsCountedInFewEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const flaps = 30
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		r := newFixture(t, c, s).start()
		r.reachStage(stageNamed("initial offered"))
		for range flaps {
			c.ZooKeeper(1)
			time.Sleep(30 * time.Second)
			c.Heal()
			time.Sleep(30 * time.Second)
		}
		entries, _ := s.Read()
		if live, err := evidence.Build(entries, c.Migration(), r.m.Status().Ended...); err != nil || live.Incidents[len(live.Incidents)-1].Ended == nil {
			t.Errorf("during the hold-down, the evidence shows an open incident (%v)", err)
		}
		r.m.Drain()
		<-r.ended
		r.end()
		got, counted := packOf(t, c, s).Incidents, 0
		for _, incident := range got {
			counted += 1 + incident.Conditions[0].Recurrences
		}
		if len(got) != 4 || counted != flaps {
			t.Errorf("%d incidents count %d of %d outages", len(got), counted, flaps)
		}
	})
}

func TestIncidents_RecordOnlyWhatWasObserved(t *testing.T) {
	headlinesOf := func(f *fixture) (all []string) {
		incidents := packOf(f.t, f.c, f.store).Incidents
		if len(incidents) != 1 {
			f.t.Fatalf("one failure became %+v", incidents)
		}
		for _, c := range incidents[0].Conditions {
			all = append(all, c.Headline)
		}
		return all
	}
	checkpointAt(t, "hybrid").forkEach(t, map[string]func(*fixture){
		"failed retries": func(f *fixture) {
			f.restart(withConfig(blocksOnExit)).offered()
			f.c.DieAfterStart(1, 99, time.Second, "No space left on device")
			f.approve("ann", time.Time{})
			for range 3 {
				f.expect("the block", hasRunStatus(status.Blocked))
				time.Sleep(30 * time.Second)
				f.c.LoadSlowly(1, time.Minute)
				f.c.DieAfterStart(1, 99, 20*time.Second, "No space left on device")
				f.give(orchestrate.Retry)
				time.Sleep(15 * time.Second)
				if s := f.m.Status(); len(s.Incidents) > 0 || strings.Contains(fmt.Sprint(s.Actions()), "Start broker") {
					f.t.Fatalf("during the retry: %+v, %s", s.Incidents, banner(s))
				}
			}
			if got := headlinesOf(f); len(got) != 2 {
				f.t.Errorf("want the block and the broker, got %q", got)
			}
		},
		"a restoration": func(f *fixture) {
			f.c.RejectChanges(1)
			f.blocked(time.Hour)
			if got := headlinesOf(f); len(got) < 2 {
				f.t.Errorf("want the exit and the restoration, got %q", got)
			}
		},
		"a restart during a divergence": func(f *fixture) {
			momentFaults()["writes lost"](f.c, 0)
			f.expect("the outage", status.Status.Critical)
			f.restart().awaitPoll()
			if s := f.m.Status(); s.Revert.Availability != status.RevertUnsafe {
				f.t.Errorf("the new service has forgotten it: %s", banner(s))
			}
		},
		"a lost broker": func(f *fixture) {
			f.lose(4)
			if s := f.expect("the end", func(s status.Status) bool { return len(s.Incidents) > 0 }); !s.Incidents[0].Waived {
				f.t.Errorf("it counts as resolved: %+v", s.Incidents)
			}
		},
		"a retry of an alarm": func(f *fixture) {
			f.c.Edit(3)
			f.expect("the block", hasRunStatus(status.Blocked))
			f.give(orchestrate.Retry)
			time.Sleep(30 * time.Second)
			f.c.Heal()
			time.Sleep(time.Minute)
			f.restart().awaitPoll()
			headlinesOf(f)
			f.reach(isOffered("finalize"))
			page := rendered(f.t, "plan-page", web.NewPlanPage(f.m.Status(), "/plan", nil, time.Now()))
			if !strings.Contains(page, "ago: The properties file of broker 3") {
				f.t.Error("the Finalize page omits the incident")
			}
		},
	})
}
