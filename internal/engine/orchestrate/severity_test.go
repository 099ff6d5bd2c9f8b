package orchestrate_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

func has(s status.Status, id status.ConditionID) bool {
	return slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == id })
}

// wantedSeverity is spelled out, so that the product is not compared with itself.
func wantedSeverity(id status.ConditionID) status.Severity {
	if id == status.NodeDown || id == status.ZooKeeperDown || id == status.StepSlow || id == status.SoakStalled {
		return status.SeverityWarning
	}
	return status.SeverityCritical
}

// watchConditions fails the test for any condition until the run ends.
func watchConditions(t *testing.T, r *fixture) {
	go func() {
		if raised, s := r.await(24*time.Hour, func(s status.Status) bool { return s.Severity != status.SeverityNone }); raised {
			t.Errorf("%s during %q: %+v", s.Severity, s.Detail, s.Conditions())
		}
	}()
}

func TestSeverity_HealthyMigrationRaisesNothing(t *testing.T) {
	for name, o := range map[string]simcluster.Options{
		"three brokers":     {},
		"by rack":           {Brokers: 6, ByRack: true, Controllers: 5},
		"slow observations": {Reading: 1200 * time.Millisecond},
		"upgrade to 4.x":    {From: "3.7.2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				o.Seed = 1
				r := newFixture(t, simcluster.New(o), simcluster.NewStore()).start()
				watchConditions(t, r)
				if ok, last := r.follow(3 * time.Hour); !ok || last.Drill.Verdict != "pass" {
					t.Fatalf("not finished with both drills: %s", last.Detail)
				}
				time.Sleep(5 * time.Minute) // the time after the end counts too
			})
		})
	}
}

func TestSeverity_HealthyRevertRaisesNothing(t *testing.T) {
	skipLong(t)
	for i, w := range ways() {
		if w.copyFails || len(w.turns) > 1 || i%3 != 0 && !isNightly() {
			continue
		}
		t.Run(w.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				r := newFixture(t, simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()).start()
				watchConditions(t, r)
				_, last := r.forth(w.turns[0])
				if ok, last := r.turned(w.turns[0], last.Name, "alice"); !ok {
					t.Fatalf("not reverted: %s", last.Detail)
				}
				time.Sleep(2 * time.Minute)
			})
		})
	}
}

// outage is a fault, its repair, and the condition that must report it.
type outage struct {
	name        string
	want        status.ConditionID
	begin, end  func(*simcluster.Cluster)
	untilTheEnd bool // it is no outage after the migration
}

func crashing(name string, want status.ConditionID, ids ...int32) outage {
	each := func(do func(*simcluster.Cluster, int32)) func(*simcluster.Cluster) {
		return func(c *simcluster.Cluster) {
			for _, id := range ids {
				do(c, id)
			}
		}
	}
	return outage{name: name, want: want, begin: each(func(c *simcluster.Cluster, id int32) { c.Crash(id, true) }), end: each((*simcluster.Cluster).Repair)}
}

func outages() []outage {
	canary := crashing("canary", status.CanaryCannotWrite, 1, 2)
	canary.untilTheEnd = true
	return []outage{
		crashing("controller majority", status.QuorumUnavailable, 3001, 3002),
		crashing("two brokers", status.BrokersUnavailable, 1, 2),
		crashing("min ISR", status.UnderMinISR, 1, 2),
		crashing("one broker", status.NodeDown, 2),
		crashing("one controller", status.NodeDown, 3003),
		canary,
		{name: "ZooKeeper", want: status.ZooKeeperUnavailable, untilTheEnd: true,
			begin: func(c *simcluster.Cluster) { c.ZooKeeper(0) }, end: func(c *simcluster.Cluster) { c.ZooKeeper(3) }},
	}
}

func TestSeverity_OutageIsReportedAndResolvedInEveryPhase(t *testing.T) {
	skipLong(t)
	offered := func(p cluster.Phase) func(status.Status) bool { return turn{offered: p}.here }
	for name, reached := range map[string]func(status.Status) bool{
		"initial": offered(cluster.Load), "load": offered(cluster.Hybrid), "dual-write": offered(cluster.Finalize),
		"hybrid, paused": hasRunStatus(status.Paused), "finished": hasRunStatus(status.Finished),
		"soak": func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.SoakEnd },
	} {
		if name != "load" && name != "finished" && !isNightly() {
			continue
		}
		for _, o := range outages() {
			t.Run(name+"/"+o.name, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					c := simcluster.New(simcluster.Options{Seed: 1, Soak: 2 * time.Minute})
					tr := newFixture(t, c, simcluster.NewStore()).start()
					if name == "hybrid, paused" {
						tr.pauseAfterFirstBroker("hybrid")
					}
					tr.reachUnblocked(reached)
					o.begin(c)
					raised, s := tr.await(45*time.Second, func(s status.Status) bool { return has(s, o.want) })
					if name == "finished" && o.untilTheEnd {
						if raised {
							t.Fatalf("%s is reported after the migration", o.want)
						}
						return
					}
					if severity := wantedSeverity(o.want); !raised || s.Severity != severity {
						t.Fatalf("severity %s, want %s with %s: %+v", s.Severity, severity, o.want, s.Conditions())
					}
					lead, _ := s.Lead() // a certain cause leads before its own delay has passed
					outage := s.Critical() && s.Story.State != status.StoryStopped
					if outage && s.Story.Headline != s.Conditions()[0].Headline && !slices.Contains(lead.Explains, s.Conditions()[0].ID) {
						t.Errorf("the headline is %q during the outage", s.Story.Headline)
					}
					o.end(c)
					if resolved, s := tr.await(2*time.Minute, func(s status.Status) bool { return s.Severity == status.SeverityNone }); !resolved {
						t.Errorf("not resolved: %+v", s.Conditions())
					}
				})
			})
		}
	}
}

func TestSeverity_MigrationFaults(t *testing.T) {
	for name, tc := range map[string]struct {
		at    cluster.Phase // whose plan is offered
		fault func(*fixture)
		want  status.ConditionID
	}{
		"writes are lost": {cluster.Finalize, func(tr *fixture) {
			tr.c.LoseWrites()
			tr.c.CreateTopic(simcluster.Topic{Name: "late", Partitions: 1, Replicas: 3, MinISR: 2}, nil)
		}, status.MetadataDiverged},
		"a file is edited": {cluster.Finalize, func(tr *fixture) { tr.c.Edit(2) }, status.SafetyAlarm},
		"a stop hangs": {cluster.Hybrid, func(tr *fixture) {
			for id := range int32(3) {
				tr.c.SlowStop(id+1, 4*time.Minute)
			}
			_ = tr.send(tr.advance(tr.m.Status())) // the expected condition shows that it was accepted
		}, status.StepSlow},
		"a replica stays behind in the soak": {cluster.DualWrite, func(tr *fixture) {
			tr.reachUnblocked(func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.SoakEnd })
			tr.c.Lag(2, true)
		}, status.SoakStalled},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				tr := newFixture(t, simcluster.New(simcluster.Options{Seed: 1, Soak: 5 * time.Minute}), simcluster.NewStore()).start()
				tr.reachUnblocked(turn{offered: tc.at}.here)
				tc.fault(tr)
				if raised, s := tr.await(5*time.Minute, func(s status.Status) bool { return has(s, tc.want) }); !raised || s.Severity != wantedSeverity(tc.want) {
					t.Fatalf("severity %s with %+v, want %s (%s)", s.Severity, s.Conditions(), tc.want, s.Detail)
				}
			})
		})
	}
}

func TestSeverity_ShortInterruptionsRaiseNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := simcluster.New(simcluster.Options{Seed: 1})
		r := newFixture(t, c, simcluster.NewStore()).start()
		r.forth(turn{offered: cluster.Finalize})
		watchConditions(t, r)
		c.Failover()
		for _, kind := range simcluster.FactKinds() {
			time.Sleep(time.Minute)
			c.Hide(kind, 0, false, 8*time.Second)
		}
		time.Sleep(time.Minute)
	})
}
