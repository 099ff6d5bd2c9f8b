package phases

import (
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/phases/restartorder"
)

func TestEveryPhaseIsReachedFromTheOneBefore(t *testing.T) {
	at := cluster.Initial
	reached := []cluster.Phase{at}
	for {
		next, ok := catalog.Next(at)
		if !ok {
			break
		}
		s := begin(t).at(at).approved(plan.Plan{Phase: next}).s
		d, moved := move(s, Situation{Located: Located{Phase: next, OK: true}})
		if !moved || d.Verb != Advance || d.To != next {
			t.Errorf("from %s facts that show %s decide %s to %s", at, next, d.Verb, d.To)
		}
		at = next
		reached = append(reached, at)
	}
	if !slices.Equal(reached, cluster.Phases()) {
		t.Errorf("reached %v, want every phase", reached)
	}
}

// everyPlan are all real plans, each from the cluster it starts at.
func everyPlan(t *testing.T) []plan.Plan {
	t.Helper()
	soak := func(in *planner.Inputs) { in.Migration.Soaks[0].Phase = cluster.Load }
	rack := func(in *planner.Inputs) { in.Migration.Roll.Batch = "rack" }
	out := []plan.Plan{built(t, cluster.Initial, atRest()).Plan, built(t, cluster.Load, provisioned()).Plan, built(t, cluster.Load, provisioned(), soak).Plan,
		built(t, cluster.Hybrid, loaded()).Plan, built(t, cluster.Hybrid, loaded(), rack).Plan, built(t, cluster.DualWrite, dualWriting()).Plan,
		built(t, cluster.Finalize, dualWriting()).Plan, rackPlan(t)}
	drill, err := planner.BuildDrill(planner.Inputs{Migration: migration(), ClusterID: testCluster, Located: cluster.DualWrite}, "crash")
	if err != nil {
		t.Fatal(err)
	}
	return append(append(out, drill), revertPlans(t)...)
}

func TestEveryGateInUseExistsAndEveryGateIsUsed(t *testing.T) {
	names := map[string]bool{}
	codes := map[string]string{}
	for _, g := range gates.All() {
		names[g.Name] = false
		if other, twice := codes[g.Code]; twice {
			t.Errorf("gates %s and %s share code %s", g.Name, other, g.Code)
		}
		codes[g.Code] = g.Name
	}
	use := func(where string, list []string) {
		for _, g := range list {
			if _, ok := names[g]; !ok {
				t.Errorf("%s names gate %q, which does not exist and could never pass", where, g)
			}
			names[g] = true
		}
	}
	for _, row := range catalog.Phases() {
		use("phase "+string(row.Phase), row.Done)
	}
	for _, row := range catalog.All() {
		use("plan "+row.Name, row.Enter)
		for _, s := range row.Steps {
			use("plan "+row.Name, s.Before)
			use("plan "+row.Name, s.Done)
		}
	}
	for _, p := range everyPlan(t) {
		for _, s := range p.Steps {
			use("step "+s.ID, s.Before)
			use("step "+s.ID, s.Done)
		}
	}
	for _, s := range built(t, cluster.Load, provisioned(), func(in *planner.Inputs) { in.Migration.Nodes[0].Access.Kind = config.Manual }).Plan.Steps {
		use("step "+s.ID+" by hand", s.Done)
	}
	stop, unregister := catalog.Leave()
	for _, s := range []plan.Step{stop, unregister, catalog.Join(cluster.KRaft, false)} {
		use("step "+s.ID, s.Before)
		use("step "+s.ID, s.Done)
	}
	use("the soak", catalog.Soak())
	use("with applications", []string{gates.Applications, gates.CriticalApplications, gates.BrokersHealthy})
	use("with edits", []string{gates.EditsSafe})
	use("the clock", restarting)
	use("the alarms", Alarms())
	for _, p := range cluster.Phases() {
		use("the watch", watchGates(record.State{Progress: record.Progress{Phase: p}}))
	}
	users := facts.Log{Image: kraftlog.Image{Scram: kraftlog.ScramHistory{Last: map[kraftlog.UserCredential]kraftlog.ScramWrite{{User: "app"}: {}}}}}
	use("after a roll", doneOf(record.State{}, plan.Step{Kind: plan.Roll, Mode: cluster.KRaft, Done: []string{gates.SettingsInForce}}, facts.Snapshot{Log: facts.Known(users, "log", time.Now())}, cluster.Inventory{}))
	tiered := facts.Snapshot{Files: map[int32]facts.Fact[facts.File]{1: known(facts.File{Tiered: true})}}
	use("with tiered storage", doneOf(record.State{}, plan.Step{Kind: plan.Roll, Batch: []int32{1}}, tiered, cluster.Inventory{}))
	use("the handover", restartorder.GatesBefore(record.State{}, plan.Step{Kind: plan.Znodes}))
	use("the stop of the controllers", restartorder.GatesBefore(record.State{}, plan.Step{Kind: plan.StopControllers}))
	use("a drill", restartorder.GatesBefore(record.State{}, plan.Step{Kind: plan.DrillStep}))
	use("a step that installs", []string{gates.VersionReached})
	use("the last batch of load", []string{gates.OthersReady, gates.MetadataFits})
	for name, used := range names {
		if !used {
			t.Errorf("gate %s is judged nowhere", name)
		}
	}
	for _, g := range restarting {
		if !slices.Contains(catalog.Soak(), g) {
			t.Errorf("gate %s would restart the soak and is not judged during it", g)
		}
	}
}

func TestEveryStepStaysWithinItsBatchAndSaysHowItIsUndone(t *testing.T) {
	inv := inventory()
	for _, p := range everyPlan(t) {
		seen := map[string]bool{}
		rolled := map[int32]string{}
		for _, s := range p.Steps {
			if seen[s.ID] {
				t.Errorf("plan %s has two steps %s", p.Phase, s.ID)
			}
			seen[s.ID] = true
			if strings.TrimSpace(s.Undo) == "" || strings.TrimSpace(s.Sentence) == "" {
				t.Errorf("step %s says neither how it is undone nor why not, or not what it does", s.ID)
			}
			if s.Kind == plan.Roll {
				for _, id := range s.Batch {
					if other := rolled[id]; other != "" {
						t.Errorf("node %d is restarted by %s and by %s", id, other, s.ID)
					}
					rolled[id] = s.ID
				}
				if len(s.Before) == 0 || len(s.Done) == 0 {
					t.Errorf("step %s restarts nodes without a gate", s.ID)
				}
				if n, _ := inv.Node(s.Batch[0]); n.Role == cluster.Controller && len(s.Batch) != 1 {
					t.Errorf("step %s takes controllers %v at once", s.ID, s.Batch)
				}
			}
			actionsWithin(t, s)
		}
	}
}

func actionsWithin(t *testing.T, s plan.Step) {
	t.Helper()
	seen := map[string]bool{}
	for _, a := range s.Actions {
		if seen[a.ID] {
			t.Errorf("step %s has two actions %s", s.ID, a.ID)
		}
		seen[a.ID] = true
		if a.Node != nil && !slices.Contains(s.Batch, *a.Node) {
			t.Errorf("action %s of step %s acts on node %d outside its batch %v", a.ID, s.ID, *a.Node, s.Batch)
		}
		if s.Kind == plan.StopControllers {
			continue // for good: the way back needs them gone
		}
		if a.Kind == plan.Stop && !slices.ContainsFunc(s.Actions, func(b plan.Action) bool { return b.Kind == plan.Start && *b.Node == *a.Node && b.Stage > a.Stage }) {
			t.Errorf("step %s stops node %d and has no later start of it", s.ID, *a.Node)
		}
	}
}

// Finalize must not be offered before soak, drill and a way back are proven.
func TestFinalizeIsEnteredOnlyAfterSoakAndDrill(t *testing.T) {
	row, _ := catalog.To(cluster.Finalize)
	for _, g := range []string{gates.SoakWhole, gates.DrillPassed, gates.WayBack, gates.AllKRaft, gates.IDsEmpty, gates.DualWrite, gates.FlagOn} {
		if !slices.Contains(row.Enter, g) {
			t.Errorf("finalize can be entered without gate %s", g)
		}
		if info, ok := gates.Describe(g); ok && g != gates.AllKRaft && info.Kind != gates.Safety {
			t.Errorf("gate %s can be accepted away before finalize", g)
		}
	}
}

func TestNoSnapshotMakesEveryRowPass(t *testing.T) {
	// An empty snapshot proves nothing: no set of the table may pass on it.
	for _, row := range catalog.Phases() {
		p, _ := catalog.To(row.Phase)
		v := gates.View{Settings: gates.Settings{Inventory: inventory()}, Phase: row.Phase, Snapshot: facts.Snapshot{Begun: moment}, Now: moment}
		j, _ := gates.Judge(gates.Memory{}, v, []gates.Set{{Key: "enter", Gates: p.Enter}, {Key: "done", Gates: row.Done}})
		for key, set := range j.Sets {
			if set.Passing {
				t.Errorf("row %s: set %s passes on an empty snapshot", row.Phase, key)
			}
		}
	}
}
