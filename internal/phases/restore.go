package phases

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// Restoration is the plan that would undo the open step, or the reason that there is none.
type Restoration struct {
	Plan   *plan.Plan
	WhyNot string
	// Allowed is false with roll.on_exit: block.
	Allowed bool
}

// BuildRestoration makes the plan that undoes the open step's changes.
func BuildRestoration(m config.Migration, s record.State, in Situation, stored planner.Contents) (planner.Built, error) {
	ids, err := ToRestore(s, in)
	if err != nil {
		return planner.Built{}, err
	}
	inputs := planner.Inputs{Migration: m, Snapshot: in.Snapshot, ClusterID: s.ClusterID, Took: s.TookSeconds()}
	return planner.BuildRestore(inputs, s, ids, stored)
}

// ToRestore returns the changed nodes of the open step that a restoration applies to: those that have not
// finished their startup, or else all. It fails if the step must keep watching a node. A starting broker
// is never left behind, because nothing would stop it meanwhile if it discarded its dynamic configs.
func ToRestore(s record.State, in Situation) ([]int32, error) {
	step, _ := s.OpenStep()
	var failing, responding []int32
	for _, id := range s.Judged(step) {
		start := startOf(s, step, id)
		lines, _ := in.Snapshot.Lines[id].Get()
		responds := start.Succeeded() && in.Snapshot.API[id].Fresh(start.Ended).Known() && (lines.Started || lines.Unsupported)
		switch {
		case lines.Dropped != "", start.Succeeded() && stopOf(s, step, id).Ended.After(start.Ended):
			return nil, fmt.Errorf("broker %d has discarded its dynamic configs, and would delete records", id)
		case !mayHaveChanged(s, step, id):
			if slices.Contains(s.StoppedByUs(), id) {
				return nil, fmt.Errorf("%s is stopped, and has not been changed", called(in.Inventory, id))
			}
		case responds:
			responding = append(responding, id)
		default:
			failing = append(failing, id)
		}
	}
	switch w := workOf(s, step); {
	case len(w.doubt) > 0, len(w.next) > 0 && s.Blocked == nil:
		return nil, errors.New("the step is still performing its actions")
	case len(failing) > 0:
		return failing, nil
	case len(responding) > 0 && failsByItself(s, step, in):
		return responding, nil
	}
	return nil, errors.New("no node that the current step has changed is failing. Only a revert undoes a step that is done")
}

// failsByItself is false if the step only waits, or if a broker outside it explains its incomplete ISR.
func failsByItself(s record.State, step plan.Step, in Situation) bool {
	otherIsDown := slices.ContainsFunc(s.Left(lists.Without(cluster.IDs(in.Inventory.Brokers), step.Batch)), func(id int32) bool { return gates.Down(in.Snapshot, id) })
	return s.Blocked != nil && !otherIsDown ||
		slices.ContainsFunc(FaultsOfBatch(step, in.Judgement), func(v gates.Judged) bool { return !otherIsDown || !v.Profile().Has(gates.AboutISR) })
}

func mayHaveChanged(s record.State, step plan.Step, id int32) bool {
	return slices.ContainsFunc(step.Actions, func(a plan.Action) bool {
		st := s.Run.Actions[a.ID]
		newFile := a.Before != a.After || s.Nodes[id].TriesEdit(a)
		changes := a.Kind == plan.Install || a.Kind == plan.Write && newFile
		return changes && *a.Node == id && (st.Succeeded() || a.Kind == plan.Install && st.Uncertain())
	})
}

// restoresItself reports that the block has just been caused by the exit of every node to restore.
// Later, or after an earlier block or a pause, an operator may be working on them. The wait for a
// neighbor that loads its logs does not count.
func restoresItself(s record.State, in Situation, now time.Time) bool {
	r, b := in.Restoration, s.Blocked
	if r.Plan == nil || !r.Allowed || !s.Run.Plan.Restores || in.Draining {
		return false
	}
	fresh := now.Sub(Latest(b.At, in.LogsLoaded)) <= in.StepTimeout && !b.Replaces && !b.At.Before(s.Run.ResumedAt) && !s.PausedAt.After(b.At)
	step, _ := s.OpenStep()
	return fresh && b.Gate == "" && !slices.ContainsFunc(r.Plan.Restarts, func(id int32) bool { return !hasFailed(s, step, in, id) })
}

// hasFailed is false for a node that an operator or a reboot has shut down.
func hasFailed(s record.State, step plan.Step, in Situation, id int32) bool {
	start := step.Actions[slices.IndexFunc(step.Actions, func(a plan.Action) bool { return a.Kind == plan.Start && *a.Node == id })]
	st := s.Run.Actions[start.ID]
	running, known := in.Snapshot.Running[id].Fresh(st.Ended).Get()
	blockedByIt := st.Status == record.Failed && !st.Disconnected || st.Succeeded() && len(s.Blocked.Exited) > 0
	lines, _ := in.Snapshot.Lines[id].Get()
	return blockedByIt && (known && !running && !lines.Stopped || crashLoops(s, in, start))
}

// blockAfterRestoration replaces the end of a step whose nodes were restored, so that an operator
// decides whether the step is repeated.
func blockAfterRestoration(d Decision, s record.State, in Situation) Decision {
	if d.Verb != CloseStep || len(s.RestoredNodes()) == 0 {
		return d
	}
	r := s.Run.Restored
	n, _ := in.Inventory.Node(r.Nodes[0])
	names := fmt.Sprintf("%s %s", humanize.Plural(len(r.Nodes), string(n.Role), string(n.Role)+"s"), humanize.Numbers(r.Nodes))
	headline := humanize.Capitalize(names) + humanize.Plural(len(r.Nodes), " failed after the change, and was restored.", " failed after the change, and were restored.")
	state := "The previous properties file and Kafka version are running again"
	if slices.ContainsFunc(r.Nodes, func(id int32) bool { return s.Nodes[id].EditUndone }) {
		state = "The properties file from before the accepted edit is running again. A retry repeats the edit: " +
			"to correct it instead, edit the file and run " + cmdline.For(in.Migration, "migrator node accept").Code()
	}
	if !r.Complete {
		headline, state = "The restoration of "+names+" was ended early.", "The step's changes may be partly undone"
	}
	retry, cause := cmdline.For(in.Migration, "migrator retry").Code(), r.Why
	if r.Repaired { // its error is over, and the change was not the only cause
		headline = humanize.Capitalize(names) + humanize.Plural(len(r.Nodes), " runs", " run") + " again, but the step is still to be done."
		return Decision{Verb: Block, Blocked: blocking(record.Blocked{Step: r.Step, Restored: r.Nodes, What: headline + " " + state,
			ToDo: "run " + retry + " to repeat the step", Action: "Run " + retry + " to repeat the step."}, headline, state)}
	}
	if r.Logged != "" { // it is the root cause, which a fatal line usually omits
		cause = fmt.Sprintf("its server log has the error “%s”", sanitize.Line(r.Logged))
	}
	why := strings.TrimPrefix(humanize.Sentences(cause, state), ". ")
	return Decision{Verb: Block, Blocked: blocking(record.Blocked{Step: r.Step, Restored: r.Nodes, What: headline + " " + humanize.Capitalize(why),
		ToDo: "fix the cause, then run " + retry + " to repeat the step"}, headline, why)}
}

// admissionGates leaves out the gates that protect a serving node if a restoration finds its nodes down.
func admissionGates(s record.State, step plan.Step, before []string, snap facts.Snapshot, inv cluster.Inventory) []string {
	if !s.Restoring() || anyServes(step.Batch, snap, inv) {
		return before
	}
	return lists.Without(before, catalog.ProtectsServingNodes())
}

// anyServes is false only if each node is known to be down.
func anyServes(ids []int32, snap facts.Snapshot, inv cluster.Inventory) bool {
	return slices.ContainsFunc(ids, func(id int32) bool {
		n, _ := inv.Node(id)
		running, known := snap.Running[id].Get()
		return (running || !known) && (n.Role == cluster.Controller || !gates.Down(snap, id))
	})
}

// StepIsFailing reports that the open step is blocked, or that a gate after it has found a fault in a node.
func StepIsFailing(s record.State, j gates.Judgement) bool {
	step, open := s.OpenStep()
	return open && (s.Blocked != nil || slices.ContainsFunc(FaultsOfBatch(step, j), func(v gates.Judged) bool { return v.Profile().Has(gates.Permanent | gates.Urgent) }))
}

// FaultsOfBatch returns the failing gates that judge the step's own nodes after their restart.
func FaultsOfBatch(step plan.Step, j gates.Judgement) []gates.Judged {
	return slices.DeleteFunc(slices.Clone(j.Verdicts), func(v gates.Judged) bool {
		return v.Result != gates.Fail || !gates.ChecksRestartedNodes(v.Gate) || !slices.Contains(v.Sets, gates.StepKey(step.ID, "done"))
	})
}
