package orchestrate_test

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

func documented() simcluster.Options {
	return simcluster.Options{Seed: 1, Soak: 10 * time.Second, Procedure: config.Documented}
}

func offersRepair(s status.Status) bool {
	return slices.ContainsFunc(s.Commands(), func(a status.Act) bool { return strings.HasPrefix(a.CLI, "migrator migration repair ") })
}

func TestProcedure_DecidesWhatThePlansChange(t *testing.T) {
	t.Parallel()
	for procedure, tuned := range map[string]bool{config.Documented: false, config.Tuned: true} {
		o := documented()
		o.Procedure = procedure
		simulate(t, o, func(f *fixture) {
			var named []string
			for _, name := range []string{"initial", "load", "hybrid", "dual-write", "finalize"} {
				named = append(named, f.reachUnblocked(isOffered(name)).Plan.BeyondGuide...)
			}
			for _, c := range changes.All() {
				inPlan := c.Key != "" || len(c.Actions) > 0 || c.ID == changes.ConnectionLimit
				if optional := c.Scope == changes.Tuned || c.Scope == changes.Repair; optional && slices.Contains(named, c.Name) != (tuned && inPlan) {
					f.t.Errorf("procedure %q and %s: the plans name %q", procedure, c.ID, named)
				}
			}
			if file := f.c.FileOf(3001); bytes.Contains(file, []byte("999999999")) != tuned {
				f.t.Errorf("procedure %q:\n%s", procedure, file)
			}
			f.reachUnblocked(hasRunStatus(status.Finished))
		})
	}
}

func TestProcedure_DocumentedElectsOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for _, roll := range []config.Roll{{Batch: "node", Leaders: config.AfterRoll}, {Batch: "node", WarmUp: time.Second}} {
		o := documented()
		o.Roll = roll
		simulate(t, o, func(f *fixture) {
			if steps := f.reach(isOffered("load")).Plan.Steps; !slices.ContainsFunc(steps, func(s status.StepView) bool { return s.Kind == plan.Elect }) {
				f.t.Errorf("with %+v, the plan has no election", roll)
			}
		})
	}
}

func TestProcedure_DocumentedRepairsOnlyAfterAnApproval(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*fixture){
		"SCRAM guards":   func(f *fixture) { f.c.DeleteScramUser() },
		"missing states": func(f *fixture) { f.c.LoseStates("orders"); f.failOver() },
	} {
		simulate(t, documented(), func(f *fixture) {
			f.reach(isOffered("hybrid"))
			fault(f)
			time.Sleep(5 * time.Minute)
			if s := f.m.Status(); f.entries(record.KindRepair) > 0 || !offersRepair(s) || !raises(status.RepairOffered)(s) {
				f.t.Fatalf("%s: %d repairs before the approval; %+v", name, f.entries(record.KindRepair), s.Problems)
			}
			if r := f.refusal(orchestrate.Command{Verb: orchestrate.Repair, Digest: "0123456789abcdef"}); r.Code != "stale-digest" {
				f.t.Errorf("%s: another digest: %v", name, r)
			}
			f.must(repairTopicIDs(f.try))
			f = f.restart() // the approval is in the journal
			f.reach(hasRunStatus(status.Finished))
			if lost, _ := f.c.ScramLosses(); lost > 0 || f.entries(record.KindRepair) < 2 {
				f.t.Errorf("%s: the repair is not journaled, or %d starts lost logins", name, lost)
			}
		})
	}
}

// Only the end of the hold removes the placeholder, without which Kafka would wait forever.
func TestProcedure_ChangedOnHoldStillEndsTheHold(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "load").fork(t, func(f *fixture) {
		f.reach(func(s status.Status) bool { return s.Step != nil && s.Step.StoppedNode() })
		f = f.restart(withConfig(func(m *config.Migration) {
			m.Procedure = config.Documented
			m.Nodes = slices.Clone(m.Nodes)
			for i := range m.Inventory().Brokers { // this cancels the plan
				m.Nodes[i].Settings = []config.Setting{{Key: "num.io.threads", Value: "9"}}
			}
		}))
		f.expect("the cancellation", hasRunStatus(status.Blocked))
		f.give(orchestrate.Retry)
		if f.reach(isOffered("hybrid")); f.c.OnHold() {
			f.t.Error("the placeholder remains")
		}
	})
}

func drillsOf(p *status.Plan) (steps []status.StepView) {
	return slices.DeleteFunc(slices.Clone(p.Steps), func(s status.StepView) bool { return s.Kind != plan.DrillStep })
}

func TestDrill_RunsInTheConfiguredPhases(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		phases          []cluster.Phase
		load, dualWrite int
	}{
		"default": {nil, 0, 2},
		"load":    {[]cluster.Phase{cluster.Load}, 2, 0},
		"both":    {[]cluster.Phase{cluster.Load, cluster.DualWrite}, 2, 2},
	} {
		simulate(t, simcluster.Options{Seed: 1, Soak: 10 * time.Second, DrillPhases: tt.phases}, func(f *fixture) {
			load, dualWrite := drillsOf(f.reachUnblocked(isOffered("load")).Plan), drillsOf(f.reachUnblocked(isOffered("dual-write")).Plan)
			if len(load) != tt.load || len(dualWrite) != tt.dualWrite {
				f.t.Errorf("%s: %d drills in load and %d in dual-write", name, len(load), len(dualWrite))
			}
			if len(load) > 0 && !strings.Contains(strings.Join(load[0].Warnings, ""), "no controller for about") {
				f.t.Errorf("%s: warnings %q", name, load[0].Warnings)
			}
			if s := f.reachUnblocked(hasRunStatus(status.Finished)); len(slices.DeleteFunc(s.Drill.Runs, func(d facts.Drill) bool { return d.Baseline })) != tt.load+tt.dualWrite || s.Drill.Verdict != "pass" {
				f.t.Errorf("%s: %+v", name, s.Drill)
			}
		})
	}
}

func TestDrill_OnRequestInLoadNeedsAReviewAndDoesNotCountForFinalize(t *testing.T) {
	t.Parallel()
	checkpointAt(t, "hybrid").fork(t, func(f *fixture) {
		f.expect("the offer", isOffered("hybrid"))
		drill := orchestrate.Command{Verb: orchestrate.Drill, Kind: "crash"}
		shown := f.refusal(drill).Plan
		if shown == nil || !strings.Contains(strings.Join(drillsOf(shown)[0].Warnings, ""), "no controller for about") {
			f.t.Fatalf("the plan does not state the time without a controller: %+v", shown)
		}
		drill.Digest = shown.Digest
		f.do(drill)
		s := f.expect("the end of the drill", func(s status.Status) bool {
			return isOffered("hybrid")(s) && s.Drill != nil && s.Drill.Runs[len(s.Drill.Runs)-1].InLoad
		})
		if run := s.Drill.Runs[len(s.Drill.Runs)-1]; !run.Passed || len(drillsOf(f.reach(isOffered("dual-write")).Plan)) != 2 {
			f.t.Errorf("%+v, and then %+v", run, f.m.Status().Plan)
		}
	})
}

// cleaningLock wants to make the same deletions at every poll.
type cleaningLock struct {
	unconfirmedLock
	allowed sync.Map
}

func (l *cleaningLock) AnnounceCleanups(announce func(changes.ID) bool) {
	for _, id := range []changes.ID{changes.CanaryNotifications, changes.OldNotifications} {
		l.allowed.Store(id, announce(id))
	}
}

func TestCleanups_AreJournaledAndFollowTheProcedure(t *testing.T) {
	t.Parallel()
	lock := &cleaningLock{}
	simulate(t, documented(), func(f *fixture) {
		check := func(entries int, othersDeleted bool) {
			f.t.Helper()
			time.Sleep(time.Minute)
			own, _ := lock.allowed.Load(changes.CanaryNotifications)
			others, _ := lock.allowed.Load(changes.OldNotifications)
			if own != true || others != othersDeleted || offersRepair(f.m.Status()) == othersDeleted || f.entries(record.KindRepair) != entries {
				f.t.Errorf("allowed: the canary's %v, others %v; %d entries; %v", own, others, f.entries(record.KindRepair), f.m.Status().Commands())
			}
		}
		check(1, false)
		f.must(repairTopicIDs(f.try))
		check(3, true)
	}, withDeps(func(d *orchestrate.Deps) { d.Lock = lock }))
}
