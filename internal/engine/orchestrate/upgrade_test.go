package orchestrate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

func TestUpgrade_MatchesOutline(t *testing.T) {
	skipLong(t)
	const migration, postMigration = "initial load hybrid dual-write finalize ", "upgrade features dynamic-quorum retire"
	for _, tt := range []struct {
		from, route, plans string
		restarts           int
	}{
		{"3.7.2", config.Documented, "software protocol " + migration + postMigration, 5},
		{"3.7.2", config.Express, migration + "metadata-version " + postMigration, 3},
		{"3.9.0", config.Documented, "software " + migration + postMigration, 4},
		{"3.9.2", config.Documented, migration + postMigration, 3},
	} {
		t.Run(tt.from+" "+tt.route, func(t *testing.T) {
			runUpgradeTest(t, simcluster.Options{From: tt.from, Route: tt.route, Hooks: true}, nil, func(tr *fixture) {
				tr.reachUnblocked(hasRunStatus(status.NeedsApproval))
				seen := dryrun.Seen{Snapshot: tr.m.Facts(), Located: phases.Located{Phase: cluster.Initial, OK: true}, Offered: cluster.Initial}
				route := seen.Routes(tr.c.Migration(), time.Second)[0]
				tr.finishUpgrade()
				var outlined, done []string
				for _, l := range route.Legs {
					outlined = append(outlined, l.Plan)
				}
				for _, l := range tr.m.Status().Journey {
					done = append(done, l.Plan)
				}
				if want := strings.Fields(tt.plans); !slices.Equal(outlined, want) || !slices.Equal(done, want) || route.BrokerRestarts != tt.restarts {
					tr.t.Errorf("outlined %v with %d restarts, ran %v; want %v with %d", outlined, route.BrokerRestarts, done, want, tt.restarts)
				}
				tr.assertBrokerRestarts(tt.restarts)
			})
		})
	}
}

func TestUpgrade_RevertsFromMiddleOfEachPlan(t *testing.T) {
	nightly(t)
	for _, tt := range []struct {
		route, plan     string
		to              cluster.Phase
		nextPlan, kafka string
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
			runUpgradeTest(t, simcluster.Options{Route: tt.route}, nil, func(tr *fixture) {
				tr.reachUnblocked(isOffered(tt.nextPlan))
				before := tr.c.End().Files
				tr.pauseAfterFirstBroker(tt.plan)
				tr.revert(tt.to)
				tr.reachUnblocked(isOffered(tt.nextPlan))
				tr.assertVersions(tt.kafka)
				for id, sha := range before {
					if tr.c.End().Files[id] != sha {
						tr.t.Errorf("the properties file of node %d was not restored", id)
					}
				}
				tr.finishUpgrade()
			})
		})
	}
}

func TestUpgrade_IrreversiblePlansNeedConfirmationAndPreventRevert(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{}, func(m *config.Migration) { m.Approve = nil }, func(tr *fixture) {
		revert := func(to cluster.Phase) error { return turnBack(tr.t.Context(), tr.m, "simulated", to) }
		assertNeedsConfirmation := func(name, revertVersion string) {
			s := tr.reachUnblocked(isOffered(name))
			tr.assertRejected(tr.m.Do(tr.t.Context(), orchestrate.Command{Verb: orchestrate.Advance, Digest: s.Plan.Digest}), "confirm it with the name")
			if s.Revert.Software != revertVersion || !s.Plan.Approval {
				tr.t.Errorf("before plan %s, the revert version is %q, want %q; needs approval: %t", name, s.Revert.Software, revertVersion, s.Plan.Approval)
			}
		}
		assertNeedsConfirmation("protocol", "3.7.2")
		tr.pauseAfterFirstBroker("protocol")
		tr.assertRejected(revert(plan.FormerSoftware), "inter.broker.protocol.version has been raised")
		tr.assertRejected(revert(cluster.Initial), "inter.broker.protocol.version has been raised")
		tr.do(orchestrate.Command{Verb: orchestrate.Resume})
		assertNeedsConfirmation("features", "3.9.2")
		tr.assertRejected(revert(cluster.Initial), "point of no return")
		assertNeedsConfirmation("dynamic-quorum", "")
		tr.assertRejected(revert(plan.FormerSoftware), "has been raised")
		assertNeedsConfirmation("retire", "")
	})
}

func TestUpgrade_SurvivesKillAtEveryJournalEntry(t *testing.T) {
	nightly(t)
	for route, restarts := range map[string]int{config.Documented: 5, config.Express: 3} {
		for _, when := range []death{afterEntry, beforeEntry} {
			t.Run(route+" "+when.String(), func(t *testing.T) {
				runUpgradeTest(t, simcluster.Options{Route: route}, nil, func(tr *fixture) {
					died, running := map[string]bool{}, ""
					shouldKill := func(_ uint64, kind string, b record.Body) bool {
						if b.Approved != nil {
							running = b.Approved.Plan.Called()
						}
						key := running + identity(kind, b)
						first := !died[key] && !slices.Contains([]string{"hybrid", "dual-write"}, running) // these plans are the same without an upgrade
						died[key] = true
						return first
					}
					runs := 0
					for ; runs == 0 || tr.life.Killed(); runs++ {
						tr.restart(killedAt(when, shouldKill))
						tr.follow(time.Hour)
					}
					tr.finishUpgrade()
					tr.assertBrokerRestarts(restarts)
					if runs < 200 {
						tr.t.Errorf("the service ran only %d times, want at least 200", runs)
					}
				})
			})
		}
	}
}

func TestUpgrade_MissingBinariesStopNoNode(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{}, nil, func(tr *fixture) {
		tr.c.BreakInstall(3, simcluster.NotThere)
		if s := tr.reachUnblocked(hasRunStatus(status.Blocked)); s.Story.Headline != "A node would not start with Kafka 3.9.2." {
			tr.t.Error(s.Story.Headline)
		}
		tr.assertBrokerRestarts(0)
		tr.c.BreakInstall(3, simcluster.Works)
		tr.do(orchestrate.Command{Verb: orchestrate.Retry})
		tr.reachUnblocked(isOffered("protocol"))
	})
}

func TestUpgrade_BrokerRunsBetweenFailedInstallAndRetry(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{}, nil, func(tr *fixture) {
		tr.c.BreakInstall(2, simcluster.Fails)
		tr.reachUnblocked(hasRunStatus(status.Blocked))
		serves := func(status.Status) bool { return tr.c.Serves(2) }
		if serving, _ := tr.await(time.Minute, serves); !serving {
			tr.t.Error("broker 2 was left down")
		}
		tr.c.BreakInstall(2, simcluster.Works)
		tr.do(orchestrate.Command{Verb: orchestrate.Retry})
		tr.reachUnblocked(isOffered("protocol"))
		tr.assertVersions("3.9.2")
	})
}

func TestUpgrade_BrokenInstallIsDetectedAndReverted(t *testing.T) {
	skipLong(t)
	for _, tt := range []struct {
		from, plan string
		node       int32
		fault      simcluster.InstallFault
		want       string
	}{
		{"3.7.2", "software", 2, simcluster.DoesNothing, "serves the API versions of Kafka 3.7"},
		{"3.7.2", "software", 1, simcluster.StartsNot, "was started but has exited"},
		{"3.7.2", "software", 3, simcluster.StartsNot, "was started but has exited"},
		{"3.9.2", "upgrade", 3002, simcluster.StartsNot, "was started but has exited"},
		{"3.9.2", "upgrade", 2, simcluster.StartsNot, "was started but has exited"},
	} {
		t.Run(fmt.Sprint(tt.plan, " ", tt.node), func(t *testing.T) {
			runUpgradeTest(t, simcluster.Options{From: tt.from}, blocksOnExit, func(tr *fixture) {
				tr.c.BreakInstall(tt.node, tt.fault)
				if s := tr.reachUnblocked(hasRunStatus(status.Blocked)); !strings.Contains(s.Blocked.What, tt.want) {
					tr.t.Error(s.Blocked.What)
				}
				tr.revert(plan.FormerSoftware)
				tr.reachUnblocked(isOffered(tt.plan))
				tr.assertVersions(tt.from)
			})
		})
	}
}

func TestRetire_WaitsForZooKeeperClients(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{From: "3.9.2"}, nil, func(tr *fixture) {
		tr.c.SetZooKeeperClients("192.0.2.7", "192.0.2.7")
		tr.reachUnblocked(func(s status.Status) bool { return strings.Contains(s.Story.Why, "192.0.2.7 had 2 sessions") })
		if offered, _ := tr.await(5*time.Minute, hasRunStatus(status.NeedsApproval)); offered {
			tr.t.Fatal("retire was offered while a ZooKeeper client was connected")
		}
		tr.c.SetZooKeeperClients()
		disconnectedAt := time.Now()
		if tr.reachUnblocked(isOffered("retire")); time.Since(disconnectedAt) < time.Minute {
			tr.t.Errorf("retire was offered %s after the last client disconnected, want at least a minute", time.Since(disconnectedAt))
		}
		tr.finishUpgrade()
	})
}

func TestRetire_WaitsForManualStopWithoutCommand(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{From: "3.9.2"}, func(m *config.Migration) { m.ZooKeeper.Retire.Servers = nil }, func(tr *fixture) {
		tr.reachUnblocked(func(s status.Status) bool { return s.Story.Headline == "Stop ZooKeeper permanently." })
		tr.c.ZooKeeper(1)
		if ended, s := tr.await(10*time.Minute, hasRunStatus(status.Finished)); ended || s.Story.State != status.StoryYourTurn {
			tr.t.Fatalf("with one server left: %s", s.Detail)
		}
		tr.c.ZooKeeper(0)
		tr.finishUpgrade()
	})
}

func TestRetire_IsOfferedOnRequestWithoutSoftware(t *testing.T) {
	withoutSoftware := func(m *config.Migration) {
		for i := range m.Nodes {
			m.Nodes[i].Software = nil
		}
	}
	runUpgradeTest(t, simcluster.Options{From: "3.9.2"}, withoutSoftware, func(tr *fixture) {
		retire := orchestrate.Command{Verb: orchestrate.Retire}
		tr.reachUnblocked(isOffered("finalize"))
		tr.assertRejected(tr.m.Do(tr.t.Context(), retire), "until the migration is finalized")
		if s := tr.reachUnblocked(hasRunStatus(status.Finished)); !strings.Contains(s.Story.ToDo, "migration retire") {
			tr.t.Errorf("the status says %q", s.Story.ToDo)
		}
		tr.c.SetZooKeeperClients("192.0.2.7")
		tr.do(retire)
		tr.reachUnblocked(func(s status.Status) bool { return strings.Contains(s.Story.Why, "192.0.2.7 had 1 session") })
		tr.do(orchestrate.Command{Verb: orchestrate.Advance, Skip: "retire"})
		tr.reachUnblocked(hasRunStatus(status.Finished))
		tr.c.SetZooKeeperClients()
		tr.do(retire)
		tr.restart(withConfig(withoutSoftware)).reachUnblocked(isOffered("retire"))
		if s := tr.reachUnblocked(hasRunStatus(status.Finished)); tr.c.Arrived().ZooKeeper || s.Command(commands.Retire, "").Possible {
			tr.t.Errorf("ZooKeeper still runs, or can be retired again: %+v", s.Story)
		}
	})
}

func TestUpgrade_CanRevertAfterSkippingOptionalPlans(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{From: "3.9.2"}, nil, func(tr *fixture) {
		skip := func(name string) orchestrate.Command {
			return orchestrate.Command{Verb: orchestrate.Advance, Skip: name}
		}
		tr.c.SetZooKeeperClients("192.0.2.7")
		tr.reachUnblocked(isOffered("upgrade"))
		tr.assertRejected(tr.m.Do(tr.t.Context(), skip("upgrade")), "cannot be skipped")
		tr.assertRejected(tr.m.Do(tr.t.Context(), skip("retire")), "not the next")
		for _, name := range []string{"features", "dynamic-quorum", "retire"} {
			tr.reachUnblocked(func(s status.Status) bool { return skippable(s) == name })
			tr.do(skip(name))
		}
		tr.reachUnblocked(hasRunStatus(status.Finished))
		if got := tr.c.Arrived(); !got.ZooKeeper || len(got.Features) != 1 || got.Features["metadata.version"] != 21 {
			tr.t.Errorf("%+v", got)
		}
		tr.revert(plan.FormerSoftware)
		tr.reachUnblocked(isOffered("upgrade"))
		tr.assertVersions("3.9.2")
	})
}

func TestUpgrade_ContinuesFinishedMigrationWithoutZooKeeper(t *testing.T) {
	withoutUpgrade := func(m *config.Migration) {
		for i := range m.Nodes {
			m.Nodes[i].Software = nil
		}
	}
	runUpgradeTest(t, simcluster.Options{From: "3.9.2"}, withoutUpgrade, func(tr *fixture) {
		tr.reachUnblocked(hasRunStatus(status.Finished))
		tr.assertVersions("3.9.2")
		tr.c.ZooKeeper(0)
		tr.restart(withMigration(tr.c.Migration()))
		tr.reachUnblocked(isOffered("upgrade"))
		tr.finishUpgrade()
	})
}

func TestUpgrade_ManualInstall(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{Manual: []int32{2, 3002}}, nil, func(tr *fixture) {
		person{c: tr.c, s: tr.store, odd: func(e status.Errand) bool {
			if e.Action != plan.Install {
				return false
			}
			_ = tr.c.Run(e, nil)
			return tr.c.Run(status.Errand{Node: e.Node, Action: plan.Start}, nil) == nil
		}}.work(tr)
		tr.finishUpgrade()
		tr.assertBrokerRestarts(5)
	})
}

// Measures the time from the first approval until all brokers run in KRaft mode, for twelve brokers
// in three racks with 90 s restarts. Time is simulated, so the result does not depend on the host.
// -v prints the table in docs/performance.md.
func TestUpgrade_RouteDurations(t *testing.T) {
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
			runUpgradeTest(t, simcluster.Options{Route: tt.route, Brokers: 12, Restart: restart}, defaults, func(tr *fixture) {
				tr.reachUnblocked(hasRunStatus(status.NeedsApproval))
				begun := time.Now()
				tr.reachUnblocked(func(s status.Status) bool {
					return slices.Contains(s.Journey, status.Leg{Plan: "hybrid", State: "done"})
				})
				took, bound := time.Since(begun), time.Duration(tt.batches)*restart
				tr.t.Logf("%s; the restarts alone take %s", took.Round(time.Second), bound)
				if took < bound || took > bound*8/7 {
					tr.t.Errorf("took %s, want %s plus at most one seventh", took, bound)
				}
			})
		})
	}
}
