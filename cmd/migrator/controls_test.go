package main

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/demo"
	"migrator/internal/rehearse/simcluster"
)

// control is a button or a command that an operator is offered.
type control struct {
	name   string   // unique within a situation
	covers []string // its definitions in the source
	scope  string   // it is used once in each scope
	use    func(*workplace)
}

// TestControls_EveryFormAndOfferedCommandWorks uses every control of every situation. A button in
// the templates or a command in package status that no situation offers needs a new situation.
func TestControls_EveryFormAndOfferedCommandWorks(t *testing.T) {
	buttons, unused := templateButtons(t, "../../web/templates"), statusCommands(t, "../../internal/engine/status")
	t.Chdir(t.TempDir()) // some commands write files
	for _, b := range buttons {
		unused[b.name] = b.position
	}
	for name := range notRun {
		if unused[name] == "" {
			t.Errorf("the status no longer offers %s: remove it from notRun", name)
		}
		delete(unused, name)
	}
	all, ran, used := situations(), 0, map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		t.Run(name, func(t *testing.T) {
			ran++
			var pending []control
			// A control that has an effect ends the situation, so the next one starts over.
			for first := true; first || len(pending) > 0; first = false {
				synctest.Test(t, func(t *testing.T) {
					w := all[name](t)
					if first {
						pending = slices.DeleteFunc(append(w.commands(), w.forms(buttons)...), func(c control) bool { return used[c.scope+c.name] })
					}
					for len(pending) > 0 && !w.changed {
						c := pending[0]
						pending, used[c.scope+c.name] = pending[1:], true
						t.Log(c.name)
						c.use(w)
						for _, definition := range c.covers {
							delete(unused, definition)
						}
					}
				})
			}
		})
	}
	if ran == len(all) && !t.Failed() { // -run can select situations
		for _, name := range slices.Sorted(maps.Keys(unused)) {
			t.Errorf("%s: no situation offers %s", unused[name], name)
		}
	}
}

// notRun are the commands that a simulated cluster cannot run, with the reason.
var notRun = map[string]string{
	"preflight --config":        "reads the real cluster in that file",
	"node remove-limit":         "changes the real cluster in migrations.yaml",
	"migration export --format": "is offered only for pods",
	"verb prepare":              "is offered only for pods",
	"external e.Argv":           "is the operator's own command for a manual node",
	"external n.Commands.Start": "is the operator's own start command",
	"external pod.Kubectl":      "is kubectl",

	"external kafka-topics.sh --bootstrap-server %v --delete --topic %v":                                                "is Kafka's script",
	"external zookeeper-shell.sh %v delete %v":                                                                          "is Kafka's script",
	"external kafka-configs.sh --bootstrap-server %v --alter --delete-config %v --entity-type users --entity-name NAME": "is Kafka's script",
}

// effects are the journal entries, one of which proves that a command took effect. The keys are
// the verbs of the API, and the forms of advance that do not approve a plan.
var effects = map[string][]record.Kind{
	"advance":  {record.KindApproved, record.KindAgreed, record.KindScheduled},
	"at":       {record.KindScheduled},
	"accept":   {record.KindAccepted},
	"skip":     {record.KindSkipped},
	"retire":   {record.KindOnward},
	"revert":   {record.KindApproved, record.KindAgreed},
	"drill":    {record.KindApproved},
	"node":     {record.KindApproved, record.KindEdited},
	"repair":   {record.KindRepair},
	"pause":    {record.KindPaused},
	"resume":   {record.KindResumed},
	"retry":    {record.KindRetried},
	"abandon":  {record.KindPlanVoid},
	"withdraw": {record.KindUnscheduled, record.KindLapsed, record.KindPlanVoid, record.KindOverrideEnded},
}

func offers(name string) func(status.Status) bool {
	return func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == name }
}

func advises(command string) func(status.Status) bool {
	return func(s status.Status) bool {
		return slices.ContainsFunc(s.Commands(), func(a status.Act) bool { return strings.Contains(a.CLI, command) })
	}
}

func isBlocked(s status.Status) bool { return s.RunStatus == status.Blocked }

func isRolling(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.Roll }

type situation = func(*testing.T) *workplace

// before starts a migration, and calls then when a plan is offered.
func before(plan string, o simcluster.Options, then func(*workplace), configure ...func(*config.Migration)) situation {
	return func(t *testing.T) *workplace {
		w := simulate(t, o, configure...)
		w.approveUntil(offers(plan))
		then(w)
		return w
	}
}

func inDemo(o demo.Options, then func(*workplace)) situation {
	return func(t *testing.T) *workplace {
		w := startDemo(t, o)
		then(w)
		return w
	}
}

func situations() map[string]situation {
	plain, four, upgrade := simcluster.Options{}, simcluster.Options{Brokers: 4}, simcluster.Options{From: "3.9.2", Route: config.Express}
	twoApprovals := func(m *config.Migration) { m.Approvals = 2 }
	nothing := func(*workplace) {}
	failGate := func(w *workplace) {
		w.approveUntil(func(s status.Status) bool { return len(s.BrokersIn(cluster.ZKMigrating)) > 0 })
		w.do(orchestrate.Command{Verb: orchestrate.Pause})
		w.await(advises("resume"))
		w.stopBroker(w.status().BrokersIn(cluster.ZKMigrating)[0])
		w.do(orchestrate.Command{Verb: orchestrate.Resume})
		w.await(func(s status.Status) bool {
			return slices.ContainsFunc(s.Gates, func(g status.Gate) bool { return g.Name == gates.NoOtherDown && g.Verdict == "fail" })
		})
	}
	return map[string]situation{
		"plan offered":     before("initial", plain, nothing),
		"finalize offered": before("finalize", plain, nothing),
		"finished": before("finalize", plain, func(w *workplace) {
			w.approveUntil(func(s status.Status) bool { return s.RunStatus == status.Finished })
		}),
		"first of two":  before("finalize", plain, nothing, twoApprovals),
		"second of two": before("finalize", plain, func(w *workplace) { w.approve() }, twoApprovals),
		"revert half approved": before("hybrid", plain, func(w *workplace) {
			w.revert(cluster.Initial)
		}, twoApprovals),
		"rolling": before("load", plain, func(w *workplace) {
			w.slowStops()
			w.approveUntil(isRolling)
		}),
		"reverting": before("hybrid", plain, func(w *workplace) {
			w.slowStops()
			w.revert(cluster.Initial)
			w.await(isRolling)
		}),
		"paused": before("initial", plain, func(w *workplace) { w.do(orchestrate.Command{Verb: orchestrate.Pause}) }),
		"paused for a revert": before("load", plain, func(w *workplace) {
			w.approveUntil(isRolling)
			w.do(orchestrate.Command{Verb: orchestrate.Pause, To: cluster.Initial})
			w.await(advises("revert"))
		}),
		"scheduled": before("initial", plain, func(w *workplace) {
			w.do(orchestrate.Command{Verb: orchestrate.Advance, Digest: w.status().Plan.Digest, At: time.Now().Add(time.Hour)})
		}),
		"broker does not start": before("load", plain, func(w *workplace) {
			w.sim.DieAfterStart(2, 1, time.Second, "java.io.IOException: No space left on device")
			w.approveUntil(isBlocked)
		}),
		"broker fails its checks": before("hybrid", plain, func(w *workplace) {
			w.sim.LoseSetting(2, "min.insync.replicas")
			w.approveUntil(advises("node restore"))
		}),
		"repair offered": before("hybrid", simcluster.Options{Procedure: config.Documented}, func(w *workplace) {
			w.sim.LoseStates("orders")
			w.sim.Failover()
			w.await(advises("migration repair"))
		}),
		"broker down": before("load", plain, func(w *workplace) {
			w.stopBroker(2)
			w.await(advises("sim start"))
		}),
		"gate fails": before("load", four, failGate),
		"gate overridden": before("load", four, func(w *workplace) {
			failGate(w)
			w.do(orchestrate.Command{Verb: orchestrate.Advance, Accept: gates.NoOtherDown, Reason: "its disk is being replaced"})
		}),
		"controller down": before("hybrid", plain, func(w *workplace) {
			w.sim.Crash(w.sim.Bystander(cluster.Controller, nil), true)
			w.await(advises("quorum status"))
		}),
		"unreadable facts": before("load", plain, func(w *workplace) {
			w.sim.Hide(simcluster.NoMachines, 0, false, time.Hour)
			w.await(advises("status"))
		}),
		"harmless edit": before("hybrid", plain, func(w *workplace) {
			w.sim.EditLine(2, "num.io.threads=16")
			w.await(advises("node accept"))
		}),
		"dangerous edit": before("hybrid", plain, func(w *workplace) {
			w.sim.Edit(2)
			w.await(advises("node file"))
		}),
		"stale quota": before("hybrid", plain, func(w *workplace) {
			w.sim.RemoveLastQuota()
			w.await(advises("node restart"))
		}),
		"lost dual write": before("hybrid", plain, func(w *workplace) {
			w.sim.Crash(w.sim.Bystander(cluster.Controller, nil), true) // or the status offers a failover instead
			w.sim.LoseWrites()
			w.sim.CreateTopic(simcluster.Topic{Name: "refunds", Partitions: 1, Replicas: 3, MinISR: 2}, nil)
			w.await(advises("compare"))
		}),
		"soak reset": before("dual-write", simcluster.Options{Soak: time.Hour}, func(w *workplace) {
			w.approveUntil(func(s status.Status) bool { return s.Soak != nil && s.Soak.ElapsedSeconds > 0 })
			w.sim.Failover()
			w.await(advises("history"))
		}),
		"empty disk": before("hybrid", plain, func(w *workplace) {
			w.sim.WipeDisk(2)
			w.await(advises("node replace"))
		}),
		"lost broker returns": before("hybrid", four, func(w *workplace) {
			w.loseBroker(4)
			w.approveUntil(offers("dual-write"))
			w.sim.SwitchOn(4)
			w.await(advises("node add"))
		}),
		"lost broker returns in finalize": before("load", four, func(w *workplace) {
			w.loseBroker(4)
			w.approveUntil(offers("finalize"))
			w.slowStops()
			w.approveUntil(isRolling)
			w.sim.SwitchOn(4)
			w.await(isBlocked) // the running restart ends first
			w.await(advises("--to load"))
		}),
		"locked-out broker": before("hybrid", four, func(w *workplace) {
			w.sim.LockOut(2)
			w.await(advises("node logs"))
		}),
		"missing binaries": before("initial", upgrade, func(w *workplace) {
			w.sim.BreakInstall(3, simcluster.NotThere)
			w.approveUntil(isBlocked)
			w.sim.BreakInstall(3, simcluster.Works) // the status asks for that before a retry
		}),
		"old clients": before("initial", upgrade, func(w *workplace) {
			w.sim.SetOldClients("billing")
			w.approveUntil(advises("gate override"))
		}),
		"optional plan": before("features", upgrade, nothing),
		"demo with findings": inDemo(demo.Options{Scenario: "blocked-preflight", Clusters: 1}, func(w *workplace) {
			w.await(advises("preflight"))
		}),
		"demo tour": inDemo(demo.Options{Clusters: 4}, func(w *workplace) {
			w.name = w.demo.Tour().Rolling
			w.approveUntil(offers("load"))
		}),
		"waves": inDemo(demo.Options{Scenario: demo.Waves, Clusters: 2}, func(w *workplace) {
			w.await(offers("initial"))
			w.do(orchestrate.Command{Verb: orchestrate.Advance, Digest: w.status().Plan.Digest, At: time.Now().Add(time.Hour)})
			w.name = w.service.Names()[1]
			w.do(orchestrate.Command{Verb: orchestrate.Pause, Fleet: true})
		}),
		"demo after the upgrade": inDemo(demo.Options{Scenario: "upgrade", Clusters: 1}, func(w *workplace) {
			w.approveUntil(advises("evidence"))
		}),
	}
}
