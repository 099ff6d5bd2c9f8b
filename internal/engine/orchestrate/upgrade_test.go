package orchestrate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

func TestAJourneyDoesWhatItsOutlineSaid(t *testing.T) {
	skipLong(t)
	const migration, onward = "initial load hybrid dual-write finalize ", "upgrade features dynamic-quorum retire"
	for _, tt := range []struct {
		from, route, plans string
		restarts           int
	}{
		{"3.7.2", config.Documented, "software protocol " + migration + onward, 5},
		{"3.7.2", config.Express, migration + "metadata-version " + onward, 3},
		{"3.9.0", config.Documented, "software " + migration + onward, 4},
		{"3.9.2", config.Documented, migration + onward, 3},
	} {
		t.Run(tt.from+" "+tt.route, func(t *testing.T) {
			travel(t, simcluster.Options{From: tt.from, Route: tt.route, Hooks: true}, nil, func(tr *trip) {
				tr.to(stands(status.NeedsApproval))
				seen := dryrun.Seen{Snapshot: tr.m.Facts(), Located: phases.Located{Phase: cluster.Initial, OK: true}, Offered: cluster.Initial}
				route := seen.Routes(tr.c.Migration(), time.Second)[0]
				tr.arrives()
				var said, done []string
				for _, l := range route.Legs {
					said = append(said, l.Plan)
				}
				for _, l := range tr.m.Status().Journey {
					done = append(done, l.Plan)
				}
				if want := strings.Fields(tt.plans); !slices.Equal(said, want) || !slices.Equal(done, want) || route.BrokerRestarts != tt.restarts {
					tr.t.Errorf("said %v with %d restarts, did %v; want %v with %d", said, route.BrokerRestarts, done, want, tt.restarts)
				}
				tr.restartedEach(tt.restarts)
			})
		})
	}
}

func TestAJourneyGoesBackFromTheMiddleOfEachPlan(t *testing.T) {
	nightly(t)
	for _, tt := range []struct {
		route, plan  string
		to           cluster.Phase
		again, kafka string
	}{
		{config.Documented, "software", plan.FormerSoftware, "software", "3.7.2"},
		{config.Documented, "software", cluster.Initial, "software", "3.7.2"},
		{config.Documented, "hybrid", cluster.Initial, "initial", "3.9.2"},
		{config.Express, "load", cluster.Initial, "initial", "3.7.2"},
		{config.Express, "hybrid", cluster.Load, "hybrid", "3.9.2"},
		{config.Express, "hybrid", cluster.Initial, "initial", "3.7.2"},
		{config.Express, "upgrade", plan.FormerSoftware, "upgrade", "3.9.2"},
	} {
		t.Run(fmt.Sprint(tt.route, " ", tt.plan, " to ", tt.to), func(t *testing.T) {
			travel(t, simcluster.Options{Route: tt.route}, nil, func(tr *trip) {
				tr.to(offers(tt.again))
				before := tr.c.End().Files
				tr.halfWay(tt.plan)
				tr.goesBack(tt.to)
				tr.to(offers(tt.again))
				tr.runs(tt.kafka)
				for id, sha := range before {
					if tr.c.End().Files[id] != sha {
						tr.t.Errorf("node %d has another file than before", id)
					}
				}
				tr.arrives()
			})
		})
	}
}

func TestWhatCannotBeTakenBackAsksForTheNameAndEndsTheWayBack(t *testing.T) {
	travel(t, simcluster.Options{}, func(m *config.Migration) { m.Approve = nil }, func(tr *trip) {
		back := func(to cluster.Phase) error { return turnBack(tr.t.Context(), tr.m, "simulated", to) }
		asks := func(name, openTo string) {
			s := tr.to(offers(name))
			tr.refused(tr.m.Do(tr.t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}), "confirm it with the name")
			if s.Revert.Software != openTo || !s.Plan.Approval {
				tr.t.Errorf("before %s the way back is open to %q, want %q; it asks: %t", name, s.Revert.Software, openTo, s.Plan.Approval)
			}
		}
		asks("protocol", "3.7.2")
		tr.halfWay("protocol")
		tr.refused(back(plan.FormerSoftware), "inter.broker.protocol.version has been raised")
		tr.refused(back(cluster.Initial), "inter.broker.protocol.version has been raised")
		tr.do(orchestrate.Command{Verb: orchestrate.Resume})
		asks("features", "3.9.2")
		tr.refused(back(cluster.Initial), "point of no return")
		asks("dynamic-quorum", "")
		tr.refused(back(plan.FormerSoftware), "has been raised")
		asks("retire", "")
	})
}

func TestAJourneyKilledAtEveryEntryEndsTheSame(t *testing.T) {
	nightly(t)
	for route, restarts := range map[string]int{config.Documented: 5, config.Express: 3} {
		for _, when := range []death{afterEntry, beforeEntry} {
			t.Run(route+" "+when.String(), func(t *testing.T) {
				travel(t, simcluster.Options{Route: route}, nil, func(tr *trip) {
					died, running := map[string]bool{}, ""
					dies := func(_ uint64, kind string, b record.Body) bool {
						if b.Approved != nil {
							running = b.Approved.Plan.Called()
						}
						key := running + identity(kind, b)
						first := !died[key] && !slices.Contains([]string{"hybrid", "dual-write"}, running) // as without software
						died[key] = true
						return first
					}
					lives := 0
					for ; lives == 0 || tr.life.Killed(); lives++ {
						tr.end()
						tr.run = begin(tr.t, tr.c, tr.s, when, dies)
						tr.follow(time.Hour)
					}
					tr.arrives()
					tr.restartedEach(restarts)
					if lives < 200 {
						tr.t.Errorf("only %d lives", lives)
					}
				})
			})
		}
	}
}

func TestSoftwareThatIsNotThereStopsNoNode(t *testing.T) {
	travel(t, simcluster.Options{}, nil, func(tr *trip) {
		tr.c.BreakInstall(3, simcluster.NotThere)
		if s := tr.to(stands(status.Blocked)); s.Story.Headline != "A node would not start with Kafka 3.9.2." {
			tr.t.Error(s.Story.Headline)
		}
		tr.restartedEach(0)
		tr.c.BreakInstall(3, simcluster.Works)
		tr.do(orchestrate.Command{Verb: orchestrate.Retry})
		tr.to(offers("protocol"))
	})
}

func TestAfterAnInstallThatFailsTheBrokerRunsAndIsStoppedAgainForTheNextTry(t *testing.T) {
	travel(t, simcluster.Options{}, nil, func(tr *trip) {
		tr.c.BreakInstall(2, simcluster.Fails)
		tr.to(stands(status.Blocked))
		serves := func(status.Status) bool { return tr.c.Serves(2) }
		if back, _ := tr.attend(time.Minute, serves, func(status.Status) deed { return nil }); !back {
			tr.t.Error("broker 2 was left down")
		}
		tr.c.BreakInstall(2, simcluster.Works)
		tr.do(orchestrate.Command{Verb: orchestrate.Retry})
		tr.to(offers("protocol"))
		tr.runs("3.9.2")
	})
}

func TestSoftwareThatDoesNotWorkIsNoticedAndTakenBack(t *testing.T) {
	skipLong(t)
	for _, tt := range []struct {
		from, plan string
		node       int32
		how        simcluster.InstallFault
		says       string
	}{
		{"3.7.2", "software", 2, simcluster.DoesNothing, "serves the API versions of Kafka 3.7"},
		{"3.7.2", "software", 1, simcluster.StartsNot, "was started but has exited"},
		{"3.7.2", "software", 3, simcluster.StartsNot, "was started but has exited"},
		{"3.9.2", "upgrade", 3002, simcluster.StartsNot, "was started but has exited"},
		{"3.9.2", "upgrade", 2, simcluster.StartsNot, "was started but has exited"},
	} {
		t.Run(fmt.Sprint(tt.plan, " ", tt.node), func(t *testing.T) {
			travel(t, simcluster.Options{From: tt.from}, nil, func(tr *trip) {
				tr.c.BreakInstall(tt.node, tt.how)
				if s := tr.to(stands(status.Blocked)); !strings.Contains(s.Blocked.What, tt.says) {
					tr.t.Error(s.Blocked.What)
				}
				tr.goesBack(plan.FormerSoftware)
				tr.to(offers(tt.plan))
				tr.runs(tt.from)
			})
		})
	}
}

func TestZooKeeperStaysWhileSomebodySpeaksToIt(t *testing.T) {
	travel(t, simcluster.Options{From: "3.9.2"}, nil, func(tr *trip) {
		tr.c.SetZooKeeperClients("192.0.2.7", "192.0.2.7")
		tr.to(func(s status.Status) bool { return strings.Contains(s.Story.Why, "192.0.2.7 had 2 sessions") })
		if offered, _ := tr.until(status.NeedsApproval, 5*time.Minute); offered {
			tr.t.Fatal("offered beside a client")
		}
		tr.c.SetZooKeeperClients()
		left := time.Now()
		if tr.to(offers("retire")); time.Since(left) < time.Minute {
			tr.t.Errorf("offered %s after the last client, want a minute", time.Since(left))
		}
		tr.arrives()
	})
}

func TestWithoutACommandAPersonStopsZooKeeperInTheirOwnTime(t *testing.T) {
	travel(t, simcluster.Options{From: "3.9.2"}, func(m *config.Migration) { m.ZooKeeper.Retire.Servers = nil }, func(tr *trip) {
		tr.to(func(s status.Status) bool { return s.Story.Headline == "Stop ZooKeeper permanently." })
		tr.c.ZooKeeper(1)
		if ended, s := tr.until(status.Finished, 10*time.Minute); ended || s.Story.State != status.StoryYourTurn {
			tr.t.Fatalf("with one server left: %s", s.Detail)
		}
		tr.c.ZooKeeper(0)
		tr.arrives()
	})
}

func TestOptionalPlansAreSkippedAndTheWayBackStaysOpen(t *testing.T) {
	travel(t, simcluster.Options{From: "3.9.2"}, nil, func(tr *trip) {
		skip := func(name string) orchestrate.Command {
			return orchestrate.Command{Verb: orchestrate.Advance, Skip: name}
		}
		tr.c.SetZooKeeperClients("192.0.2.7")
		tr.to(offers("upgrade"))
		tr.refused(tr.m.Do(tr.t.Context(), skip("upgrade")), "cannot be skipped")
		tr.refused(tr.m.Do(tr.t.Context(), skip("retire")), "not the next")
		for _, name := range []string{"features", "dynamic-quorum", "retire"} {
			tr.to(func(s status.Status) bool { return s.Skippable() == name })
			tr.do(skip(name))
		}
		tr.to(stands(status.Finished))
		if got := tr.c.Arrived(); !got.ZooKeeper || len(got.Features) != 1 || got.Features["metadata.version"] != 21 {
			tr.t.Errorf("%+v", got)
		}
		tr.goesBack(plan.FormerSoftware)
		tr.to(offers("upgrade"))
		tr.runs("3.9.2")
	})
}

func TestAFinishedMigrationGoesOnWithSoftwareAndWithoutZooKeeper(t *testing.T) {
	plain := func(m *config.Migration) {
		for i := range m.Nodes {
			m.Nodes[i].Software = nil
		}
	}
	travel(t, simcluster.Options{From: "3.9.2"}, plain, func(tr *trip) {
		tr.to(stands(status.Finished))
		tr.runs("3.9.2")
		tr.c.ZooKeeper(0)
		tr.end()
		tr.start(nil)
		tr.to(offers("upgrade"))
		tr.arrives()
	})
}

func TestAPersonInstallsByHand(t *testing.T) {
	travel(t, simcluster.Options{Manual: []int32{2, 3002}}, nil, func(tr *trip) {
		person{c: tr.c, s: tr.s, odd: func(e status.Errand) bool {
			if e.Action != plan.Install {
				return false
			}
			_ = tr.c.Run(e, nil)
			return tr.c.Run(status.Errand{Node: e.Node, Action: plan.Start}, nil) == nil
		}}.work(tr.run)
		tr.arrives()
		tr.restartedEach(5)
	})
}

// Twelve brokers of 90 s in three racks, from the first approval until all run in KRaft
// mode. The time is the simulator's, and the same on every machine; -v prints the table
// of docs/performance.md.
func TestTheRoutesSideBySide(t *testing.T) {
	skipLong(t)
	const restart = 90 * time.Second
	for _, tt := range []struct {
		route, batch string
		batches      int
	}{{config.Documented, "node", 48}, {config.Express, "node", 24}, {config.Documented, "rack", 12}, {config.Express, "rack", 6}} {
		if tt.batches > 6 && !isNightly() {
			continue
		}
		t.Run(tt.route+" by "+tt.batch, func(t *testing.T) {
			defaults := func(m *config.Migration) {
				m.Roll, m.Gates.GoodPolls = config.Roll{Batch: tt.batch, First: tt.batch}, 3
			}
			travel(t, simcluster.Options{Route: tt.route, Brokers: 12, Restart: restart}, defaults, func(tr *trip) {
				tr.to(stands(status.NeedsApproval))
				begun := time.Now()
				tr.to(func(s status.Status) bool {
					return slices.Contains(s.Journey, status.Leg{Plan: "hybrid", State: "done"})
				})
				took, bound := time.Since(begun), time.Duration(tt.batches)*restart
				tr.t.Logf("%s; the restarts alone take %s", took.Round(time.Second), bound)
				if took < bound || took > bound*9/8 {
					tr.t.Errorf("%s, want %s and at most an eighth more", took, bound)
				}
			})
		})
	}
}
