package orchestrate_test

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/simcluster"
)

const (
	adviceLimit = 30 * time.Minute // ends advice that goes in circles
	stallLimit  = 5 * time.Minute  // between two completed steps; covers a step timeout and a retry
)

// followAdvice does only what the status advises, until the migration is finished or reverted.
func (r *searchRun) followAdvice() {
	r.progressAt.Store(new(time.Now()))
	for end := time.Now().Add(adviceLimit); !r.waitUntil(3*time.Second, r.over); r.c.Restore() {
		st := r.status()
		ended := r.ended(st)
		switch {
		case (ended || !r.orders().Revert) && r.returnBroker(): // a revert must first end without it
			r.note("the excluded broker returns")
		case ended:
			return
		case time.Now().After(end), time.Since(*r.progressAt.Load()) > stallLimit:
			r.c.Violate(simcluster.RuleAdvice, "the advice does not lead to the end (%s): %s %s %v\n%s\n%s", st.RunStatus, st.Story.Headline, st.Story.ToDo, st.Commands(), st.Detail, notPassing(st))
		case r.followGate(st):
		default:
			r.restoreExpectedFile(st)
			for _, act := range st.Commands() {
				if r.followCommand(st, act) {
					break
				}
			}
		}
	}
}

// ended requires that the simulated brokers agree with the status.
func (r *searchRun) ended(st status.Status) bool {
	if st.RunStatus == status.Finished {
		return r.c.BrokersServeIn(cluster.KRaft)
	}
	idle := st.Blocked == nil && (st.Plan == nil || !st.Plan.Running)
	return idle && r.orders().Revert && r.c.BrokersServeIn(cluster.ZK)
}

// followGate applies the remedies that gates describe only in prose.
func (r *searchRun) followGate(st status.Status) bool {
	// Another restart helps if no controller ran during the first, or if the broker has dropped its logins.
	needsManualRestart := func(st status.Status) bool {
		return fails(gates.Elections)(st) || fails(gates.ScramLoaded)(st) && !offersRestart(st)
	}
	switch {
	case st.RunStatus == status.Blocked && needsManualRestart(st) && r.c.StopByHand(st.Step.Batch[0]):
		r.waitUntil(time.Minute, func() bool { r.c.Restore(); return !needsManualRestart(r.status()) })
	case strings.Contains(st.Story.ToDo, "version 0 of meta.properties"): // a revert rejects node replace
		return r.c.StartReplaced(spareBroker)
	case r.controllerLeftDown(st) != 0:
		r.c.Repair(r.controllerLeftDown(st))
	case st.Story.Problem == gates.SettingsInForce && strings.Contains(st.Story.ToDo, "--add-config num.io.threads="): // the operator's own edit
		return r.override(gates.SettingsInForce)
	case st.Story.Problem == status.BrokerCutOff:
		return r.c.CorrectLogin(st.Problems[0].Nodes[0]) && r.keepRepair()
	case fails(gates.TopicIDsStored)(st), offersRepair(st):
		_ = repairTopicIDs(r.command) // a rejection shows as a lack of progress
	default:
		return memberRunsAgain(st) && r.command(orchestrate.Command{Verb: orchestrate.Abandon}) == nil
	}
	return true
}

// keepRepair follows a correction of a file whose faulty content the revert's approval has recorded.
func (r *searchRun) keepRepair() bool {
	offersRevert := func() bool {
		return slices.ContainsFunc(r.status().Remedies, func(remedy status.Remedy) bool { return strings.Contains(remedy.Action, "migrator revert") })
	}
	if !r.waitUntil(2*time.Minute, offersRevert) {
		r.c.Violate(simcluster.RuleAdvice, "the status only advises restoring the faulty file: %s", r.status().Story.ToDo)
	}
	return r.revert(cluster.Initial)
}

// controllerLeftDown returns the controller that the status asks the operator to start, or 0. A revert
// may have replaced the step that refused to start it without the migration flag.
func (r *searchRun) controllerLeftDown(st status.Status) int32 {
	replaced := r.step.Mode == cluster.KRaftMigrating && r.orders().Revert
	for _, c := range st.Conditions() {
		if replaced && c.ID == status.NodeDown && fails(gates.QuorumFormed)(st) {
			return c.Nodes[0]
		}
	}
	return 0
}

// followCommand runs an offered command line, and reports whether it changed anything.
func (r *searchRun) followCommand(st status.Status, act status.Act) bool {
	argv := strings.Fields(act.CLI)
	is := func(command string) bool { return strings.HasPrefix(act.CLI, command+" ") }
	after := func(word string) string { return argv[slices.Index(argv, word)+1] }
	node := func(word string) int32 {
		id, err := strconv.ParseInt(after(word), 10, 32)
		if err != nil {
			r.t.Fatalf("%q names no node", act.CLI)
		}
		return int32(id)
	}
	switch {
	case is("migrator advance"):
		// A new attempt is no remedy for a revert that has left a broker behind.
		reverted := r.orders().Revert && !r.c.End().Migration
		return !reverted && r.approveAwaited(st)
	case is("migrator retry"):
		return r.command(orchestrate.Command{Verb: orchestrate.Retry}) == nil
	case is("migrator resume"):
		return r.permit(orchestrate.Command{Verb: orchestrate.Resume}, func(*simcluster.Orders) {})
	case is("migrator revert"):
		return r.revert(cluster.Phase(after("--to")))
	case is("migrator gate override"):
		return r.override(after("--gate"))
	case is("migrator node add"), is("migrator node replace"), is("migrator node remove"), is("migrator node restart"):
		return r.changeNode(after("node"), node("--node"))
	case is("migrator node restore") && r.store.HasRefused(): // the journal has lost a restoration
		return (&fixture{t: r.t, m: r.active.m}).tryRestore() == nil
	case is("migrator node file"):
		r.restoreRecordedFile(st, node("--node"))
	case is("sim start"):
		r.note("%s", act.CLI)
		r.c.Repair(node("start"))
	}
	return false
}

func (r *searchRun) restoreRecordedFile(st status.Status, id int32) {
	r.note("the recorded file of node %d is restored", id)
	n := st.Nodes[slices.IndexFunc(st.Nodes, func(n status.Node) bool { return n.ID == id })]
	if n.Restore == "" { // it has just been restored, and the problem is about to clear
		return
	}
	data, err := r.store.Get(path.Base(n.Restore))
	if err != nil || r.c.PutFile(id, data) != nil {
		r.t.Errorf("cannot restore the file of node %d: %v", id, err)
	}
}
