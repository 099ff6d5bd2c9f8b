package orchestrate_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// waysOn are the commands that a status offers, apart from retry.
func (f *fixture) waysOn(s status.Status) map[string]func() error {
	do := func(c orchestrate.Command) func() error { return func() error { return f.m.Do(f.t.Context(), c) } }
	back := func(to cluster.Phase) func() error {
		return func() error { return turnBack(f.t.Context(), f.m, "simulated", to) }
	}
	out := map[string]func() error{}
	if name := skippable(s); name != "" {
		out["skip"] = do(orchestrate.Command{Verb: orchestrate.Advance, Skip: name})
	}
	if s.Abandonable {
		out["abandon"] = do(orchestrate.Command{Verb: orchestrate.Abandon})
	}
	if s.Revert.Software != "" && (s.Revert.Possible && s.Plan.Name == catalog.Software || *s.Phase == cluster.Finalize) {
		out["revert"] = back(plan.FormerSoftware)
	} else if s.Revert.Possible && s.Plan.Name != catalog.Software {
		out["revert"] = back(cluster.Initial)
	}
	return out
}

// A fault that never goes away blocks or holds a plan. Each command that the status then offers must
// be accepted, and must lead to rest with every node running. One must be offered.
func TestBlocked_SomeOfferedCommandLeadsOn(t *testing.T) {
	nightly(t)
	type fault struct {
		route, plan string
		inject      func(*simcluster.Cluster)
	}
	faults := map[string]fault{}
	for _, at := range []struct {
		route, plan string
		node        int32
	}{{config.Documented, "software", 2}, {config.Express, "load", 2}, {config.Express, "upgrade", 3002}, {config.Express, "upgrade", 2}} {
		for name, how := range map[string]simcluster.InstallFault{"missing": simcluster.NotThere, "fails": simcluster.Fails, "does nothing": simcluster.DoesNothing, "dies": simcluster.StartsNot} {
			faults[fmt.Sprint(at.plan, " on ", at.node, " ", name)] = fault{at.route, at.plan, func(c *simcluster.Cluster) { c.BreakInstall(at.node, how) }}
		}
	}
	for name, kinds := range map[string][]plan.ActionKind{"metadata-version": {plan.ValidateFeatures}, "upgrade": {plan.SaveLogLevels, plan.LogOldRequests},
		"features": {plan.ValidateFeatures, plan.RaiseFeature}, "dynamic-quorum": {plan.ValidateFeatures, plan.RaiseFeature}, "retire": {plan.LastBackup, plan.StopZooKeeper}} {
		for _, kind := range kinds {
			faults[fmt.Sprint(name, " rejects ", kind)] = fault{config.Express, name, func(c *simcluster.Cluster) { c.Reject(kind) }}
		}
	}
	commands := []string{"skip", "abandon", "revert"}
	for _, name := range slices.Sorted(maps.Keys(faults)) {
		f := faults[name]
		for _, command := range commands {
			t.Run(name+", "+command, func(t *testing.T) {
				runUpgradeTest(t, simcluster.Options{Route: f.route, Hooks: true}, nil, func(tr *fixture) {
					tr.reachUnblocked(isOffered(f.plan))
					f.inject(tr.c)
					tr.reachUnblocked(func(s status.Status) bool {
						// A broker that rejects the logger's level fails no action, but its log cannot pass the gate.
						watches := strings.HasPrefix(name, "upgrade rejects") && s.Step != nil && s.Step.Kind == plan.Watch
						return s.RunStatus == status.Blocked || watches
					})
					_, blocked := tr.await(time.Minute, hasRunStatus(status.Finished)) // the proof needs a poll after the failure
					ways := tr.waysOn(blocked)
					if len(ways) == 0 {
						tr.t.Fatalf("a dead end: %s", blocked.Story.Headline)
					}
					way, offered := ways[command]
					if !offered {
						return
					}
					if err := way(); err != nil {
						tr.t.Fatalf("%s is offered, but refused: %v", command, err)
					}
					tr.reachUnblocked(func(s status.Status) bool {
						return s.RunStatus == status.NeedsApproval || s.RunStatus == status.Finished
					})
					if !tr.c.Serves(2) || tr.c.Arrived().RequestsLogged {
						tr.t.Errorf("afterward: %+v", tr.c.Arrived())
					}
				})
			})
		}
	}
}

func TestAbandon_IsRefusedOnceANodeHasChanged(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{From: "3.9.2"}, nil, func(tr *fixture) {
		abandon := func() error { return tr.m.Do(tr.t.Context(), orchestrate.Command{Verb: orchestrate.Abandon}) }
		tr.reachUnblocked(isOffered("initial"))
		tr.assertRejected(abandon(), "no plan is running")
		tr.pauseAfterFirstBroker("load")
		tr.assertRejected(abandon(), "has already changed the cluster")
	})
}

func TestOldClients_HoldTheUpgradeUntilTheyAreAccepted(t *testing.T) {
	runUpgradeTest(t, simcluster.Options{From: "3.9.2"}, nil, func(tr *fixture) {
		tr.c.SetOldClients("billing")
		tr.reachUnblocked(func(s status.Status) bool {
			return s.Story.Headline == "1 client uses requests that Kafka 4.x rejects."
		})
		if blocked, s := tr.await(time.Hour, hasRunStatus(status.Blocked)); blocked || s.Story.Act == nil || s.Story.Act.Verb != "accept" {
			tr.t.Fatalf("after an hour: %+v", s.Story)
		}
		tr.assertVersions("3.9.2")
		tr.do(orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.NoOldClients, Reason: "billing is being retired"})
		tr.finishUpgrade()
	})
}
